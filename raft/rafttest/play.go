package rafttest

import (
	"encoding/json"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// player returns the function that replays the operations of a recorded run: see [sim.Player].
func (c *Cluster) player() func(*sim.Actor, sim.Operation) {
	history := sim.NewHistory(c.World, registerModel())
	c.DescribeOperations(c.describeOperation)
	var clients atomic.Int64
	return func(a *sim.Actor, o sim.Operation) {
		client := int(clients.Add(1)) - 1 // each operation has a client of its own
		if c.operator == nil || !c.operator.Play(a, o) {
			c.as(a).play(history, client, o)
		}
	}
}

// play replays one operation: "start" (a command), "read" (with ReadIndex), "transfer" (leadership
// to a server), "change" (the members) or "recover" (see Recover).
func (c *Cluster) play(history *sim.History, client int, o sim.Operation) {
	server := slices.Index(c.Servers, o.Node)
	tryOnce := func(op Op, try attempt) {
		if server < 0 {
			return
		}
		returned := history.Invoke(client, op)
		if value, how := try(server, op); how == done {
			returned(value)
		}
	}
	switch o.Op {
	case "start":
		command := commandOf(o.Arg)
		if op, ok := command.(Op); ok {
			tryOnce(op, c.submit)
		} else if server >= 0 {
			c.Start(server, command)
		}
	case "read":
		if op, ok := commandOf(o.Arg).(Op); ok && c.suite.Has(Reads) {
			tryOnce(op, c.readByIndex)
		}
	case "transfer":
		c.playTransfer(server, o.Arg)
	case "change":
		c.playChange(o.Arg)
	case "recover":
		c.playRecover(o.Arg)
	default:
		c.FailCheck(sim.CheckValidCase,
			"unknown operation %q: the operations of a Raft are start, read, transfer, change "+
				"and recover", o.Op)
	}
}

// playTransfer asks a server to hand its leadership to the server whose number is arg. Like the
// other operations, it does nothing if its argument is invalid or the Raft lacks the ability.
func (c *Cluster) playTransfer(server int, arg json.RawMessage) {
	var to int
	if err := json.Unmarshal(arg, &to); err != nil || !c.suite.Has(Transfers) {
		return
	}
	if server >= 0 && to >= 0 && to < c.N {
		c.transfer(server, to)
	}
}

// playChange changes the members to arg, which encodes a [raft.Members].
func (c *Cluster) playChange(arg json.RawMessage) {
	var members raft.Members
	if err := json.Unmarshal(arg, &members); err != nil || !c.suite.Has(Members) {
		return
	}
	c.change(members, 2*time.Second)
}

// playRecover calls Recover with the time limit in arg, such as "5s".
func (c *Cluster) playRecover(arg json.RawMessage) {
	var text string
	if err := json.Unmarshal(arg, &text); err != nil {
		return
	}
	if limit, err := time.ParseDuration(text); err == nil && limit > 0 {
		c.Recover(limit)
	}
}

// commandOf decodes a command: a number, an Op or a string. Anything else becomes a string.
func commandOf(arg json.RawMessage) any {
	var n int
	if json.Unmarshal(arg, &n) == nil {
		return n
	}
	var op Op
	if json.Unmarshal(arg, &op) == nil {
		return op
	}
	var text string
	if json.Unmarshal(arg, &text) == nil {
		return text
	}
	return string(arg)
}
