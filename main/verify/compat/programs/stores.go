package main

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// This file has the programs that use kvraft, shardctrler and shardkv.

// A replica is a server of a replicated service.
type replica interface{ Raft() *raft.Raft }

// startService starts a cluster of replicas and elects its leader.
func startService(w *world, cluster string,
	start func(name string, peers []*labrpc.ClientEnd, me int) replica) error {
	var peers []*raft.Raft
	for me, name := range serverNames(cluster) {
		server := start(name, w.dial(name, cluster), me)
		w.serve(name, server, server.Raft())
		peers = append(peers, server.Raft())
	}
	return w.electLeader(peers)
}

// seed makes a replica draw the same random numbers in every run.
func seed(c *rsm.Config) {
	c.Rand = seeded(c.Me)
	c.Raft.Rand = seeded(c.Me)
}

func startKVRaft(w *world, maxraftstate int) error {
	return startService(w, "kv", func(_ string, peers []*labrpc.ClientEnd, me int) replica {
		return kvraft.StartKVServer(peers, me, raft.MakePersister(), maxraftstate, seed)
	})
}

// A store is a clerk of kvraft or shardkv.
type store interface {
	Put(key, value string)
	Get(key string) string
}

// putAll puts the load's value under a key in every round.
func putAll(w *world, ck store, key string) {
	for range w.rounds {
		ck.Put(key, w.value)
	}
}

// checkValue returns an error unless a key has the load's value.
func checkValue(w *world, ck store, key string) error {
	if got := ck.Get(key); got != w.value {
		return fmt.Errorf("key %s: got another value, of %d bytes", key, len(got))
	}
	return nil
}

// kvraftClerks returns a program whose clerks each write a key and read it back.
func kvraftClerks(maxraftstate int) func(*world) error {
	return func(w *world) error {
		if err := startKVRaft(w, maxraftstate); err != nil {
			return err
		}
		return w.eachClient(func(name string) error {
			ck := kvraft.MakeClerk(w.dial(name, "kv"))
			putAll(w, ck, name)
			return checkValue(w, ck, name)
		})
	}
}

// kvraftWithDeadlines gives each put a second. A small first put finds the leader.
func kvraftWithDeadlines(w *world) error {
	if err := startKVRaft(w, miB); err != nil {
		return err
	}
	return w.eachClient(func(name string) error {
		client := kvraft.NewClient(w.dial(name, "kv"))
		put := func(value string) error {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_, err := client.Put(ctx, "key", value)
			return err
		}
		if err := put("first"); err != nil {
			return err
		}
		return w.eachRound(func() error { return put(w.value) })
	})
}

func startCtrler(w *world) error {
	return startService(w, "ctrler", func(_ string, peers []*labrpc.ClientEnd, me int) replica {
		return shardctrler.StartServer(peers, me, raft.MakePersister(), seed)
	})
}

// reconfigure has clerks that each add a group, give it a shard and remove it, in every round.
func reconfigure(w *world) error {
	if err := startCtrler(w); err != nil {
		return err
	}
	var lastGID atomic.Int32
	return w.eachClient(func(name string) error {
		ck := shardctrler.MakeClerk(w.dial(name, "ctrler"))
		return w.eachRound(func() error {
			gid := int(lastGID.Add(1))
			ck.Join(map[int][]string{gid: {fmt.Sprint(w.value, gid)}})
			ck.Move(gid%shardctrler.NShards, gid)
			if ck.Query(-1).Groups[gid] == nil {
				return fmt.Errorf("group %d has not joined", gid)
			}
			ck.Leave([]int{gid})
			return nil
		})
	})
}

// dialer returns the makeEnd of a server or a clerk of shardkv.
func dialer(w *world, from string) func(to string) *labrpc.ClientEnd {
	return func(to string) *labrpc.ClientEnd { return w.net.Dial(from, to) }
}

func groupName(gid int) string { return fmt.Sprint("group", gid) }

func startGroup(w *world, gid int) error {
	start := func(name string, peers []*labrpc.ClientEnd, me int) replica {
		return shardkv.StartServer(peers, me, raft.MakePersister(), miB, gid,
			w.dial(name, "ctrler"), dialer(w, name), func(c *shardkv.Config) { seed(&c.Config) })
	}
	return startService(w, groupName(gid), start)
}

// moveShards writes keys to one group, moves all shards to another, and reads the keys there.
func moveShards(w *world) error {
	const from, to = 100, 101
	if err := errors.Join(startCtrler(w), startGroup(w, from), startGroup(w, to)); err != nil {
		return err
	}
	newClerk := func(name string) store {
		return shardkv.MakeClerk(w.dial(name, "ctrler"), dialer(w, name))
	}
	// The first byte of a key selects its shard.
	keyOf := func(name string) string { return name[len(name)-1:] + name }

	admin := shardctrler.MakeClerk(w.dial("admin", "ctrler"))
	admin.Join(map[int][]string{from: serverNames(groupName(from))})
	err := w.eachClient(func(name string) error {
		putAll(w, newClerk(name), keyOf(name))
		return nil
	})
	if err != nil {
		return err
	}
	admin.Join(map[int][]string{to: serverNames(groupName(to))})
	admin.Leave([]int{from})
	return w.eachClient(func(name string) error {
		return checkValue(w, newClerk(name), keyOf(name))
	})
}
