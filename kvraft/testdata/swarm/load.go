package swarm

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/kvraft/store"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

// A kind is a method that a user calls.
type kind string

const (
	get        kind = "Get"
	scan       kind = "Scan"
	rangeQuery kind = "Range"
	put        kind = "Put"
	putIf      kind = "PutIf"
	appendTo   kind = "Append"
	remove     kind = "Delete"
	deleteIf   kind = "DeleteIf"
	lock       kind = "Lock" // Acquire and Release
	uniqueID   kind = "UniqueID"
)

// A route is the way on which a request goes to the store.
type route string

const (
	byClient     route = ""
	atServer     route = "at a server" // in the server's own process, without retries
	otherCluster route = "by a client that expects another cluster"
	noServers    route = "by a client without servers"
)

// A request is a user's call, with abbreviated keys and values.
type request struct {
	Kind        kind
	Key         string // or the prefix of a Scan; for a Range, see model.list
	Value       string `json:",omitempty"`
	Version     int64  `json:",omitempty"`
	store.Query `json:"Query,omitzero"`

	Client      int
	Route       route         `json:",omitempty"`
	Server      int           `json:",omitempty"` // for atServer
	Deadline    time.Duration `json:",omitempty"` // 0 means none; a negative one has passed
	Cancel      bool          `json:",omitempty"` // the deadline is a cancellation
	UntilRepair bool          `json:",omitempty"` // see clerk.WithRetryUntilRepaired
}

func (q request) ReadOnly() bool { return q.Kind == get || q.Kind == scan || q.Kind == rangeQuery }

// message returns the fields that decide what a read's RPCs look like.
func (q request) message() request {
	return request{Kind: q.Kind, Key: q.Key, Query: q.Query, Client: q.Client}
}

// DescribeCall shows the request in reports.
func (q request) DescribeCall() string {
	call := fmt.Sprintf("%s(%q, %q, version %d)", q.Kind, q.Key, q.Value, q.Version)
	if q.ReadOnly() {
		call = fmt.Sprintf("%s(%q, %+v)", q.Kind, q.Key, q.Query)
	}
	if q.Kind == get {
		call = fmt.Sprintf("Get(%q)", q.Key)
	}
	if q.Route == atServer {
		return fmt.Sprint(call, " at server ", q.Server)
	}
	return call
}

// startLoad lets the users make requests for some time. Each round has its own mix of kinds.
func (s *Run) startLoad(r *rand.Rand, span time.Duration) *sim.Workload {
	kinds := []kind{get, put}
	for _, k := range []kind{get, scan, rangeQuery, putIf, putIf, appendTo, appendTo, remove,
		deleteIf, lock, uniqueID} {
		if r.IntN(2) == 0 && (k != uniqueID || s.Shards == nil) {
			kinds = append(kinds, k)
		}
	}
	for len(s.users) < s.Size("users", s.concurrency) {
		u := s.newUser()
		if len(s.users) > 0 && r.IntN(4) == 0 {
			u.client = OneOf(r, s.users...).client
		}
		s.users = append(s.users, u)
	}
	gap := OneOf(r, 5*ms, 15*ms, 30*ms) * time.Duration(len(s.users))
	if len(s.pad) >= hugePad {
		gap = 200 * ms
	}
	work := sim.NewWorkload(s.World)
	work.Start(len(s.users), func(i int) sim.Client {
		u := s.users[i]
		return sim.Client{Name: u.name, Pause: sim.RandomPause(u.rand, gap),
			Request: func(a *sim.Actor) {
				k := OneOf(u.rand, kinds...)
				q := u.draw(k, s.drawKey(u.rand))
				if s.open[s.partitionOf(q.Key)] < mostSteady+len(s.inDoubt) {
					u.ask(a, q)
				}
			}}
	})
	s.Go("timer", func(a *sim.Actor) {
		a.Sleep(span)
		work.Stop()
	})
	return work
}

// A user makes one request after the other.
type user struct {
	*Run
	name     string
	id       int // in the history; it changes whenever a request stays open
	client   int // which other users may share
	rand     *rand.Rand
	writes   int
	versions map[string]int64 // the latest that it has seen of each key
}

// maxUsers separates the IDs of one user in the history.
const maxUsers = 1000

func (s *Run) newUser() *user {
	s.lastUser++
	return s.userNumbered(s.lastUser)
}

func (s *Run) userNumbered(n int) *user {
	name := linear.ClientName(n)
	return &user{Run: s, name: name, id: n, client: n, rand: s.Rand(name),
		versions: map[string]int64{}}
}

// ask makes a request if there is room for it, and saves it for a replay.
func (u *user) ask(a *sim.Actor, q request) {
	if u.open[u.partitionOf(q.Key)] < mostOpen || q.isBarrier() {
		a.Asks(opRequest, u.name, q)()
		u.do(a, q)
	}
}

// askOnce adds a single request to the work, after a delay.
func (u *user) askOnce(work *sim.Workload, delay time.Duration, q request) {
	work.Go(u.name, func(a *sim.Actor) {
		a.Sleep(delay)
		id := u.id
		u.ask(a, q)
		if inDoubt := u.id != id; inDoubt {
			u.ask(a, barrier(q.Key, q.Client))
		}
	})
}

// readAfterWrite adds a write of a key to the work, after a delay. When that has ended, another
// client reads the key as q says.
func (u *user) readAfterWrite(work *sim.Workload, delay time.Duration, q request) {
	q.Kind = get
	if q.Key != "" {
		q.Kind = OneOf(u.rand, get, scan)
	}
	writer := u.newUser()
	work.Go(u.name, func(a *sim.Actor) {
		a.Sleep(delay)
		writer.ask(a, request{Kind: put, Key: q.Key, Value: writer.name, Client: writer.client})
		u.ask(a, q)
	})
}

func (s *Run) drawRow(r *rand.Rand) string { return string(OneOf(r, []byte(s.rows)...)) }

func (s *Run) drawKey(r *rand.Rand) string {
	if r.IntN(20) == 0 {
		return ""
	}
	return s.drawRow(r) + OneOf(r, "", s.keySuffix, lastByteMark)
}

// draw returns a request of a kind. Scans and locks ignore the key.
func (u *user) draw(k kind, key string) request {
	r := u.rand
	q := request{Kind: k, Key: key, Client: u.client}
	switch k {
	case scan, rangeQuery:
		u.drawQuery(&q)
	case putIf, deleteIf:
		seen := u.versions[q.Key]
		q.Version = OneOf(r, seen, seen, seen, seen, seen+1, 0, 0, -1)
	case lock:
		q.Key = lockKey
	}
	if k == put || k == putIf || k == appendTo {
		u.writes++
		unique := fmt.Sprintf("<%d.%d>", u.id%maxUsers, u.writes)
		q.Value = OneOf(r, "", "", unique, unique, unique, unique, unique+padMark)
		if len(u.pad) >= hugePad || u.limits != nil {
			q.Value = OneOf(r, q.Value, unique+padMark)
		}
	}
	u.drawContext(&q)
	if k == lock || k == uniqueID {
		return q
	}
	switch n := r.IntN(100); {
	case n == 0 && k == put:
		q.Value = oversized
	case n == 0 && k == get:
		q.Key = oversized
	case n == 1:
		q.Route = OneOf(r, otherCluster, noServers)
		q.Deadline, q.UntilRepair = 100*ms+offbeat, false
	case u.Shards == nil && q.ReadOnly() && n < 35:
		q.Route, q.Server = atServer, OneOf(r, idsOf(u.Services[0].Members())...)
	case u.Shards == nil && n < 12 && u.hasRoomForMaybe(q.Key):
		q.Route, q.Server = atServer, u.Services[0].leader()
	}
	return q
}

func (u *user) drawQuery(q *request) {
	r := u.rand
	row := u.drawRow(r)
	nextRow := string(row[0] + 1)
	inRow := func() string {
		return row + OneOf(r, "", u.keySuffix, u.keySuffix+"\x00", lastByteMark)
	}
	q.Key, q.From, q.Limit = row, inRow(), OneOf(r, -1, 0, 0, 1, 2)
	if q.Kind == rangeQuery {
		q.To = OneOf(r, inRow(), nextRow, nextRow)
		q.Descending, q.KeysOnly, q.CountOnly = r.IntN(2) == 0, r.IntN(4) == 0, r.IntN(6) == 0
	} else {
		q.Key, q.From = row+OneOf(r, "", "", u.keySuffix, lastByteMark), OneOf(r, "", q.From)
	}
	if (u.wide || u.sharded) && r.IntN(5) == 0 {
		q.Key, q.From = "", OneOf(r, "", q.From)
		if q.Kind == rangeQuery {
			q.To = OneOf(r, "", nextRow+u.keySuffix, string(row[0]+2))
		}
	}
}

func (u *user) drawContext(q *request) {
	r := u.rand
	q.UntilRepair = r.IntN(2) == 0
	q.Cancel = r.IntN(4) == 0
	limit := OneOf(r, 0, 0, 0, 5*ms, 100*ms, 600*ms, 600*ms, 2000*ms)
	switch {
	case q.Kind == lock: // in a shrunk run, the holder may never release it
		q.Deadline = sim.LogUniform(r, 2*ms, 300*ms)
	case r.IntN(50) == 0:
		q.Deadline = -1
	case limit > 0 && (q.ReadOnly() || u.hasRoomForMaybe(q.Key)):
		q.Deadline = limit - time.Duration(r.Int64N(int64(limit/2)))
	}
}

// The check of a history takes time exponential in the number of requests that are open at once in
// a partition. These are the limits for those that are in doubt, for those of the steady users,
// and for all.
const (
	mostInDoubt = 3
	mostSteady  = 5
	mostOpen    = 9
)

// hasRoomForMaybe reports whether few writes are in doubt in the partition of key.
func (s *Run) hasRoomForMaybe(key string) bool {
	others := func(w doubtful) bool { return s.partitionOf(w.Key) != s.partitionOf(key) }
	return len(slices.DeleteFunc(slices.Clone(s.inDoubt), others)) < mostInDoubt
}

// barrier returns a write that has no effect. Its answer ends the doubts about the earlier writes
// of its session.
func barrier(key string, client int) request {
	return request{Kind: deleteIf, Key: key, Version: math.MaxInt64, Client: client}
}

func (q request) isBarrier() bool { return q.Version == math.MaxInt64 }
