package shardtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/shardctrler/ctrltest"
	"6.824/shardkv"
)

// describe describes the state of a group, as in "group 101 in configuration 2 serves shard 5,
// waits to receive shards 6-9".
func describe(t shardkv.Transition) contract.Message {
	shards := describeChanges(shardkv.Transition{}, t)
	if shards.IsZero() {
		shards = contract.Say("has no shards")
	}
	return contract.Say("group %d in configuration %d %s", t.GID, t.Num, shards)
}

// describeChanges describes the shards whose state has changed. It is empty if there are none.
func describeChanges(was, now shardkv.Transition) contract.Message {
	changed := map[shardkv.State][]int{}
	for shard, state := range now.States {
		if state != was.States[shard] {
			changed[state] = append(changed[state], shard)
		}
	}
	var clauses []contract.Message
	add := func(state shardkv.State, format string) {
		if len(changed[state]) > 0 {
			shards := ctrltest.DescribeShards(changed[state])
			clauses = append(clauses, contract.Say(format, shards))
		}
	}
	add(shardkv.Serving, "serves %s")
	add(shardkv.Awaiting, "waits to receive %s")
	add(shardkv.Leaving, "hands over %s")
	add(shardkv.Kept, "keeps the unassigned %s")
	add(shardkv.Absent, "deletes %s")
	return contract.Join(", ", clauses...)
}
