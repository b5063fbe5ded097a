package clerk

import (
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
)

// Servers is a client's view of the replicas of a service: which one leads, and how long they take
// to answer. It is safe for concurrent use.
type Servers struct {
	mu      sync.Mutex
	ends    []*labrpc.ClientEnd
	dial    func(number int) *labrpc.ClientEnd // see Follow; may be nil
	leader  int                                // index of the server to call first
	spread  bool                               // reads go to all servers in turn
	reader  int                                // index of the server that had the last one
	avoided []time.Time                        // when a server gets reads again, if it failed
	open    []int                              // approximate bytes in flight to each server
	index   map[int]int                        // server number to index in ends
	former  []bool                             // by index: others have replaced that server
	rtt     time.Duration                      // round-trip time of small requests
	perByte time.Duration                      // additional time of large ones, per byte
	latest  time.Duration                      // that of the latest one
	ended   time.Time                          // when that ended
	idle    []*calls                           // for reuse
}

// New returns the Servers behind ends, which may be in any order.
func New(ends []*labrpc.ClientEnd) *Servers {
	return &Servers{
		ends: ends, open: make([]int, len(ends)), avoided: make([]time.Time, len(ends)),
		former: make([]bool, len(ends)), index: map[int]int{}, perByte: time.Microsecond,
		latest: time.Microsecond,
	}
}

// Follow makes the client find servers that join later. It learns their numbers from replies, and
// dial returns the end for calls to one of them, or nil if there is none.
func (s *Servers) Follow(dial func(number int) *labrpc.ClientEnd) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dial = dial
}

// learn adds the servers among voters that are not known yet. Requests use them from the next one
// on. While the numbers of some servers are unknown, a known one may be added a second time, which
// does no harm.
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
			s.ends, s.open = append(slices.Clip(s.ends), end), append(s.open, 0)
			s.avoided, s.former = append(s.avoided, time.Time{}), append(s.former, false)
			s.idle = nil
		}
	}
}

// retire notes which servers are no longer voters, according to one that has executed a request.
// The others may not know yet.
func (s *Servers) retire(voters []int) {
	if len(voters) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, i := range s.index {
		s.former[i] = true
	}
	for _, number := range voters { // a new server may have the address of a former one
		if i, known := s.index[number]; known {
			s.former[i] = false
		}
	}
}

// count returns the number of known servers.
func (s *Servers) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.ends)
}

// round returns how many of the first n servers get their turn: see after.
func (s *Servers) round(n int, all bool) (size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, former := range s.former[:n] {
		if all || !former {
			size++
		}
	}
	return max(size, 1)
}

// next returns the server whose turn it is after another one, among the first n.
func (s *Servers) next(server, n int, all bool) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.after(server, n, all)
}

// after is next for a caller that holds s.mu. Former servers get their turn only if all is set:
// most of them are gone, and would cost a timeout each.
func (s *Servers) after(server, n int, all bool) int {
	for range n {
		if server = (server + 1) % n; all || !s.former[server] {
			break
		}
	}
	return server
}

const (
	// minTimeout is the least timeout of a request, as in RFC 6298.
	minTimeout = time.Second
	// large is the size in bytes from which requests are used to measure bandwidth.
	large = 64 << 10
)

// maxIdle is the number of calls to keep for reuse.
const maxIdle = 64

// calls returns the state for a new request.
func (s *Servers) calls() *calls {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.idle); n > 0 {
		cs := s.idle[n-1]
		s.idle = s.idle[:n-1]
		return cs
	}
	return newCalls(s)
}

// putBack returns calls for reuse, unless one is in flight, which the network still owns.
func (s *Servers) putBack(cs *calls) {
	if slices.Contains(cs.inflight, true) {
		return
	}
	cs.sent = 0
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.idle) < maxIdle && len(cs.ends) == len(s.ends) {
		s.idle = append(s.idle, cs)
	}
}

const (
	// maxOpen bounds the bytes in flight to a server, which may never answer while further
	// requests arrive.
	maxOpen = 64 << 20
	// callSize approximates the memory of a call without its arguments.
	callSize = 1 << 10
)

// begin reports whether a call may be sent to a server, and records it as in flight.
func (s *Servers) begin(server, size int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[server] >= maxOpen {
		return false
	}
	s.open[server] += callSize + size
	return true
}

// end records the end of a call.
func (s *Servers) end(server, size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open[server] -= callSize + size
}

// timeout returns how long to wait for a reply before calling another server, too. The part for
// the size of the request doubles with each timeout.
func (s *Servers) timeout(size, late int) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(minTimeout, 2*s.rtt) + 2*time.Duration(size)*s.perByte<<min(late, 10)
}

// answered records what a server's reply says about the servers, and the duration of the call.
func (s *Servers) answered(server int, a *Answer, size int, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.index[a.Server], s.spread = server, a.Followers
	switch {
	case size >= large:
		// An outage delays all requests in flight, and says nothing of the links. So a request
		// counts only if the one before it was as slow, and had ended before it began.
		perByte := max(took-s.rtt, 0) / time.Duration(size)
		if time.Since(s.ended) < took {
			s.latest = min(s.latest, perByte)
			return
		}
		s.perByte = (s.perByte + min(s.latest, perByte)) / 2
		s.latest, s.ended = perByte, time.Now()
	case took < s.rtt || s.rtt == 0:
		s.rtt = took
	default: // smoothed, so that one late reply does not delay the detection of failures
		s.rtt += (took - s.rtt) / 8
	}
}

// first returns the server to call first: the last known leader or, for a read that followers
// answer, the next server that did not fail lately.
func (s *Servers) first(read bool) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !read || !s.spread {
		return s.leader
	}
	for range s.ends {
		s.reader = s.after(s.reader, len(s.ends), false)
		if !time.Now().Before(s.avoided[s.reader]) {
			return s.reader
		}
	}
	return s.leader
}

// avoid records that a read lost some time with a server that did not answer. The next ones go
// elsewhere for ten times as long, so that a dead server delays them by a tenth at most.
func (s *Servers) avoid(server int, lost time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.avoided[server] = time.Now().Add(10 * lost)
}

// remember records that a server leads.
func (s *Servers) remember(server int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leader = server
}

// doubt records that a server did not answer in time. If it is the last known leader, the next
// request starts with another server: otherwise, requests with short deadlines would all wait for
// this one.
func (s *Servers) doubt(server int, timeout time.Duration) {
	s.avoid(server, timeout)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leader == server {
		s.leader = s.after(server, len(s.ends), false)
	}
}

// find returns the index of the server with a number, if it is known.
func (s *Servers) find(number int) (server int, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	server, known = s.index[number]
	return server, known
}
