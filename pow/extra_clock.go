package pow

import (
	"errors"
	"time"

	"6.824/pow/consensus"
)

// This file warns of blocks that are dated too far ahead of the node's clock. Either that clock is
// behind, and the node can't follow the chain, or the clock of the blocks' miner is ahead.

const (
	// clockQuietTime is how long a source must send no such block to be warned of again.
	clockQuietTime = time.Hour
	// clockWarningInterval is the least time between two warnings, whatever their sources. It
	// keeps a peer from flooding the log by connecting again and again.
	clockWarningInterval = time.Minute
)

// clockWarning is the state of the warning about one source of blocks: a peer, or the node's own
// miner. Each source has its own, so that none can use up the warning about another.
type clockWarning struct{ mutedUntil time.Duration }

// clockWarnings is the state of a node's warnings, except those about its peers.
type clockWarnings struct {
	ownClockWarning  clockWarning  // about the blocks that this node mines
	nextClockWarning time.Duration // none is logged before this time
}

// warnOfClock logs a warning if err refuses a block for being dated too far ahead, unless its
// source has sent such a block within clockQuietTime. It reports whether it has logged.
func (n *Node) warnOfClock(w *clockWarning, source string, err error) (logged bool) {
	switch {
	case !errors.Is(err, consensus.ErrTimeTooNew):
		return false
	case n.now < w.mutedUntil:
		w.mutedUntil = n.now + clockQuietTime
		return false
	case n.now < n.nextClockWarning: // a later block of this source will cause the warning
		return false
	}
	w.mutedUntil = n.now + clockQuietTime
	n.nextClockWarning = n.now + clockWarningInterval
	n.cfg.Logger.Warn("pow: refusing blocks that are dated ahead of this node's clock: either it "+
		"is behind, or their miner's is ahead", "node", n.cfg.Name, "from", source,
		"clock", time.Unix(n.unixTime(), 0).UTC(), "err", err)
	return true
}

// warnOfPeersClock tells the user if err refuses a header for its date. The header must be known to
// come from p, or a stranger could use up the warning about p. A peer's block needs no such call,
// because the node requests only blocks whose headers it has accepted.
func (n *Node) warnOfPeersClock(p *peer, err error) {
	logged := n.warnOfClock(&p.clockWarning, p.Name, err)
	if logged {
		n.observe(Event{Kind: Refused, Peer: p.Name, Err: err})
	}
}
