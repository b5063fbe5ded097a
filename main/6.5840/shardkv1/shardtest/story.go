package shardtest

import (
	tester "6.5840/tester1"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest"
)

// storyteller tells who leads, and how the states of a group's shards change.
func storyteller() func(sim.Event) contract.Message {
	leaders := rafttest.SayLeaders()
	latest := map[tester.Tgid]Transition{}
	return func(e sim.Event) contract.Message {
		t, ok := e.State.(Transition)
		if !ok {
			return leaders(e)
		}
		old := latest[t.GID]
		if t.Moves <= old.Moves {
			return contract.Message{}
		}
		latest[t.GID] = t
		var news []contract.Message
		for i, state := range t.States {
			if state != old.States[i] && t.Nums[i] > 1 { // the first one is set up, not moved to
				news = append(news, contract.Say("shard %d is %v (configuration %d)", i,
					contract.Term(state.String()), t.Nums[i]))
			}
		}
		if len(news) == 0 {
			return contract.Message{}
		}
		return contract.Say("group %d: %s", t.GID, contract.Join(", ", news...))
	}
}
