// Package shardcfg has the configurations of a sharded key/value store: which group of servers has
// which shard.
package shardcfg

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"testing"

	tester "6.5840/tester1"
)

// A Tshid is the number of a shard, from 0.
type Tshid int

// A Tnum is the number of a configuration. Each change makes the next.
type Tnum int

const (
	NShards  = 12             // the number of shards
	NumFirst = Tnum(1)        // the number of the first configuration that has groups
	Gid1     = tester.Tgid(1) // the first group with shards; group 0 keeps the configuration
)

// Key2Shard returns the shard of a key.
func Key2Shard(key string) Tshid {
	h := fnv.New32a()
	h.Write([]byte(key))
	return Tshid(h.Sum32() % NShards)
}

// A ShardConfig says which group has which shard. Group 0 stands for none.
type ShardConfig struct {
	Num    Tnum
	Shards [NShards]tester.Tgid
	Groups map[tester.Tgid][]string // the names of the servers
}

// MakeShardConfig returns the configuration without groups, whose number is 0.
func MakeShardConfig() *ShardConfig {
	return &ShardConfig{Groups: map[tester.Tgid][]string{}}
}

// String returns the configuration as JSON, for [FromString].
func (c *ShardConfig) String() string {
	b, err := json.Marshal(c)
	if err != nil {
		panic(err) // numbers and strings can be marshaled
	}
	return string(b)
}

// FromString returns the configuration that [ShardConfig.String] has written. It panics if s is
// not one.
func FromString(s string) *ShardConfig {
	c := MakeShardConfig()
	if err := json.Unmarshal([]byte(s), c); err != nil {
		panic(fmt.Sprintf("shardcfg: not a configuration: %.80q: %v", s, err))
	}
	return c
}

// Copy returns a copy that shares nothing with c.
func (c *ShardConfig) Copy() *ShardConfig {
	to := *c
	to.Groups = make(map[tester.Tgid][]string, len(c.Groups))
	for gid, servers := range c.Groups {
		to.Groups[gid] = slices.Clone(servers)
	}
	return &to
}

// GidServers returns the group that has a shard, and its servers. It reports whether there is one.
func (c *ShardConfig) GidServers(shard Tshid) (tester.Tgid, []string, bool) {
	gid := c.Shards[shard]
	servers, ok := c.Groups[gid]
	return gid, servers, ok
}

// IsMember reports whether a group has a shard.
func (c *ShardConfig) IsMember(gid tester.Tgid) bool { return slices.Contains(c.Shards[:], gid) }

// Join adds groups, without shards yet, and makes this the next configuration. If one of them is
// there already, it changes nothing and returns false.
func (c *ShardConfig) Join(groups map[tester.Tgid][]string) bool {
	for gid := range groups {
		if _, ok := c.Groups[gid]; ok {
			return false
		}
	}
	maps.Copy(c.Groups, groups)
	c.Num++
	return true
}

// Leave removes groups, and makes this the next configuration. Their shards are still theirs until
// [ShardConfig.Rebalance]. If one of them is not there, it changes nothing and returns false.
func (c *ShardConfig) Leave(gids []tester.Tgid) bool {
	for _, gid := range gids {
		if _, ok := c.Groups[gid]; !ok {
			return false
		}
	}
	for _, gid := range gids {
		delete(c.Groups, gid)
	}
	c.Num++
	return true
}

// JoinBalance is [ShardConfig.Join] and then [ShardConfig.Rebalance].
func (c *ShardConfig) JoinBalance(groups map[tester.Tgid][]string) bool {
	if !c.Join(groups) {
		return false
	}
	c.Rebalance()
	return true
}

// LeaveBalance is [ShardConfig.Leave] and then [ShardConfig.Rebalance].
func (c *ShardConfig) LeaveBalance(gids []tester.Tgid) bool {
	if !c.Leave(gids) {
		return false
	}
	c.Rebalance()
	return true
}

// Rebalance gives each group as many shards as the others, or one more. It moves as few shards as
// possible, and is the same everywhere.
func (c *ShardConfig) Rebalance() {
	gids := slices.Sorted(maps.Keys(c.Groups))
	if len(gids) == 0 {
		c.Shards = [NShards]tester.Tgid{}
		return
	}
	for {
		count := c.count()
		least := slices.MinFunc(gids, func(a, b tester.Tgid) int { return count[a] - count[b] })
		most := slices.MaxFunc(gids, func(a, b tester.Tgid) int { return count[a] - count[b] })
		shard := slices.IndexFunc(c.Shards[:], func(gid tester.Tgid) bool {
			_, ok := c.Groups[gid]
			return !ok
		})
		if shard < 0 {
			if count[most] < count[least]+2 {
				return
			}
			shard = slices.Index(c.Shards[:], most)
		}
		c.Shards[shard] = least
	}
}

// count returns the number of shards of each group.
func (c *ShardConfig) count() map[tester.Tgid]int {
	count := map[tester.Tgid]int{}
	for _, gid := range c.Shards {
		count[gid]++
	}
	return count
}

// CheckConfig fails the test unless the configuration has these groups, and is balanced.
func (c *ShardConfig) CheckConfig(t *testing.T, groups []tester.Tgid) {
	t.Helper()
	want := slices.Sorted(slices.Values(groups))
	got := slices.Sorted(maps.Keys(c.Groups))
	if !slices.Equal(got, want) {
		t.Fatalf("the groups are %v, expected %v", got, want)
	}
	if len(groups) == 0 {
		return
	}
	for shard, gid := range c.Shards {
		if _, ok := c.Groups[gid]; !ok {
			t.Fatalf("shard %d is at group %d, which is not there", shard, gid)
		}
	}
	count := c.count()
	for _, gid := range got {
		if n := count[gid]; n < NShards/len(got) || n > (NShards+len(got)-1)/len(got) {
			t.Fatalf("group %d has %d of %d shards, and there are %d groups", gid, n, NShards,
				len(got))
		}
	}
}
