package pow

import "6.824/pow/consensus"

// The protocol of the service Node. Announcements are one-way messages; everything else is a call.
// Headers, blocks and transactions travel in their canonical encodings.
//
// A server does not know who calls it, so a message never counts against anybody: an announcement
// is a hint. A node trusts the proof of work in it, and for the rest asks the peer that it names.
// Only a peer's replies count against that peer.
//
// Every message names its sender, From, and may show the Pass that the receiver has given to that
// peer: see link.go. A call without a pass is a stranger's, and is answered as long as strangers
// do not ask too much.

// AnnounceArgs says what From has. It is cheap to send and cheap to ignore.
type AnnounceArgs struct {
	From    string           // the sender, which can be asked for what it announces
	Pass    consensus.Hash   // that From has been given
	Header  []byte           // of the tip; empty: this message is about payments only
	Txs     []consensus.Hash // transactions that From has
	Network NetworkID
}

// GetHeadersArgs asks for the headers that follow the first hash of the locator that is on the
// server's active chain.
type GetHeadersArgs struct {
	Locator []consensus.Hash // see headers.Entry.Locator
	From    string
	Pass    consensus.Hash
	Give    consensus.Hash // a pass, which the receiver is to show to From from now on
}

// HeadersReply is headers of 80 bytes, each building on the one before; none if the server has no
// more.
type HeadersReply struct {
	Headers []byte
	Seal    consensus.Hash // of the pass that the server gives to From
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

// splitHeaders decodes a HeadersReply. ok is true only for at most limit headers, each building on
// the one before, and each with the work that it claims: a forgery has cost something.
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
