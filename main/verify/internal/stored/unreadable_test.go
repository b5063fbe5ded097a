package stored

import (
	"context"
	"log"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/raft"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// makeUnreadable restarts a group on newer disks, and returns copies of the readable ones.
func (c *cluster) makeUnreadable(group string) (copies []*raft.Persister) {
	for _, name := range groups[group] {
		if s := c.servers[name]; s != nil {
			s.Kill()
		}
		disk := raft.MakePersister()
		disk.Save(c.disk(name).ReadRaftState(), c.disk(name).ReadSnapshot())
		copies = append(copies, disk)
		c.makeNewer(name)
	}
	c.start(group)
	return copies
}

func (c *cluster) startFrom(group string, disks []*raft.Persister) {
	for me, name := range groups[group] {
		c.disks[name] = disks[me]
	}
	c.start(group)
}

// complaints counts the log lines of calls that wait for newer disks.
type complaints struct{ atomic.Int64 }

func (c *complaints) Write(b []byte) (int, error) {
	if s := string(b); strings.Contains(s, "still trying") && strings.Contains(s, "version 99") {
		c.Add(1)
	}
	return len(b), nil
}

// waits requires that a call blocks while a group's disks are unreadable, and says why once.
func (c *cluster) waits(group string, call func()) {
	c.t.Helper()
	var logged complaints
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	disks := c.makeUnreadable(group)
	var returned atomic.Bool
	go func() {
		call()
		returned.Store(true)
	}()
	time.Sleep(3 * time.Second)
	require.False(c.t, returned.Load(), "returned without %s", group)
	require.EqualValues(c.t, 1, logged.Load())
	c.startFrom(group, disks)
	time.Sleep(5 * time.Second)
	require.True(c.t, returned.Load(), "still waits for %s", group)
}

func TestClerksWaitForUnreadableDisks(t *testing.T) {
	withCluster(t, t.TempDir(), func(t *testing.T, c *cluster) {
		c.start("kv", "ctrl", "g1")
		time.Sleep(3 * time.Second) // until each disk has a state
		ctrl := shardctrler.MakeClerk(c.ends("ctrl"))
		c.waits("ctrl", func() { ctrl.Join(joining(1)) })
		require.Equal(t, 1, ctrl.Query(-1).Num)

		var value string
		kv := kvraft.MakeClerk(c.ends("kv"))
		kv.Put("k", "a")
		c.waits("kv", func() { kv.Append("k", "b") })
		c.waits("kv", func() { value = kv.Get("k") })
		require.Equal(t, "ab", value)

		sharded := shardkv.MakeClerk(c.ends("ctrl"), c.end)
		c.waits("ctrl", func() { sharded.Put("k", "c") })
		c.waits("g1", func() { sharded.Append("k", "d") })
		require.Equal(t, "cd", sharded.Get("k"))
	})
}

func TestShardReachesReplacementsOfUnreadableServers(t *testing.T) {
	groups["g3new"] = []string{"g3new-0", "g3new-1", "g3new-2"}
	defer delete(groups, "g3new")
	withCluster(t, "testdata/4ec09759", func(t *testing.T, c *cluster) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		disks := c.makeUnreadable("g3")
		c.start("ctrl", "g1", "g2")
		time.Sleep(3 * time.Second)
		c.startFrom("g3new", disks)
		_, err := shardctrler.NewClient(c.ends("ctrl")).Replace(ctx, 3, groups["g3new"])
		require.NoError(t, err)
		c.expect(ctx, shardkv.NewClient(c.ends("ctrl"), c.end), firstKey, "0123456789", rounds)
	})
}
