// Package shardrpc has the messages by which a controller moves a shard from one group to another.
// Each names the configuration that moves it, and the group that it is meant for: GID, unless that
// is 0.
package shardrpc

import (
	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
)

// ErrWrongAddress is the answer of a server that is not in the group GID.
const ErrWrongAddress = "ErrWrongAddress"

// FreezeShardArgs ask the old group for a shard, which it serves no more.
type FreezeShardArgs struct {
	Shard shardcfg.Tshid
	Num   shardcfg.Tnum
	GID   tester.Tgid
	// Moved says that an earlier configuration has moved shards. So the first group has given some
	// away, and any other owner has received some. The course has no such field.
	Moved bool
}

// A FreezeShardReply answers [FreezeShardArgs]. State is the content of the shard. It is empty if
// the group has deleted the shard in the same configuration: then the new group has it.
type FreezeShardReply struct {
	State []byte
	Num   shardcfg.Tnum
	Err   rpc.Err
}

// InstallShardArgs give a shard to the new group.
type InstallShardArgs struct {
	Shard shardcfg.Tshid
	State []byte
	Num   shardcfg.Tnum
	GID   tester.Tgid
}

// An InstallShardReply answers [InstallShardArgs].
type InstallShardReply struct {
	Err rpc.Err
}

// DeleteShardArgs let the old group delete a shard, which the new group has.
type DeleteShardArgs struct {
	Shard shardcfg.Tshid
	Num   shardcfg.Tnum
	GID   tester.Tgid
}

// A DeleteShardReply answers [DeleteShardArgs].
type DeleteShardReply struct {
	Err rpc.Err
}
