package shardtest

import (
	"fmt"
	"strings"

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
	var news []contract.Message
	if now.Num != was.Num {
		news = append(news, contract.Say("group %d adopts configuration %d", now.GID, now.Num))
	} else {
		news = append(news, contract.Say("group %d", now.GID))
	}
	shards := map[shardkv.State][]string{}
	for i, state := range now.States {
		if state != was.States[i] {
			shards[state] = append(shards[state], fmt.Sprint(i))
		}
	}
	for state := shardkv.Absent; state <= shardkv.Kept; state++ {
		if len(shards[state]) > 0 {
			news = append(news, contract.Say("%v %s", contract.Term(state.String()),
				strings.Join(shards[state], " ")))
		}
	}
	return contract.Join(", ", news...)
}
