package pow

import (
	"encoding/binary"
	"fmt"

	"6.824/pow/consensus"
)

// The protocol of the service Node. Announcements are one-way messages; everything else is a call.
// Headers, blocks and transactions travel in their canonical encodings.
//
// On a first reading, skip the fields Pass, Give, Seal and Network. The first three prove that the
// sender is the peer named in From: see package internal/peerauth. A caller without a valid pass
// is a stranger, and is answered as long as all strangers together stay within their rate limit.

// AnnounceArgs announces the sender's tip, or transactions. The receiver requests what it lacks.
type AnnounceArgs struct {
	From    string           // the sender, from which the announced data can be requested
	Pass    consensus.Hash   // the pass that the receiver has given to From
	Header  []byte           // the header of the tip; empty if only transactions are announced
	Txs     []consensus.Hash // the ids of transactions that From has
	Network NetworkID
}

// GetHeadersArgs asks for the headers that follow the first hash of the locator that is on the
// server's active chain.
type GetHeadersArgs struct {
	Locator []consensus.Hash // see headers.Entry.Locator
	From    string
	Pass    consensus.Hash
	Give    consensus.Hash // the pass that the receiver must put into its messages to From
}

// HeadersReply is headers of 80 bytes, each building on the one before; none if the server has no
// more.
type HeadersReply struct {
	Headers []byte
	Seal    consensus.Hash // the hash of the pass that the server gives to the caller
	Network NetworkID
}

// GetBlocksArgs asks for blocks by their hashes.
type GetBlocksArgs struct {
	Hashes []consensus.Hash
	From   string
	Pass   consensus.Hash
}

// BlocksReply is those of the requested blocks that the server has, in the order of the request,
// up to the size of one full block in all.
type BlocksReply struct {
	Blocks  [][]byte
	Network NetworkID
}

// GetTxsArgs asks for transactions by their ids.
type GetTxsArgs struct {
	IDs  []consensus.Hash
	From string
	Pass consensus.Hash
}

// TxsReply is those of the requested transactions that are in the server's pool, in the order of
// the request, up to the size of one full block in all.
type TxsReply struct {
	Txs     [][]byte
	Network NetworkID
}

// splitHeaders decodes the headers of a HeadersReply. ok is true only if there are at most limit
// headers, each builds on the one before, and each has the proof of work that its own bits claim.
func splitHeaders(p *consensus.Params, b []byte, limit int) (hs []consensus.Header, ok bool) {
	if len(b)%consensus.HeaderSize != 0 || len(b) > limit*consensus.HeaderSize {
		return nil, false
	}
	hs = make([]consensus.Header, 0, len(b)/consensus.HeaderSize)
	var last consensus.Hash
	for ; len(b) > 0; b = b[consensus.HeaderSize:] {
		h, err := consensus.DecodeHeader(b[:consensus.HeaderSize])
		if err != nil {
			return nil, false
		}
		hash := h.Hash()
		if len(hs) > 0 && h.Prev != last || p.CheckWork(&h, hash) != nil {
			return nil, false
		}
		hs, last = append(hs, h), hash
	}
	return hs, true
}

// A NetworkID is a hash of what the nodes of a network must have in common: genesis, the
// [consensus.Params.Rules], and the [Limits] on messages. Announcements and replies carry the
// sender's id, and a node with another id ignores them. Zero means that the sender does not state
// its id. The id guards against mistakes of configuration, not against lies.
type NetworkID uint32

// ErrOtherNetwork refuses a reply with another [NetworkID]. The peer is retried, not banned: its
// address may lead to the right node again soon.
var ErrOtherNetwork = &consensus.Rule{Name: "other-network", Class: consensus.Policy,
	Doc: "peers have the same genesis, rules and limits on messages"}

func networkOf(p *consensus.Params, l Limits) NetworkID {
	text := fmt.Appendln(nil, p.Genesis.Hash(), p.Rules(), l.Headers, l.Blocks, l.Txs)
	hash := consensus.DoubleSHA256(text)
	return NetworkID(max(1, binary.LittleEndian.Uint32(hash[:])))
}

// isOtherNetwork reports whether a message with this id comes from another network.
func (n *Node) isOtherNetwork(id NetworkID) bool { return id != 0 && id != n.network }

// anyReply is the reply to a request.
type anyReply interface{ network() NetworkID }

func (r HeadersReply) network() NetworkID { return r.Network }
func (r BlocksReply) network() NetworkID  { return r.Network }
func (r TxsReply) network() NetworkID     { return r.Network }
