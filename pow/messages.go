package pow

import (
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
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

// decodeBlocks decodes blocks whose hashes must occur in expected, in the same order. With an
// error, it returns the blocks before the wrong one.
func decodeBlocks(params *consensus.Params, encoded [][]byte,
	expected []consensus.Hash) (blocks []*ledger.CheckedBlock, err error) {
	for _, b := range encoded {
		block, err := ledger.DecodeChecked(params, b)
		if err != nil {
			return blocks, err
		}
		i := slices.Index(expected, block.Hash())
		if i < 0 {
			return blocks,
				consensus.Broken(ledger.ErrDecode, "block %v was not asked for", block.Hash())
		}
		blocks, expected = append(blocks, block), expected[i+1:]
	}
	return blocks, nil
}
