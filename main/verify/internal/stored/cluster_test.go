package stored

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// groups has the servers of each service. "kv" is a kvraft, and the others are a sharded store.
var groups = map[string][]string{
	"kv":   {"kv-0", "kv-1", "kv-2", "kv-3"},
	"ctrl": {"ctrl-0", "ctrl-1", "ctrl-2"},
	"g1":   {"g1-0", "g1-1", "g1-2"},
	"g2":   {"g2-0", "g2-1", "g2-2"},
	"g3":   {"g3-0", "g3-1", "g3-2"},
}

// maxRaftState differs among the servers of a group, so that they keep the same history as a log,
// as a snapshot, or as both.
var maxRaftState = []int{-1, 1, 3000, -1}

type server interface {
	Raft() *raft.Raft
	Kill()
}

// A cluster runs services from the disks in a folder, using only what all releases have.
type cluster struct {
	t       *testing.T
	dir     string
	net     *labrpc.Network
	made    atomic.Int64 // number of ends
	disks   map[string]*raft.Persister
	servers map[string]server
}

// withCluster calls f in virtual time.
func withCluster(t *testing.T, dir string, f func(*testing.T, *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, dir: dir, net: labrpc.MakeNetwork(),
			disks: map[string]*raft.Persister{}, servers: map[string]server{}}
		defer func() {
			for _, s := range c.servers {
				s.Kill()
			}
			c.net.Cleanup()
			time.Sleep(time.Minute)
		}()
		f(t, c)
	})
}

func (c *cluster) end(name string) *labrpc.ClientEnd {
	id := c.made.Add(1)
	end := c.net.MakeEnd(id)
	c.net.Connect(id, name)
	c.net.Enable(id, true)
	return end
}

func (c *cluster) ends(group string) (ends []*labrpc.ClientEnd) {
	for _, name := range groups[group] {
		ends = append(ends, c.end(name))
	}
	return ends
}

// disk returns a server's disk, which is empty if the folder has none.
func (c *cluster) disk(name string) *raft.Persister {
	if c.disks[name] == nil {
		state, _ := os.ReadFile(filepath.Join(c.dir, name+".state"))
		snapshot, _ := os.ReadFile(filepath.Join(c.dir, name+".snapshot"))
		c.disks[name] = raft.MakePersister()
		c.disks[name].Save(state, snapshot)
	}
	return c.disks[name]
}

// start starts or restarts all servers of some groups.
func (c *cluster) start(names ...string) {
	for _, group := range names {
		for me := range groups[group] {
			c.startOne(group, me)
		}
	}
}

// startOne starts or restarts a server. Other groups reach it by its name with "/shards".
func (c *cluster) startOne(group string, me int) {
	name, limit := groups[group][me], maxRaftState[me]
	if old := c.servers[name]; old != nil {
		old.Kill()
	}
	var s server
	switch peers, disk := c.ends(group), c.disk(name); group {
	case "kv":
		s = kvraft.StartKVServer(peers, me, disk, limit,
			func(c *rsm.Config) { c.MaxSessions = 6 })
	case "ctrl":
		s = shardctrler.StartServer(peers, me, disk,
			func(c *rsm.Config) { c.MaxRaftState = limit })
	default:
		s = shardkv.StartServer(peers, me, disk, limit, int(group[1]-'0'), c.ends("ctrl"),
			func(name string) *labrpc.ClientEnd { return c.end(name + "/shards") })
	}
	c.servers[name] = s
	for _, address := range []string{name, name + "/shards"} {
		rpcs := labrpc.MakeServer()
		rpcs.AddService(labrpc.MakeService(s))
		rpcs.AddService(labrpc.MakeService(s.Raft()))
		c.net.AddServer(address, rpcs)
	}
}

// lead makes a server the leader of its group, so that reads show its state.
func (c *cluster) lead(ctx context.Context, group string, me int) {
	for {
		for i, name := range groups[group] {
			rf := c.servers[name].Raft()
			if _, leads := rf.GetState(); leads && i == me {
				return
			} else if leads {
				_ = rf.TransferLeadership(ctx, me) // or try again
			}
		}
		require.NoError(c.t, clerk.Sleep(ctx, 10*time.Millisecond), "%s-%d never leads", group, me)
	}
}

// save writes all disks to the folder, as of one instant.
func (c *cluster) save() {
	synctest.Wait()
	for name, disk := range c.disks {
		c.write(name+".state", disk.ReadRaftState())
		if disk.SnapshotSize() > 0 {
			c.write(name+".snapshot", disk.ReadSnapshot())
		}
	}
}

func (c *cluster) write(name string, b []byte) {
	require.NoError(c.t, os.WriteFile(filepath.Join(c.dir, name), b, 0o644))
}

func joining(gid int) map[int][]string {
	return map[int][]string{gid: groups[fmt.Sprint("g", gid)]}
}
