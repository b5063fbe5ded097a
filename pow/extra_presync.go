package pow

import (
	"time"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/internal/presync"
)

// This file stands between a peer's headers and headersync.go. It keeps out chains that are too
// cheap to be stored. Package presync explains the attack and the two phases of the defense.

// headerSync is the state of the download of one peer's headers.
type headerSync struct {
	wantHeaders  bool           // request headers as soon as that is possible again
	presync      *presync.State // nil unless the peer's chain is in presync or redownload
	lowWorkUntil time.Duration  // after a failed presync, no headers are requested until then
}

// headersDue reports whether p may be asked for the headers that follow after, which may be nil. A
// request without a place to begin resumes a presync whose last request has stalled.
func (n *Node) headersDue(p *peer, after *consensus.Hash) (from *consensus.Hash, ok bool) {
	if !n.canRequest(p, headersRequest) {
		// The reply to a request in flight may be too old to contain the headers that are wanted.
		// A far peer's backoff does not mean that it is gone, so that only delays the request.
		p.wantHeaders = p.inFlight[headersRequest] != nil || p.isFar()
		return nil, false
	}
	if after == nil && p.presync != nil {
		after = new(p.presync.Position())
	}
	return after, after != nil || n.now >= p.lowWorkUntil
}

// sendGetHeaders requests the headers that follow after from p. The reply goes to screenHeaders.
func (n *Node) sendGetHeaders(p *peer, after *consensus.Hash, locator []consensus.Hash) {
	req := &request{kind: headersRequest}
	args := &GetHeadersArgs{Locator: locator, From: n.cfg.Name, Pass: p.passes.Held(),
		Give: p.passes.Issued()}
	send(n, p, req, "Node.GetHeaders", args, func(r *HeadersReply) {
		n.endRequest(p, req)
		n.onSeal(p, r.Seal)
		n.screenHeaders(p, after, r.Headers)
		if p.wantHeaders && p.inFlight[headersRequest] == nil {
			p.wantHeaders = false
			n.requestHeaders(p)
		}
	})
}

// headerBatch is the headers of one reply that remain to be handled.
type headerBatch struct {
	headers   []consensus.Header
	continues bool // headers[0] is where the request asked the peer to begin
	more      bool // the peer may have further headers, and should be asked for them
}

// screenHeaders passes p's reply to onHeaders, unless it is a lie, or belongs to a presync.
func (n *Node) screenHeaders(p *peer, after *consensus.Hash, encoded []byte) {
	hs, ok := splitHeaders(n.cfg.Params, encoded, n.cfg.Limits.Headers)
	switch {
	case !ok:
		n.ban(p, consensus.Broken(consensus.ErrHighHash,
			"headers without proof of work, or not in a line"))
		return
	case len(hs) == 0:
		p.presync = nil
		return
	case p.presync != nil && p.presync.Redownloading():
		n.onRedownloadedHeaders(p, hs)
		return
	}
	// A full reply means that p may have more headers. Ask for them only if the reply began at the
	// requested place: then every request leads further up one chain, and never in a circle.
	continues := after == nil || hs[0].Prev == *after
	batch := headerBatch{hs, continues, continues && len(hs) == n.cfg.Limits.Headers}

	// Skip the headers that are stored already. They need not have the minimum work: an honest
	// peer that is still catching up has only such headers.
	for len(batch.headers) > 0 {
		e := n.chain.Tree().Get(batch.headers[0].Hash())
		if e == nil {
			break
		}
		if e.Failed() {
			n.ban(p, knownInvalid(e))
			return
		}
		p.updateBest(e)
		p.presync = nil // another peer has overtaken it; what follows builds on a stored header
		batch.headers, batch.continues = batch.headers[1:], false
	}
	if len(batch.headers) == 0 {
		batch.headers = hs[len(hs)-1:] // onHeaders continues after the last one
	} else if enoughWork := n.presyncHeaders(p, batch); !enoughWork {
		return
	}
	if err := n.onHeaders(p, batch.headers, batch.more); err != nil {
		n.onRefusedHeaders(p, err)
	}
}

// onRefusedHeaders deals with p, one of whose headers the node has refused with err. An invalid
// header gets p banned, but a header that is only dated too far ahead does not.
func (n *Node) onRefusedHeaders(p *peer, err error) {
	if class, ok := consensus.ClassOf(err); ok && class == consensus.Invalid {
		n.ban(p, err)
	}
	n.warnOfPeersClock(p, err)
	n.requestBlocks(p) // of the headers before the refused one
}

// ErrLowWork refuses headers that are too cheap to be stored. An honest peer can send such
// headers, because its chain may be behind.
var ErrLowWork = &consensus.Rule{Name: "too-little-chainwork", Class: consensus.Policy,
	Doc: "a chain has cost about as much as the one that is known"}

// hasMinimumWork reports whether a chain with this total work may be stored. The chain needs
// Limits.MinWork, and as much work as the active chain had Limits.GateDepth blocks ago. So whoever
// wants to fill the node's disk must spend about as much as the honest chain has cost.
func (n *Node) hasMinimumWork(work consensus.Uint256) bool {
	minimum, tip := n.cfg.Limits.MinWork, n.chain.Tip()
	earlier := tip.Ancestor(max(0, tip.Height-n.cfg.Limits.GateDepth))
	if earlier.Height > 0 && earlier.Work.Cmp(minimum) > 0 {
		minimum = earlier.Work
	}
	return work.Cmp(minimum) >= 0
}

// tooCheap reports whether the chain that ends in parent and h lacks the minimum work.
func (n *Node) tooCheap(h *consensus.Header, parent *headers.Entry) bool {
	target, _, _ := consensus.DecodeCompact(h.Bits)
	return !n.hasMinimumWork(consensus.CumulativeWork(parent.Work, consensus.Work(target)))
}

// presyncHeaders adds up the work of new headers from p, and reports whether they may be stored at
// once. That is the usual case: they build on a stored header, and reach the minimum work.
// Otherwise it continues the presync with another request, or gives up p's chain.
func (n *Node) presyncHeaders(p *peer, batch headerBatch) bool {
	if p.presync == nil || !batch.continues {
		base := n.chain.Tree().Get(batch.headers[0].Prev)
		if base == nil {
			n.ban(p, consensus.Broken(consensus.ErrOrphan, "headers that do not connect"))
			return false
		}
		p.presync = presync.New(base)
	}
	s := p.presync
	s.Add(batch.headers)
	enough := n.hasMinimumWork(s.Work())
	received := s.Messages() * n.cfg.Limits.Headers * consensus.HeaderSize // in bytes
	switch {
	case enough && s.Messages() == 1:
		p.presync = nil
		return true
	case enough: // but the headers of the earlier messages were not kept
		s.BeginRedownload()
		n.requestHeadersAfter(p, new(s.Position()))
	case batch.more && received < n.cfg.Limits.Pending:
		n.requestHeadersAfter(p, new(s.Position()))
	default:
		// The chain has ended, or is too long, without reaching the minimum work. p may be honest
		// and behind, so it is not banned. But a long chain is not downloaded again soon.
		if s.Messages() > 1 {
			p.lowWorkUntil = n.now + 10*n.cfg.Limits.Poll
			n.observe(Event{Kind: Refused, Peer: p.Name,
				Err: consensus.Broken(ErrLowWork, "%d messages of headers", s.Messages())})
		}
		p.presync = nil
	}
	return false
}

// onRedownloadedHeaders stores headers that p has sent for the second time, and requests the next
// ones. If they differ from those of the first time, p has switched to another chain, whose work
// is unknown, and the presync must start over.
func (n *Node) onRedownloadedHeaders(p *peer, hs []consensus.Header) {
	s := p.presync
	matching := s.Redownload(hs)
	if matching == nil {
		p.presync = nil
		return
	}
	if err := n.storeHeaders(p, matching); err != nil {
		n.onRefusedHeaders(p, err)
		p.presync = nil
		return
	}
	if s.Done() {
		p.presync = nil
	}
	n.requestHeadersAfter(p, new(s.Position()))
	n.requestBlocks(p)
}
