package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

var operatorRequestEnds = checks.Add(sim.Check{
	Name:     "an operator's request ends",
	Kind:     contract.Safety,
	Scripted: true,
})

// Play repeats an operation of a case. It reports whether that is one of the operator's.
func (o *Operator) Play(a *sim.Actor, op sim.Operation) bool {
	c, _ := o.find(op.Node)
	var to int
	var m raft.Members
	switch {
	case op.Op == "settle":
		o.settle(a)
	case c == nil:
		return false
	case op.Op == "transfer" && json.Unmarshal(op.Arg, &to) == nil:
		c.transfer(a, to)
	case op.Op == "change" && json.Unmarshal(op.Arg, &m) == nil && m.Check() == nil:
		if slices.Max(slices.Concat(m.Voters, m.Learners)) < len(c.servers) {
			c.change(a, m)
		}
	default:
		return false
	}
	return true
}

// transfer asks the leader, if there is one, to hand over.
func (c *cluster) transfer(a *sim.Actor, to int) {
	leader := c.refresh()
	if leader < 0 || leader == to {
		return
	}
	rf := c.raft(leader)
	a.Asks("transfer", c.Servers[leader], to)()
	if call(a, func(ctx context.Context) error { return rf.TransferLeadership(ctx, to) }) == nil {
		a.Count(countTransferred)
	}
}

// change asks the leader to change the members.
func (c *cluster) change(a *sim.Actor, to raft.Members) error {
	leader := c.refresh()
	if leader < 0 || c.damaged() {
		return errors.New("there is no leader, or a disk is damaged")
	}
	rf := c.raft(leader)
	a.Asks("change", c.Servers[leader], to)()
	c.changed = true
	c.voters = append(c.voters, to.Voters)
	err := call(a, func(ctx context.Context) error {
		if c.Change != nil {
			return c.Change(ctx, leader, to)
		}
		return rf.Change(ctx, to)
	})
	if err == nil {
		a.Count(countMembersChanged)
		c.voters = [][]int{to.Voters}
	}
	return err
}

// call runs f with a context that ends after a second, and checks that f returns.
func call(a *sim.Actor, f func(context.Context) error) error {
	// The deadline must not coincide with a poll.
	ctx, cancel := context.WithTimeout(context.Background(), time.Second+time.Microsecond)
	defer cancel()
	var err error
	ended := a.Go(fmt.Sprint("request of ", a.Name()), func(*sim.Actor) { err = f(ctx) })
	if !a.Eventually(2*time.Second, ended) {
		a.FailAndExit(operatorRequestEnds,
			"Change or TransferLeadership has not returned a second after its context ended.")
	}
	return err
}
