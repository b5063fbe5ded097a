package shardtest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// Load describes clients that put, append to and get a few keys. Their history must be
// linearizable.
type Load struct {
	Clients int           // 0 means 4
	Gap     time.Duration // the average pause between operations; 0 means 40 ms
	Keys    []string      // nil means one per shard
	Writes  bool          // no gets

	st       *Store
	workload *sim.Workload
	worst    time.Duration // see Worst. Guarded by st.mu
}

// Load starts clients, which run until Stop is called.
func (st *Store) Load(l Load) *Load {
	l.Clients = cmp.Or(l.Clients, 4)
	l.Gap = cmp.Or(l.Gap, 40*time.Millisecond)
	if l.Keys == nil {
		l.Keys = oneOfEach()
	}
	l.st, l.workload = st, sim.NewWorkload(st.World)
	l.workload.Start(l.Clients, l.newClient)
	return &l
}

func (l *Load) newClient(int) sim.Client {
	st, ck := l.st, l.st.Clerk()
	name := fmt.Sprint("load ", ck.client)
	r := st.Rand(name)
	requests := 0
	return sim.Client{Name: name, Pause: sim.RandomPause(r, l.Gap), Request: func(*sim.Actor) {
		key := l.Keys[r.IntN(len(l.Keys))]
		began := st.Now()
		unique := fmt.Sprintf("%d.%d ", ck.client, requests)
		requests++
		switch k := r.IntN(10); {
		case k < 4 || (l.Writes && k >= 6):
			ck.Append(key, unique)
		case k < 6:
			ck.Put(key, unique)
		default:
			ck.Get(key)
		}
		st.mu.Lock()
		defer st.mu.Unlock()
		l.worst = max(l.worst, st.Now()-began)
	}}
}

// Stop stops the clients and waits for their last operations. All groups must be healthy, or
// become so soon.
func (l *Load) Stop() {
	l.workload.Stop()
	l.st.await(l.workload)
}

// startLoad starts the load under added faults: clients, and an operator who moves shards.
func (st *Store) startLoad() (finish func()) {
	l := st.Load(Load{Keys: strings.Split("KLMNOPQRST", ""), // of each shard; no scenario has them
		Clients: 3, Gap: 100 * time.Millisecond})
	l.workload.Go("second operator", func(a *sim.Actor) {
		for st.changing.Load() > 0 { // the scenario's last request
			a.Sleep(100 * time.Millisecond)
		}
		in := map[int]bool{}
		for gid := range st.Config().Groups {
			in[gid-gidOf(0)] = true
		}
		if len(in) == 0 {
			st.Join(0)
			in[0] = true
		}
		// If servers have replaced others, only the scenario knows with which a group must join.
		for st.setup.Spares == 0 && !l.workload.Stopped() {
			st.shuffle(in)
			a.Sleep(st.ms(1000, 3000))
		}
	})
	return func() {
		st.forgetWaits()
		l.Stop()
		ck := st.Clerk()
		for _, key := range st.sequences.Keys() {
			ck.Get(key)
		}
	}
}

// await waits until clients have ended. All groups must be healthy, or become so soon.
func (st *Store) await(clients *sim.Workload) {
	for wait := labtest.BeginWait(st.World); !st.Eventually(st.healthy(), clients.Ended); {
		wait.Fail(everyOperationIsAnswered,
			"%s", contract.Join(" ", contract.Say(
				"No fault has begun for at least %v, and clients still wait for an answer.",
				wait.Lasted().Truncate(time.Millisecond)), st.moves.reports()))
	}
}

// Worst returns the duration of the slowest operation that has ended since the last call of Worst.
func (l *Load) Worst() time.Duration {
	l.st.mu.Lock()
	defer l.st.mu.Unlock()
	worst := l.worst
	l.worst = 0
	return worst
}

func (st *Store) inject(s fault.Schedule) {
	st.Add(countFaults, int64(len(s)))
	st.Inject(s)
}
