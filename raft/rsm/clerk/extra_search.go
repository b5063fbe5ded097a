package clerk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm"
)

// troubles is what a search has learned of overload, of former members, and of servers that can't
// answer it at all.
type troubles struct {
	answered   bool // some server has answered in this round
	candidates candidates
	busy       bool          // the last answer was Busy
	refusedIn  time.Duration // how long the last answered call took
	unusable   unusableServers
}

// noteFailure records why a call has had no reply. It returns an error if no call can succeed.
func (ls *leaderSearch) noteFailure(c *call) error {
	switch {
	case errors.Is(c.err, labrpc.ErrClosed):
		return c.err
	case errors.Is(c.err, labrpc.ErrNotSent) && ls.calls.sent == 1:
		ls.calls.sent = 0
		return fmt.Errorf("%w: %w", ErrRefused, c.err)
	case c.server == ls.target && !errors.Is(c.err, labrpc.ErrBadType):
		ls.busy = false
		ls.servers.avoid(c.server, c.took)
	}
	ls.unusable.failed(c.server, c.err)
	return nil
}

// handleUnusualRefusal records what a refusal says. It reports whether it has chosen the next
// server, as it does after an answer from a busy server or from another cluster, or one that names
// a new member or an unusable server as the leader.
func (ls *leaderSearch) handleUnusualRefusal(c *call) (handled bool) {
	ls.refusedIn = c.took
	ls.unusable.answered(c.server, c.answer)
	if c.answer.Refusal == WrongCluster { // ignore the leader and the voters that it names
		ls.skip(c.server)
		return true
	}
	ls.learn(c)
	if voters := c.answer.Voters; len(voters) > 0 && !slices.Contains(voters, c.answer.Server) {
		ls.servers.redirect(c.server, voters)
	}
	ls.answered, ls.busy = true, c.answer.Refusal == Busy
	leads := c.answer.Leader == c.answer.Server
	age := time.Since(ls.began)
	if ls.busy {
		ls.attempts = ls.known // end the round, and back off
	}
	// A follower may stay busy for ever, with reads that wait for entries which it does not get.
	// So it is treated like a silent server: later requests avoid it, and this one soon moves on.
	if ls.busy && !leads {
		ls.servers.suspect(c.server, min(age, minTimeout)) // the rest was lost elsewhere
	}
	switch leader, named := ls.servers.find(c.answer.Leader); {
	case ls.busy && (leads || age < minTimeout): // ask the same server again
		ls.target = c.server
	case named && leader >= ls.known: // the leader is a new member
		ls.servers.setLeader(leader)
		ls.begin()
	case named && ls.unusable.hasBadType(leader):
		ls.skip(c.server)
	default:
		return false
	}
	return true
}

// maxLeaderless is how long a request looks for a leader among the voters only. After that, it
// also tries the servers that were removed from the cluster.
const maxLeaderless = 2 * time.Second

// beginRound begins the next round. The client's list of voters may be out of date, and former
// servers may be members again. So the round includes them if no server has answered in the last
// round, or if the servers that answer have had no leader for a long time.
func (ls *leaderSearch) beginRound() {
	ls.candidates = votersOnly
	if !ls.answered || time.Since(ls.began) > maxLeaderless {
		ls.candidates = formerServersToo
	}
	ls.attempts, ls.answered = 0, false
}

// pause returns the time between two rounds. Retries of a large request add to an overload, so its
// pause is longer after Busy, and by a growing multiple of the time to send it. But the servers may
// be ready again at any moment, so these additions are at most a third of the request's age.
func (ls *leaderSearch) pause() time.Duration {
	const (
		busyPerByte = 200 * time.Nanosecond
		maxPerByte  = 2 * time.Microsecond
	)
	var forSize time.Duration
	size := time.Duration(ls.calls.request.Size)
	if ls.busy {
		forSize = size * busyPerByte
	}
	if size >= large {
		forSize += min(4*ls.refusedIn*(ls.backoff/minBackoff), size*maxPerByte)
	}
	pause := ls.backoff + min(forSize, time.Since(ls.began)/3)
	if ls.unusable.anyBadType() && time.Since(ls.began) > maxLeaderless {
		pause += maxLeaderless // the leader may be encoding a huge reply in vain for each call
	}
	return pause
}

// explain adds the servers' reasons to the error of a context that has ended.
func (ls *leaderSearch) explain(err error) error {
	gaveUp := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	switch {
	case gaveUp && ls.busy:
		return fmt.Errorf("%w; %w", err, rsm.ErrBusy)
	case gaveUp && len(ls.unusable.reasons) > 0:
		return fmt.Errorf("%w; %w", err, ls.unusable.reason())
	}
	return err
}
