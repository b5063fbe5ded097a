package ctrltest

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var everyRequestIsAnswered = checks.Add(sim.Check{
	Name: "every request is answered",
	Kind: contract.Liveness,
})

// linearizable is the swarm of this suite.
func linearizable(c *Controller) {
	c.AtLeast(sim.CountOperations, 30)
	c.AtLeastInTen(trace.KindCrash, 3)
	c.AtLeastInTen(countFaults, 10)
	const clients = 2
	l := c.load(clients, 10)
	schedule := fault.VariedSwarm(c.Rand("swarm"), c.Servers, rsmtest.MixSpan, 3,
		c.suite.Generators()...)
	c.Add(countFaults, int64(len(schedule)))
	c.Inject(schedule)
	number := clients // of the client that finishes the load
	mix := rsmtest.Mix{World: c.World, Groups: []*rsmtest.Replicas{c.Replicas}, Keys: 2,
		Await: c.await, Election: time.Second,
		NewUser: func() rsmtest.User {
			number++
			return c.newUser(number, 0)
		}}
	mix.Run()
	c.Heal()
	c.Start()
	mix.Verify()
	// Only a sample: each query makes the log longer, and all later ones slower.
	ck, last := l.count(0)
	for first, i := c.rand.IntN(last.Num+1), 0; i < 15 && first+i <= last.Num; i++ {
		c.numbered(ck, first+i)
	}
}

// newUser returns a client of a mix. A controller has no keys: a write is any change, and a read
// asks for the latest configuration, or by number for one that is about as new. For most, see
// [script].
func (c *Controller) newUser(number, most int) rsmtest.User {
	name := clientName(number)
	s := &script{c: c, ck: c.Clerk(number), stream: name, from: 1 + number<<20, most: most}
	return rsmtest.User{Name: name,
		Read: func(int) {
			if r := c.Rand(name); r.IntN(2) == 0 {
				s.ck.Query(-1)
			} else {
				s.ck.Query(max(0, c.progress.known()+1-r.IntN(4)))
			}
		},
		Write: func(int) {
			s.step()
			c.Count(countChanges)
		}}
}

// await waits until clients have ended. A majority is up and connected.
func (c *Controller) await(clients *sim.Workload) {
	const patience = 30 * time.Second
	c.Ensure(c.Eventually(patience, clients.Ended), everyRequestIsAnswered,
		"%v after the last fault, these clients still wait: %v", patience, clients.Running())
}

// lastClient is above the numbers of all clients of a scenario.
const lastClient = 2000

// loadGroups limits the groups of each client of the load. Each configuration lists all groups, so
// without a limit the cost of a load would grow with the square of its length. Two clients still
// have sometimes more groups than there are shards, and sometimes fewer.
const loadGroups = 8

// startLoad starts the load under added faults.
func (c *Controller) startLoad() (finish func()) {
	clients := sim.NewWorkload(c.World)
	clients.Start(2, func(number int) sim.Client {
		user := c.newUser(lastClient+1+number, loadGroups)
		return sim.Client{Name: user.Name,
			Pause: sim.RandomPause(c.Rand(user.Name), 400*time.Millisecond),
			Request: func(*sim.Actor) {
				user.Write(0)
				user.Read(0)
			}}
	})
	return func() {
		clients.Stop()
		c.await(clients)
	}
}

// readBack makes a change, and reads the configurations. The clerk checks each against all that
// other clients have seen or were promised.
func (c *Controller) readBack() {
	c.newUser(lastClient+3, 0).Write(0)
	ck := c.Clerk(lastClient)
	for num := range ck.Query(-1).Num {
		c.numbered(ck, num)
	}
}
