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
		var to int
		if json.Unmarshal(o.Arg, &to) == nil && server >= 0 && to >= 0 && to < c.N &&
			c.suite.Has(Transfers) {
			c.transfer(server, to)
		}
	case "change":
		var m raft.Members
		if json.Unmarshal(o.Arg, &m) == nil && c.suite.Has(Members) {
			c.change(m, 2*time.Second)
		}
	case "recover":
		var within string
		json.Unmarshal(o.Arg, &within)
		if d, err := time.ParseDuration(within); err == nil && d > 0 {
			c.Recover(d)
		}
	default:
		c.Fail(sim.CheckValidCase,
			"unknown operation %q: the operations of a Raft are start, read, transfer, "+
				"change and recover",
			o.Op)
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
