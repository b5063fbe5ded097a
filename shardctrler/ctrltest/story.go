package ctrltest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest"
)

// storyteller tells who leads, and which configurations clients get.
func storyteller() func(sim.Event) contract.Message {
	leaders := rafttest.SayLeaders()
	return func(e sim.Event) contract.Message {
		if c, ok := e.State.(Config); ok {
			return contract.Say("gets %s", brief(c))
		}
		return leaders(e)
	}
}

// logConfig shows a client's answer to those who look at the run.
func (r *recorded) logConfig(c Config) {
	if r.c.Traced() {
		r.c.Record(sim.Event{Kind: trace.Shown, Node: r.name, Text: "configuration", State: c})
	}
}
