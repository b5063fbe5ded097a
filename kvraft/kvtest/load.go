package kvtest

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var livenessAfterFaults = checks.Add(sim.Check{
	Name:  "liveness after the faults",
	Kind:  contract.Liveness,
	Paper: "Ongaro's dissertation, §10",
})

// Load describes clients that put, append and get while the scenario does other things. Their
// history must be linearizable.
type Load struct {
	Clients int           // number of clients; 0 means 3
	Gap     time.Duration // average time between two operations of a client; 0 means 30 ms
	Keys    int           // number of keys that they share; 0 means 3
	Reads   float64       // share of gets; 0 means a half
	// Rich is the share of clients with the richer API, if there is one. They may give up; then
	// new clients replace them.
	Rich     float64
	Patience time.Duration // time after which such a client gives up; 0 means 2 s
	Crash    float64       // share of their operations during which they crash

	c        *Cluster
	workload *sim.Workload
	clerks   []*clerk // by client: its present clerk. Guarded by c.mu
}

// Load starts clients, which run until Stop.
func (c *Cluster) Load(l Load) *Load {
	l.Clients = cmp.Or(l.Clients, 3)
	l.Keys = cmp.Or(l.Keys, 3)
	l.Reads = cmp.Or(l.Reads, 0.5)
	l.Gap = cmp.Or(l.Gap, 30*time.Millisecond)
	l.Patience = cmp.Or(l.Patience, 2*time.Second)
	if c.im.Client == nil {
		l.Rich = 0
	}
	l.c = c
	l.workload = sim.NewWorkload(c.World)
	l.clerks = nil
	l.workload.Start(l.Clients, l.newClient)
	return &l
}

// Stop makes the clients stop after their present operations, which may be answered only when all
// faults have ended.
func (l *Load) Stop() { l.workload.Stop() }

// startLoad starts the load under added faults.
func (c *Cluster) startLoad() (finish func()) {
	l := c.Load(Load{Gap: 100 * time.Millisecond})
	return func() {
		l.Stop()
		c.replaceFailed()
		c.await(l.workload)
		k := c.Clerk()
		k.expect("all faults have ended", func() {
			for _, key := range c.sequences.Keys() {
				k.Get(key)
			}
		})
	}
}

// newClient creates a client of the load. Those with the richer API come first.
func (l *Load) newClient(number int) sim.Client {
	r := l.c.Rand(fmt.Sprint("load ", number))
	var k *clerk
	var request func(*sim.Actor)
	if float64(number) < l.Rich*float64(l.Clients) {
		versions := map[string]int64{}
		k, request = l.c.Rich(), func(*sim.Actor) { l.richRequest(number, r, versions) }
	} else {
		k, request = l.c.Clerk(), func(*sim.Actor) { l.request(k, r) }
	}
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	l.clerks = append(l.clerks, k)
	return sim.Client{Name: k.name, Pause: sim.RandomPause(r, l.Gap), Request: request}
}

// clerk returns the present clerk of a client.
func (l *Load) clerk(number int) *clerk {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	return l.clerks[number]
}

func (l *Load) key(r *rand.Rand) string { return fmt.Sprintf("key%d", r.IntN(l.Keys)) }

// request executes a random operation of the course's API.
func (l *Load) request(k *clerk, r *rand.Rand) {
	switch key := l.key(r); {
	case r.Float64() < l.Reads:
		k.Get(key)
	case r.IntN(4) == 0: // so that values don't grow forever
		k.Put(key, k.value())
	default:
		k.Append(key, k.value())
	}
}

// richRequest executes a random operation of the richer API. versions has the latest version of
// each key that the client knows. A client that gives up or crashes gets a new clerk.
func (l *Load) richRequest(number int, r *rand.Rand, versions map[string]int64) {
	k := l.clerk(number)
	op := Op{Kind: "get", Key: l.key(r)}
	if r.Float64() >= l.Reads {
		op.Kind = []string{"put", "append", "append", "putif", "putif", "delete"}[r.IntN(6)]
	}
	switch op.Kind {
	case "put", "append":
		op.Value = k.value()
	case "putif":
		op.Value = k.value()
		op.Version = versions[op.Key]
	case "delete":
		op.Version = []int64{-1, versions[op.Key]}[r.IntN(2)]
	}
	patience := l.Patience
	crash := r.Float64() < l.Crash
	if crash {
		patience = time.Duration(r.Int64N(int64(20 * time.Millisecond)))
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	a, answered := k.do(ctx, op)
	cancel()
	switch {
	case !answered:
		if crash {
			l.c.Count(countClientsCrashed)
		}
		l.replaceClerk(number)
	case a.Refused != "":
		delete(versions, op.Key)
	default:
		versions[op.Key] = a.Version
	}
}

// replaceClerk disconnects the clerk of a client with the richer API, and gives it a new one.
func (l *Load) replaceClerk(number int) {
	old := l.clerk(number)
	old.hangup()
	k := l.c.richClerk(old.id + generation)
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	l.clerks[number] = k
}

// await waits until the clients of a workload have ended. A majority must be up and connected, so
// it is a violation if that takes long.
func (c *Cluster) await(workload *sim.Workload) {
	for wait := labtest.BeginWait(c.World); !c.Eventually(c.patience(), workload.Ended); {
		wait.Fail(livenessAfterFaults,
			"A majority has been up and connected for %v, and clients still wait for answers: "+
				"%v.", wait.Lasted().Truncate(time.Millisecond), c.waiting())
	}
}

// waiting describes the operations that have no answer yet.
func (c *Cluster) waiting() contract.Message {
	var list []contract.Message
	c.mu.Lock()
	defer c.mu.Unlock()
	byID := func(a, b *clerk) int { return cmp.Compare(a.id, b.id) }
	for _, k := range slices.SortedFunc(slices.Values(c.clerks), byID) {
		if k.doing != nil {
			list = append(list, contract.Say("%s has waited since %v for %s", k.name,
				k.began.Truncate(time.Millisecond), k.doing.DescribeCall()))
		}
	}
	return contract.Say("[%s]", contract.Join("; ", list...))
}
