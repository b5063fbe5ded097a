package rsmtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
)

// stalledJournal runs [Stalls] on package rsm itself.
func stalledJournal(w *sim.World, maxRaftState int) {
	const clients = 4
	w.AtLeastInTen(sim.CountOperations, 200)
	g := newGroup(w, func(c *rsm.Config) { c.MaxRaftState = maxRaftState })
	verifier := &client{g: g}
	Stalls{
		Groups: []*Replicas{g.Replicas}, Clients: clients, Verify: verifier.writeAndRead,
		Client: func(int, *rand.Rand) func(*sim.Actor) { return (&client{g: g}).writeAndRead },
	}.Run(w)
	lines := g.replica(g.elected()).journal.read()
	if written := g.Counter(sim.CountOperations); int64(len(lines)) != written {
		g.FailAndExit(replicasApplySameOperations,
			"Clients wrote %d lines, and the leader has %q.", written, lines)
	}
	g.agree(lines...)
}

// writeAndRead adds a line, and checks that a read finds it where the result said. Its calls have
// no deadline, which would hide a lost wakeup.
func (c *client) writeAndRead(a *sim.Actor) {
	ctx := context.Background()
	if c.session == 0 {
		c.anywhere(a, func(r *replica) (err error) {
			c.session, err = r.Open(ctx, 0)
			return err
		})
	}
	c.seq++
	line := fmt.Sprint(c.session, ".", c.seq)
	n := 0
	c.anywhere(a, func(r *replica) (err error) {
		n, err = r.Submit(ctx, rsm.Request{Session: c.session, Seq: c.seq}, op{Line: line})
		return err
	})
	c.g.Count(sim.CountOperations)
	var lines []string
	c.anywhere(a, func(r *replica) error {
		return r.Read(ctx, func() { lines = r.journal.read() })
	})
	if n < 1 || n > len(lines) || lines[n-1] != line {
		c.g.FailAndExit(readSeesEarlierWrites,
			"%q became line %d, and a read sees %q.", line, n, lines)
	}
}

// anywhere calls ask for one server after the other until it succeeds.
func (c *client) anywhere(a *sim.Actor, ask func(*replica) error) {
	for ; ; a.Sleep(20 * time.Millisecond) {
		for _, i := range c.g.All() {
			r := c.g.replica(i)
			r.process.Enter()
			err := ask(r)
			a.Yield() // clients that are answered at once go on in order
			if err == nil {
				return
			}
		}
	}
}
