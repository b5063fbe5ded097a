package ctrltest

import (
	"fmt"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var configurationsAreNumbered = checks.Add(sim.Check{
	Name: "configurations are numbered",
	Kind: contract.Safety,
})

// A load is a set of clients that make random requests, each about groups of its own.
type load struct {
	c        *Controller
	workload *sim.Workload
	changes  []int // by client: how many joins, leaves and moves it has made
}

// load starts clients that make a fixed number of requests each.
func (c *Controller) load(clients, requests int) *load {
	l := &load{c, sim.NewWorkload(c.World), make([]int, clients)}
	l.workload.Start(clients, func(number int) sim.Client {
		name := fmt.Sprint("client ", number)
		r := c.Rand(name)
		s := &script{c: c, ck: c.Clerk(number), stream: name, from: 1 + number<<20}
		return sim.Client{
			Name: name, Requests: requests, Pause: sim.RandomPause(r, 100*time.Millisecond),
			Request: func(*sim.Actor) {
				if r.IntN(3) == 0 {
					s.ck.Query(-1)
				} else {
					s.step()
					l.changes[number]++
				}
			},
		}
	})
	return l
}

// finish is count, and then checks that each configuration is valid, and follows from the previous
// one.
func (l *load) finish(late time.Duration) {
	ck, last := l.count(late)
	var history []Config
	for num := range last.Num + 1 {
		history = append(history, l.c.numbered(ck, num))
	}
	l.c.same(ck, history)
}

// count waits until the clients have ended, and then for the time late, in which delayed messages
// arrive. It checks that each change has made one configuration, and returns a new client and the
// latest configuration.
func (l *load) count(late time.Duration) (Clerk[Config], Config) {
	c := l.c
	c.Wait()
	c.history.Close()
	c.Sleep(late)
	ck := c.Clerk(len(l.changes))
	sum := int(c.Counter(countChanges)) // of other clients
	for i, n := range l.changes {
		sum += n
		c.Logf("client %d has made %d changes", i, n)
	}
	last := ck.Query(-1)
	c.madeAll(sum, last)
	return ck, last
}

// numbered returns a configuration that exists.
func (c *Controller) numbered(ck Clerk[Config], num int) Config {
	config := ck.Query(num)
	c.Ensure(config.Num == num, configurationsAreNumbered, "Query(%d) returns %v.", num,
		brief(config))
	return config
}

// madeAll checks the latest configuration after a number of changes.
func (c *Controller) madeAll(changes int, latest Config) {
	c.Ensure(latest.Num == changes, oneConfigPerRequest,
		"clients have made %d joins, leaves and moves, but the latest configuration has number %d",
		changes, latest.Num)
}

// madeOne checks the latest configurations before and after one change.
func (c *Controller) madeOne(before, after Config) {
	c.Ensure(after.Num == before.Num+1, oneConfigPerRequest,
		"one request has taken the number of the latest configuration from %d to %d", before.Num,
		after.Num)
}

func retriesOnce(c *Controller) {
	c.AtLeast(sim.CountOperations, 50)
	c.AtLeast(trace.KindReplyDropped, 20)
	const long = 4 * time.Second
	l := c.load(4, 20)
	c.Unreliable(true)
	c.Inject(
		fault.Schedule{{Kind: fault.KindLink, For: long, From: c.Servers, To: []string{"client*"},
			Link: &labrpc.Conditions{DropReply: 0.35}}})
	c.Sleep(long)
	l.finish(0)
}

// duplicates has most requests arrive twice. The second copy arrives while the first one is in the
// log and not committed yet, or after the client has made other requests.
func duplicates(c *Controller) {
	c.AtLeast(sim.CountOperations, 30)
	c.AtLeast(trace.KindDuplicated, 30)
	const late = time.Second
	c.Inject(rsmtest.Late(c.Servers, labrpc.Uniform(50*time.Millisecond, late), 0.3, 0.8))
	c.load(3, 15).finish(late)
}

func leaderCrash(c *Controller) {
	c.AtLeast(sim.CountOperations, 40)
	c.AtLeast(trace.KindCrash, 5)
	l := c.load(3, 20)
	for range 5 {
		c.Sleep(time.Duration(300+c.rand.IntN(500)) * time.Millisecond)
		i := c.rand.IntN(servers)
		if leader, _, ok := c.LeaderNow(); ok {
			i = leader
		}
		c.Crash(i)
		c.Sleep(time.Duration(c.rand.IntN(1500)) * time.Millisecond)
		c.Start(i)
	}
	l.finish(0)
}
