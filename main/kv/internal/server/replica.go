package server

import (
	"context"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/main/internal/kvproto"
	"6.824/raft"
	"6.824/raft/replicated/host"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// replica is what the servers of kvraft, shardctrler and shardkv have in common.
type replica interface {
	Raft() *raft.Raft
	Kill()
}

// startReplica starts the server of the lab that the name stands for. It returns that, and the
// service for the requests of the etcd API.
func (s *Server) startReplica(founders int, tuning Tuning) (replica, store.Service) {
	dial, persister := s.book.Dial(s.name.Group), raft.NewPersister(s.disk)
	peers := make([]*labrpc.ClientEnd, founders)
	for id := range peers {
		peers[id] = dial(id)
	}
	configure := func(c *rsm.Config) {
		c.Raft = raft.Config{Cluster: s.settings.String(), Join: founders == 0, Dial: dial,
			ElectionTimeout: tuning.ElectionTimeout, Heartbeat: tuning.Heartbeat,
			ForwardReads: s.name.Group == kvproto.Unsharded}
		host.Configure(c, s.logger)
	}
	shards := func() store.Service { return s.book.Shards(s.settings, s.storeID()) }
	switch s.name.Group {
	case kvproto.Unsharded:
		kv := kvraft.StartKVServer(peers, s.name.ID, persister, tuning.MaxLog, configure)
		l := &local{kv: kv, servers: clerk.New(s.book.Ends(kvproto.Unsharded))}
		l.servers.Follow(dial)
		return kv, newPool(s.book.Edition, l.newSession)
	case kvproto.Controller:
		ctrler := shardctrler.StartServer(peers, s.name.ID, persister, configure)
		return ctrler, newPool(s.book.Edition, shards)
	}
	return shardkv.StartServer(peers, s.name.ID, persister, tuning.MaxLog, s.name.Group,
		nil, s.book.End, func(c *shardkv.Config) {
			configure(&c.Config)
			c.DialCtrler = s.book.Dial(kvproto.Controller)
			c.ListCtrler = func() []int { return s.book.IDs(kvproto.Controller) }
		}), newPool(s.book.Edition, shards)
}

// setMembers changes the members in Raft, and those of a replica group at the controller, too.
func (s *Server) setMembers(ctx context.Context, to raft.Members) error {
	if kv, ok := s.replica.(*shardkv.ShardKV); ok {
		return kv.Change(ctx, to, kvproto.Names(s.name.Group, to.Voters))
	}
	return s.raft.Change(ctx, to)
}
