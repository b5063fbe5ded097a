package shardctrler

import (
	"reflect"
	"slices"

	"6.824/labgob"
	"6.824/raft/rsm"
)

// This file reads the logs and snapshots of earlier releases.

// storedV2 has only the cluster of a standing, and only for the groups of configuration 1.
type storedV2 struct {
	Configs []Config
	Servers map[int][]string
	Claims  map[int]uint64
}

var (
	storedCodecV2, _ = labgob.CodecFor(reflect.TypeFor[storedV2]())
	storedCodecV1, _ = labgob.CodecFor(reflect.TypeFor[[]Config]())
)

// MayDrop implements rsm.Dropper. Snapshots store fields by position, and have their own versions.
func (m *extended) MayDrop() []string { return []string{"*"} }

// Formats implements rsm.Versioned. In earlier versions, op and result lack their last fields. In
// version 1, a snapshot is only a []Config.
func (m *extended) Formats() (int, map[int]rsm.Format[result]) {
	return 3, map[int]rsm.Format[result]{
		1: rsm.NewFormat[op, result](m.Apply, m.restoreV1),
		2: rsm.NewFormat[op, result](m.applyV2, m.restoreV2),
	}
}

// applyV2 executes an entry of version 2, which refuses the claim of a second cluster only while
// the group has a shard that it has owned in every configuration.
func (m *extended) applyV2(o op) result {
	if o.Kind != claim {
		return m.Apply(o)
	}
	if first := m.standings[o.GID].Cluster; first != 0 && first != o.Cluster {
		for shard := range NShards {
			elsewhere := func(c Config) bool { return c.Shards[shard] != o.GID }
			if !slices.ContainsFunc(m.configs[1:], elsewhere) {
				return result{Err: "ErrClaimed", About: o.GID}
			}
		}
	}
	m.standings[o.GID] = Standing{Cluster: o.Cluster}
	return result{}
}

func (m *extended) restoreV2(b []byte) error {
	var s storedV2
	if err := storedCodecV2.Decode(b, &s); err != nil {
		return err
	}
	m.load(stored{Configs: s.Configs, Servers: s.Servers})
	for gid, cluster := range s.Claims {
		m.standings[gid] = Standing{Cluster: cluster}
	}
	return nil
}

func (m *extended) restoreV1(b []byte) error {
	var s stored
	if err := storedCodecV1.Decode(b, &s.Configs); err != nil {
		return err
	}
	m.load(s)
	return nil
}
