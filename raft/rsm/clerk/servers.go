package clerk

import (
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
