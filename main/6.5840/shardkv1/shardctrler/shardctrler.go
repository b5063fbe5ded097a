// Package shardctrler has the controller of a sharded key/value store. It decides nothing: it is
// told which configuration comes next, and moves the shards.
//
// Any number of controllers may run at a time, and each may die or lose its connection at any
// moment. They agree through a [record] in a store with versions, and each step of a change may be
// repeated, even long after it. So no controller needs to know about the others.
package shardctrler

import (
	"log/slog"
	"time"

	kvsrv "6.5840/kvsrv1"
	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	"6.5840/shardkv1/shardcfg"
	"6.5840/shardkv1/shardgrp"
	tester "6.5840/tester1"
)

// key is where the record is.
const key = "configuration"

// pause is the time between two attempts to reach a group.
const pause = 50 * time.Millisecond

// A ShardCtrler is a controller. It is safe for concurrent use.
type ShardCtrler struct {
	clnt  *tester.Clnt
	store kvtest.IKVClerk
}

// MakeShardCtrler returns a controller. Group [tester.GRP0] keeps the record.
func MakeShardCtrler(clnt *tester.Clnt) *ShardCtrler {
	return &ShardCtrler{clnt, kvsrv.MakeClerk(clnt, tester.ServerName(tester.GRP0, 0))}
}

// InitConfig stores the first configuration, unless there is one. It assigns all shards to group
// [shardcfg.Gid1].
func (sck *ShardCtrler) InitConfig(cfg *shardcfg.ShardConfig) {
	sck.store.Put(key, record{Current: cfg}.String(), 0)
}

// InitController completes the change that another controller has begun, if there is one.
func (sck *ShardCtrler) InitController() {
	if r, version := sck.read(); r.Next != nil {
		sck.complete(r, version)
	}
}

// ChangeConfigTo puts a configuration into force. Its number must be one more than that of the
// configuration from which it was made. If that one is no longer in force, because another
// controller was faster, ChangeConfigTo changes nothing.
//
// When it returns, configuration new.Num or a later one is in force, whichever controller
// made it.
//
// A change can't end while it has a wrong address: see [ShardCtrler.Correct].
func (sck *ShardCtrler) ChangeConfigTo(new *shardcfg.ShardConfig) {
	if err := check(new); err != nil {
		slog.Error("shardctrler: refused a configuration", "num", new.Num, "err", err)
		return
	}
	for {
		switch r, version := sck.read(); {
		case r.Current.Num >= new.Num:
			return
		case r.Next != nil: // ours or another controller's
			sck.complete(r, version)
		case r.Current.Num+1 < new.Num:
			slog.Error("shardctrler: refused a configuration that does not follow the current one",
				"num", new.Num, "current", r.Current.Num)
			return
		default:
			// Whether this works, or perhaps works, the record will tell.
			r.Next = new
			sck.store.Put(key, r.String(), version)
		}
	}
}

// Query returns the configuration in force.
func (sck *ShardCtrler) Query() *shardcfg.ShardConfig {
	r, _ := sck.read()
	return r.Current
}

// Owners returns the servers of the group that has a shard. While a configuration moves the shard,
// they are followed by those of the group that gets it, or has it already.
func (sck *ShardCtrler) Owners(shard shardcfg.Tshid) (groups [][]string) {
	r, _ := sck.read()
	for _, c := range []*shardcfg.ShardConfig{r.Current, r.Next} {
		if c == nil {
			continue
		}
		if _, servers, ok := c.GidServers(shard); ok {
			groups = append(groups, servers)
		}
	}
	return groups
}

// read returns the record and its version.
func (sck *ShardCtrler) read() (record, rpc.Tversion) {
	s, version, err := sck.store.Get(key)
	if err != rpc.OK {
		return record{Current: shardcfg.MakeShardConfig()}, 0
	}
	return parse(s), version
}

// Correct is ChangeConfigTo for a change in progress that has a wrong address. new is the same
// configuration with the right addresses. They must be those of the same groups: shards that have
// moved already stay where they are.
func (sck *ShardCtrler) Correct(new *shardcfg.ShardConfig) {
	for r, version := sck.read(); check(new) == nil && r.corrects(new); r, version = sck.read() {
		r.Next = new
		sck.store.Put(key, r.String(), version)
	}
	sck.ChangeConfigTo(new)
}

// complete puts r.Next into force. When it returns, that was done, perhaps by another controller,
// or another one has corrected it.
func (sck *ShardCtrler) complete(r record, version rpc.Tversion) {
	for _, m := range r.moves() {
		if !sck.move(m, version) {
			return
		}
	}
	sck.store.Put(key, r.completed().String(), version)
}

// move moves a shard. The old group deletes it when the new one has it. It returns false if the
// record no longer has the given version: then another controller has completed the change.
func (sck *ShardCtrler) move(m move, version rpc.Tversion) bool {
	from := shardgrp.ClerkOf(sck.clnt, m.from.gid, m.from.servers)
	from.Moved = m.moved
	to := shardgrp.ClerkOf(sck.clnt, m.to.gid, m.to.servers)
	var state []byte
	return sck.insist(version, func() (err rpc.Err) {
		state, err = from.FreezeShard(m.shard, m.num)
		return err
	}) && (len(state) == 0 || sck.insist(version, func() rpc.Err {
		return to.InstallShard(m.shard, state, m.num)
	})) && sck.insist(version, func() rpc.Err {
		return from.DeleteShard(m.shard, m.num)
	})
}

// insist repeats a step until the group has taken it. It returns false if the record no longer has
// the given version. Then the group may refuse the step, or may have been shut down.
func (sck *ShardCtrler) insist(version rpc.Tversion, step func() rpc.Err) bool {
	for refused := false; ; time.Sleep(pause) {
		err := step()
		if err == rpc.OK {
			return true
		}
		if _, now := sck.read(); now != version {
			return false
		}
		if err != rpc.ErrWrongLeader && !refused {
			refused = true // the record is wrong: does the first group have another number?
			slog.Error("shardctrler: a group refuses a shard that moves", "err", err)
		}
	}
}
