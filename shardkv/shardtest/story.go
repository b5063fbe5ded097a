package shardtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest"
	"6.824/shardkv"
)

// storyteller tells who leads, which configuration a group adopts, and how the states of its
// shards change. The first server to report a change speaks for its group.
func storyteller() func(sim.Event) contract.Message {
	leaders := rafttest.SayLeaders()
	latest := map[int]shardkv.Transition{}
	return func(e sim.Event) contract.Message {
		now, ok := e.State.(shardkv.Transition)
		if !ok {
			return leaders(e)
		}
		was := latest[now.GID]
		if now.Moves <= was.Moves {
			return contract.Message{}
		}
		latest[now.GID] = now
		return describeTransition(was, now)
	}
}

// describeTransition describes what has changed.
func describeTransition(was, now shardkv.Transition) contract.Message {
	news := describeChanges(was, now)
	if now.Num != was.Num {
		return contract.Join(", ",
			contract.Say("group %d adopts configuration %d", now.GID, now.Num), news)
	}
	if news.IsZero() {
		return contract.Say("group %d applies a step of a hand-over", now.GID)
	}
	return contract.Say("group %d now %s", now.GID, news)
}
