package shardtest

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// Load is a number of clients that put, append to and get a few keys. What they see must be
// linearizable.
type Load struct {
	Clients int           // 0 means 4
	Gap     time.Duration // the average pause between operations; 0 means 40 ms
	Keys    []string      // nil means one per shard
	Writes  bool          // no gets

	st      *Store
	clients []func() bool // each reports whether a client has stopped
	stopped bool
	worst   time.Duration // the longest that an operation took since the last call of Worst
}

// Load starts clients, which run until Stop is called.
func (st *Store) Load(l Load) *Load {
	l.st = st
	if l.Clients == 0 {
		l.Clients = 4
	}
	if l.Gap == 0 {
		l.Gap = 40 * time.Millisecond
	}
	if l.Keys == nil {
		l.Keys = oneOfEach()
	}
	for range l.Clients {
		ck := st.Clerk()
		l.clients = append(l.clients,
			st.Go(fmt.Sprint("load ", ck.client), func(st *Store) { l.client(st, ck) }))
	}
	return &l
}

func (l *Load) client(st *Store, ck *recorded) {
	r := l.st.Rand(fmt.Sprint("load ", ck.client))
	for n := 0; ; n++ {
		st.Sleep(time.Duration(r.Int64N(2 * int64(l.Gap))))
		l.st.mu.Lock()
		stopped := l.stopped
		l.st.mu.Unlock()
		if stopped {
			return
		}
		key, began := l.Keys[r.IntN(len(l.Keys))], l.st.Now()
		unique := fmt.Sprintf("%d.%d ", ck.client, n)
		switch k := r.IntN(10); {
		case k < 4 || l.Writes && k >= 6:
			ck.Append(key, unique)
		case k < 6:
			ck.Put(key, unique)
		default:
			ck.Get(key)
		}
		l.st.mu.Lock()
		l.worst = max(l.worst, l.st.Now()-began)
		l.st.mu.Unlock()
	}
}

// Stop stops the clients and waits for their last operations. All groups must be healthy, or
// become so soon.
func (l *Load) Stop() {
	l.dismiss()
	healthy := l.st.healthy()
	ended := l.st.Eventually(healthy, func() bool { return sim.Ended(l.clients) })
	l.st.require(ended, "every operation is answered",
		"%v after the last fault, clients still wait for an answer: %s", healthy, l.st.moves)
}

// dismiss is Stop without the wait.
func (l *Load) dismiss() {
	l.st.mu.Lock()
	defer l.st.mu.Unlock()
	l.stopped = true
}

// Worst returns the longest that an operation took which ended since the last call.
func (l *Load) Worst() time.Duration {
	l.st.mu.Lock()
	defer l.st.mu.Unlock()
	worst := l.worst
	l.worst = 0
	return worst
}

// swarm injects a random mix of faults into the groups and the controller.
func (st *Store) swarm(span time.Duration) {
	r := st.Rand("swarm")
	for _, g := range st.Groups {
		if r.IntN(2) == 0 {
			st.inject(fault.Swarm(r, g.Servers, span, st.suite.Generators()...))
		}
	}
	if r.IntN(3) == 0 {
		st.inject(fault.Swarm(r, st.Ctrler.Servers, span, st.suite.Generators()...))
	}
	if r.IntN(2) == 0 { // between the groups
		st.inject(fault.Swarm(r, st.names(), span, "random-partitions", "one-way-cuts",
			"flaky-links", "duplicates", "reorder", "swizzle-clog"))
	}
}

func (st *Store) inject(s fault.Schedule) {
	st.Add("faults", int64(len(s)))
	st.Inject(s)
}
