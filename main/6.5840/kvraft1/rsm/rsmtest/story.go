package rsmtest

import (
	"fmt"

	"6.5840/kvsrv1/rpc"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest"
)

// executed is what a replica reports when it executes a request as number Position.
type executed struct{ Client, Request, Position int }

// loaded is what a replica reports when it restores the state after a number of requests.
type loaded struct{ Requests int }

// report reports what a state machine does, under a name of its own, since the Raft of the same
// machine may report something at the same instant.
func (c *counter) report(state any) {
	c.history.Record(sim.Event{Kind: trace.KindReport, Node: c.process.Name() + " service",
		Text: "state machine", State: state})
}

// storyteller tells who leads, and what the state machines do.
func storyteller() func(sim.Event) contract.Message {
	leaders := rafttest.SayLeaders()
	return func(e sim.Event) contract.Message {
		switch s := e.State.(type) {
		case executed:
			return contract.Say("executes request %d of client/%d as number %d", s.Request,
				s.Client, s.Position)
		case loaded:
			return contract.Say("restores a snapshot (requests in it: %d)", s.Requests)
		}
		return leaders(e)
	}
}

// calls records that the client asks for something. Call returned with the result of
// [client.submit] when it has an answer.
func (c *client) calls(what requestArg) (returned func(n int, ok bool)) {
	c.g.Asks("submit", c.name(), what)()
	id := uint64(c.seq)
	c.g.Record(sim.Event{Kind: trace.KindInvoke, Node: c.name(), N: id, State: "Submit"})
	began := c.g.Now()
	// The figures leave out a request that may end in a refusal, unless it succeeds.
	answered := func() { c.g.TimeOperation(sim.OperationsAnswered, began)() }
	if !what.Once {
		answered = c.g.TimeOperation(sim.OperationsAnswered, began)
	}
	return func(n int, ok bool) {
		answer := string(rpc.ErrWrongLeader)
		if ok {
			answered()
			answer = fmt.Sprintf("OK, number %d", n)
		}
		c.g.Record(sim.Event{Kind: trace.KindReturn, Node: c.name(), N: id, State: answer})
	}
}
