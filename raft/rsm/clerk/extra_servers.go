package clerk

import (
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
)

// Servers is a client's view of the replicas of a service: which one leads, and how long they take
// to answer. It is safe for concurrent use.
//
// The client knows a server by its index in ends. Replies name servers by their number in Raft,
// which may differ from that index.
type Servers struct {
	mu     sync.Mutex
	ends   []*labrpc.ClientEnd
	leader int         // index of the server to call first
	index  map[int]int // a server's number to its index

	// Changes of membership.
	dial   func(number int) *labrpc.ClientEnd // see Follow; may be nil
	former []bool                             // by index: the server is no longer a voter

	// Reads at followers.
	followerReads bool        // reads go to all servers in turn
	lastReader    int         // index of the server that got the last read
	avoidUntil    []time.Time // by index: when a server that has failed gets reads again

	// Timeouts.
	rtt         time.Duration // round-trip time of small requests
	perByte     time.Duration // additional time per byte of large requests, smoothed
	lastPerByte time.Duration // the same, as measured for the last large request
	lastEnded   time.Time     // when the last large request ended

	inFlight []int // by index: approximate bytes in flight to the server; see reserve
}

// New returns the Servers behind ends, which may be in any order.
func New(ends []*labrpc.ClientEnd) *Servers {
	return &Servers{
		ends: ends, index: map[int]int{}, former: make([]bool, len(ends)),
		avoidUntil: make([]time.Time, len(ends)), inFlight: make([]int, len(ends)),
		perByte: time.Microsecond, lastPerByte: time.Microsecond,
	}
}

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

// all returns the ends of the known servers.
func (s *Servers) all() []*labrpc.ClientEnd {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ends
}

// candidates says which servers a request tries. Former servers are usually left out: most of them
// are shut down, and each would cost a timeout.
type candidates int

const (
	votersOnly candidates = iota
	formerServersToo
)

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

// next returns the candidate that follows server, going round the first n servers.
func (s *Servers) next(server, n int, among candidates) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.after(server, n, among)
}

// after is next for a caller that holds s.mu.
func (s *Servers) after(server, n int, among candidates) int {
	for range n {
		server = (server + 1) % n
		if among == formerServersToo || !s.former[server] {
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

// timeout returns how long to wait for a reply before calling another server, too. It includes
// time to transfer size bytes, which doubles with each timeout that the request has had.
func (s *Servers) timeout(size, timeouts int) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(minTimeout, 2*s.rtt) + 2*time.Duration(size)*s.perByte<<min(timeouts, 10)
}

// answered records what a server's reply says about the servers, and the duration of the call.
func (s *Servers) answered(server int, a *Answer, size int, took time.Duration) {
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

// first returns the server to call first: the last known leader or, for a read that followers
// answer, the next server that did not fail lately.
func (s *Servers) first(read bool) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !read || !s.followerReads {
		return s.leader
	}
	for range s.ends {
		s.lastReader = s.after(s.lastReader, len(s.ends), votersOnly)
		if !time.Now().Before(s.avoidUntil[s.lastReader]) {
			return s.lastReader
		}
	}
	return s.leader
}

// avoid records that a request has lost some time at a server that did not serve it. Reads go to
// other servers for ten times as long, so that a dead server costs a tenth of the time at most.
func (s *Servers) avoid(server int, lost time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.avoidUntil[server] = time.Now().Add(10 * lost)
}

// setLeader records that a server leads.
func (s *Servers) setLeader(server int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leader = server
}

// suspect records that a server did not answer in time, or is busy and does not lead. If it is the
// last known leader, the next request starts with another server. Otherwise, requests with short
// deadlines would all expire while waiting for the same server.
func (s *Servers) suspect(server int, lost time.Duration) {
	s.avoid(server, lost)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leader == server {
		s.leader = s.after(server, len(s.ends), votersOnly)
	}
}

// find returns the index of the server with a number, if it is known.
func (s *Servers) find(number int) (server int, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	server, known = s.index[number]
	return server, known
}
