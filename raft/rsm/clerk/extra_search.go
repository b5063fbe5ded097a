package clerk

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm/service"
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
	case errors.Is(c.err, labrpc.ErrPanic) && ls.calls.request.Read: // so would any other server
		return c.err
	case errors.Is(c.err, labrpc.ErrNotSent) && ls.calls.sent == 1:
		ls.calls.sent = 0
		return fmt.Errorf("%w: %w", ErrRefused, c.err)
	case c.server == ls.target && !errors.Is(c.err, labrpc.ErrBadType):
		ls.busy = false
		ls.servers.avoid(c.server, c.took)
	}
	ls.unusable.note(c)
	return nil
}

// handleBusyOrForeign records what a refusal says. It reports whether it has chosen the next
// server, as it does after most answers from a busy server, or one from another cluster.
func (ls *leaderSearch) handleBusyOrForeign(c *call) (handled bool) {
	ls.refusedIn = c.took
	ls.unusable.note(c)
	if c.answer.Refusal == service.WrongCluster { // ignore the leader and the voters that it names
		ls.skip(c.server)
		return true
	}
	ls.learn(c)
	if voters := c.answer.Voters; len(voters) > 0 && !slices.Contains(voters, c.answer.Server) {
		ls.servers.redirect(c.server, voters)
	}
	ls.answered, ls.busy = true, c.answer.Refusal == service.Busy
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
	asksAgain := ls.busy && (leads || age < minTimeout)
	if asksAgain {
		ls.target = c.server
	}
	return asksAgain
}

// learn records what any answer says about the servers and the network.
func (ls *leaderSearch) learn(c *call) {
	ls.servers.answered(c.server, c.answer, ls.calls.request.Size+sizeOf(c.reply), c.took)
	ls.servers.learn(c.answer.Voters)
}

// maxLeaderless is how long a request looks for a leader among the voters only. After that, it
// also tries the servers that were removed from the cluster.
const maxLeaderless = 2 * time.Second

// roundOver reports whether this round has had all its attempts.
func (ls *leaderSearch) roundOver() bool {
	return ls.attempts >= ls.servers.roundSize(ls.known, ls.candidates)
}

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

// Follow makes the client find servers that join later: see [Servers.Follow].
func (c *Client[Op, Result]) Follow(dial func(number int) *labrpc.ClientEnd) {
	c.servers.Follow(dial)
}

// Learn tells the client the numbers of servers that no reply may have named. It dials those that
// it does not know with the function of Follow. Requests in progress use them, too.
func (c *Client[Op, Result]) Learn(numbers []int) { c.servers.learn(numbers) }

// Follow makes the client find servers that join later. It learns their numbers from replies, and
// dial returns the end for calls to one of them, or nil if there is none.
func (s *Servers) Follow(dial func(number int) *labrpc.ClientEnd) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dial = dial
}

// learn dials the voters that the client does not know yet. Later requests use them. The client
// learns a server's number only from that server's reply, so it may dial a server that it already
// has an end to. The second end does no harm.
func (s *Servers) learn(voters []int) {
	if len(voters) == 0 { // as in almost every reply
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, number := range voters {
		if _, known := s.index[number]; known || s.dial == nil {
			continue
		}
		if end := s.dial(number); end != nil {
			s.index[number] = len(s.ends)
			s.ends, s.inFlight = append(slices.Clip(s.ends), end), append(s.inFlight, 0)
			s.avoidUntil, s.former = append(s.avoidUntil, time.Time{}), append(s.former, false)
		}
	}
}

// markFormer marks all known servers that are not among voters as former servers. The list must
// come from a server that has executed a request, since the lists of other servers may be out of
// date.
func (s *Servers) markFormer(voters []int) {
	if len(voters) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, i := range s.index {
		s.former[i] = true
	}
	// Two numbers have the same index if a new server has taken over a former server's address.
	for _, number := range voters {
		if i, known := s.index[number]; known {
			s.former[i] = false
		}
	}
}

// redirect records that a server is no voter by its own list. The client may have taken it for the
// only one. So the listed servers are no longer former ones, and the next request starts with
// them. Since the list may be out of date, no other server is ruled out.
func (s *Servers) redirect(server int, voters []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, number := range voters {
		if i, known := s.index[number]; known {
			s.former[i] = false
		}
	}
	if s.leader == server {
		s.leader = s.after(server, len(s.ends), votersOnly)
	}
}

// roundSize returns how many of the first n servers are candidates, but at least 1.
func (s *Servers) roundSize(n int, among candidates) (size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, former := range s.former[:n] {
		if among == formerServersToo || !former {
			size++
		}
	}
	return max(size, 1)
}

// answered records what a server's reply says about the servers, and the duration of the call.
func (s *Servers) answered(server int, a *service.Answer, size int, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.index[a.Server], s.followerReads = server, a.Followers
	switch {
	case size >= large:
		// An outage delays all requests in flight, and must not be mistaken for a slow link. So
		// each sample is the faster of two large requests that did not overlap in time.
		perByte := max(took-s.rtt, 0) / time.Duration(size)
		if time.Since(s.lastEnded) < took { // this request overlaps the last large one
			s.lastPerByte = min(s.lastPerByte, perByte)
			return
		}
		s.perByte = (s.perByte + min(s.lastPerByte, perByte)) / 2
		s.lastPerByte, s.lastEnded = perByte, time.Now()
	case took < s.rtt || s.rtt == 0:
		s.rtt = took
	default: // smoothed, so that one late reply does not delay the detection of failures
		s.rtt += (took - s.rtt) / 8
	}
}

// avoid records that a request has lost some time at a server that did not serve it. Reads go to
// other servers for ten times as long, so that a dead server costs a tenth of the time at most.
func (s *Servers) avoid(server int, lost time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.avoidUntil[server] = time.Now().Add(10 * lost)
}

const (
	// maxInFlight bounds the bytes in flight to one server. Without a bound, the calls to a server
	// that never answers would pile up in memory.
	maxInFlight = 64 << 20
	// callSize approximates the memory of a call without its arguments.
	callSize = 1 << 10
)

// reserve counts a call of size bytes as in flight to a server. It reports false, and counts
// nothing, if the server has reached maxInFlight.
func (s *Servers) reserve(server, size int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inFlight[server] >= maxInFlight {
		return false
	}
	s.inFlight[server] += callSize + size
	return true
}

// release undoes reserve when the call has ended.
func (s *Servers) release(server, size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inFlight[server] -= callSize + size
}
