package pow

import (
	"iter"
	"time"

	"6.824/pow/consensus"
	"6.824/pow/internal/tasks"
	"6.824/pow/ledger"
)

// This file stands between the peers and blockrelay.go. It screens announced headers, spreads the
// requests for blocks over the peers, and checks their replies outside the loop.

// screenAnnouncedHeader passes an announced header to onAnnouncedHeader. It ignores a bad header
// and bans nobody, because anybody can send an announcement in a peer's name.
func (n *Node) screenAnnouncedHeader(from caller, raw []byte) {
	h, err := consensus.DecodeHeader(raw)
	if err != nil || n.isWorthless(&h) {
		return
	}
	p := from.peer
	switch {
	case from.verified:
		err := n.onAnnouncedHeader(p, &h)
		n.warnOfPeersClock(p, err)
	case n.lacksParent(&h):
		n.requestHeaders(p)
	default: // a header is valid from any sender, but only p can say whether p has the block
		e, err := n.chain.AddHeader(&h, n.unixTime())
		if err == nil && !n.chain.Complete(e) {
			n.requestHeaders(p)
		}
	}
}

// isWorthless reports whether a header is new, and must neither be stored nor cause a request: it
// has no proof of work, builds on an invalid branch, or is so cheap that it may be part of a flood.
func (n *Node) isWorthless(h *consensus.Header) bool {
	tree, hash := n.chain.Tree(), h.Hash()
	if tree.Get(hash) != nil {
		return false
	}
	if n.cfg.Params.CheckWork(h, hash) != nil {
		return true
	}
	parent := tree.Get(h.Prev)
	return parent != nil && (parent.Failed() || n.tooCheap(h, parent))
}

// blockWindow decides how many blocks a peer is asked for, and when. A block is requested from one
// peer at a time, so a slow peer delays every block that it is asked for. A peer that answers
// slowly or incompletely is therefore asked for fewer blocks.
type blockWindow struct {
	blocksPerRequest   int
	blockFailures      int           // requests for blocks in a row that have brought no block
	blocksBackoffUntil time.Duration // no blocks are requested before this time
}

// adaptWindow adapts the next request to the way the peer has answered req, with count blocks. It
// asks for at most limit blocks.
func (w *blockWindow) adaptWindow(now time.Duration, req *request, count, limit int) {
	slow := now-req.sentAt > req.timeout/2
	if slow || count < len(req.hashes) {
		w.blocksPerRequest = max(count/2, 1)
	} else {
		w.blocksPerRequest = min(2*w.blocksPerRequest, limit)
	}
	if count > 0 {
		w.blockFailures, w.blocksBackoffUntil = 0, 0
	} else {
		w.backOffBlocks(now)
	}
}

// backOffBlocks stops asking for blocks, for a time that doubles with each failure in a row: the
// peer has sent none of the blocks whose headers it has sent.
func (w *blockWindow) backOffBlocks(now time.Duration) {
	w.blocksBackoffUntil = now + time.Second<<w.blockFailures
	w.blockFailures = min(w.blockFailures+1, maxDoublings)
}

// fetchBlocks asks p for the first wanted blocks that no other request has claimed, if p may be
// asked at this time. The reply goes to onBlocks.
func (n *Node) fetchBlocks(p *peer, wanted iter.Seq[consensus.Hash]) {
	if !n.canRequest(p, blocksRequest) || n.now < p.blocksBackoffUntil {
		return
	}
	var hashes []consensus.Hash
	for hash := range wanted {
		if len(hashes) < p.blocksPerRequest && !n.blocksInFlight[hash] {
			hashes = append(hashes, hash)
		}
	}
	if len(hashes) > 0 {
		n.sendGetBlocks(p, hashes)
	}
}

func (n *Node) sendGetBlocks(p *peer, hashes []consensus.Hash) {
	req := &request{kind: blocksRequest, hashes: hashes, claims: p.farTimeout == 0}
	if req.claims {
		for _, hash := range hashes {
			n.blocksInFlight[hash] = true
		}
	}
	args := &GetBlocksArgs{Hashes: hashes, From: n.cfg.Name, Pass: p.passes.Held()}
	send(n, p, req, "Node.GetBlocks", args, func(r *BlocksReply) { n.onBlocks(p, req, r) })
}

// onBlocks handles p's reply to a request for blocks. The reply may have fewer blocks than were
// requested, or none. That is no misbehavior, because p's chain may have changed meanwhile.
func (n *Node) onBlocks(p *peer, req *request, r *BlocksReply) {
	p.adaptWindow(n.now, req, len(r.Blocks), n.cfg.Limits.Blocks)
	if len(r.Blocks) == 0 {
		n.onNoBlocks(p)
	}
	n.processBlocks(p, req, r.Blocks)
}

// processBlocks decodes the blocks of a reply, verifies their signatures, and passes them to
// acceptBlocks. Decoding and verifying may take long, so they are tasks. Read the last argument of
// each task as the next statement.
func (n *Node) processBlocks(p *peer, req *request, encoded [][]byte) {
	var blocks []*ledger.CheckedBlock
	var decodeErr error
	decode := func() { blocks, decodeErr = decodeBlocks(n.cfg.Params, encoded, req.hashes) }
	size := 0
	for _, b := range encoded {
		size += len(b)
	}
	n.tasks.Run(tasks.Blocks, tasks.CostOfBytes(size), decode, func() {
		signatures := n.chain.Signatures(blocks...) // Verify caches its results for acceptBlocks
		n.tasks.Run(tasks.Blocks, signatures.Len(), signatures.Verify, func() {
			err := n.acceptBlocks(blocks...)
			switch {
			case n.chain.Err() != nil:
				return
			case senderIsToBlame(err):
				n.ban(p, err)
			case decodeErr != nil:
				n.ban(p, decodeErr)
			}
			n.endRequest(p, req)
			n.requestBlocksFromAll()
		})
	})
}
