package crash

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/raftfiles"
	"6.824/raft/rsm"
)

// A list is a state machine that remembers its operations.
type list struct {
	ops      []string
	restored atomic.Bool
}

func (l *list) Apply(op string) int { l.ops = append(l.ops, op); return len(l.ops) }

func (l *list) Capture() func() ([]byte, error) {
	b := []byte(strings.Join(l.ops, " "))
	return func() ([]byte, error) { return b, nil }
}

func (l *list) Restore(b []byte) error {
	l.ops = strings.Fields(string(b))
	l.restored.Store(true)
	return nil
}

// A cluster is real Rafts on real files.
type cluster struct {
	net      *labrpc.Network
	servers  []*rsm.Server[string, int]
	lists    []*list
	storages []*raftfiles.Storage
}

func startCluster(disks []*disk) (*cluster, error) {
	c := &cluster{net: labrpc.MakeNetwork()}
	for me, d := range disks {
		storage, err := raftfiles.OpenFS(d, path)
		if err != nil {
			c.stop()
			return nil, err
		}
		var ends []*labrpc.ClientEnd
		for to := range disks {
			name := [2]int{me, to}
			ends = append(ends, c.net.MakeEnd(name))
			c.net.Connect(name, to)
			c.net.Enable(name, true)
		}
		l := &list{}
		s := rsm.Start(l, rsm.Config{Servers: ends, Me: me, MaxRaftState: 3000,
			Persister: raft.NewPersister(storage), Logger: slog.New(slog.DiscardHandler),
			Raft: raft.Config{Rand: rand.New(rand.NewPCG(uint64(me), 0))}})
		server := labrpc.MakeServer()
		server.AddService(labrpc.MakeService(s.Raft()))
		c.net.AddServer(me, server)
		c.servers, c.lists = append(c.servers, s), append(c.lists, l)
		c.storages = append(c.storages, storage)
	}
	return c, nil
}

func (c *cluster) stop() {
	for _, s := range c.servers {
		s.Kill()
	}
	c.net.Cleanup()
	time.Sleep(time.Minute)
	for _, s := range c.storages {
		s.Close()
	}
}

func (c *cluster) connect(server int, yes bool) {
	for other := range c.servers {
		c.net.Enable([2]int{server, other}, yes)
		c.net.Enable([2]int{other, server}, yes)
	}
}

// atLeader calls a function with each server in turn until it succeeds.
func (c *cluster) atLeader(f func(ctx context.Context, server int) error) (err error) {
	for try := range 300 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		err = f(ctx, try%len(c.servers))
		if cancel(); err == nil {
			break
		}
		time.Sleep(20 * time.Millisecond)
	}
	return err
}

const operations = 12

func operation(i int) string { return fmt.Sprintf("%d:%s", i, strings.Repeat("x", 400)) }

// work submits operations, and counts those that are acknowledged. The last server misses most of
// them, and is sent a snapshot.
func (c *cluster) work(acknowledged *atomic.Int64) error {
	last := len(c.servers) - 1
	var session int64
	err := c.atLeader(func(ctx context.Context, at int) (err error) {
		session, err = c.servers[at].Open(ctx, 0)
		return err
	})
	for i := 0; i < operations && err == nil; i++ {
		if i == 1 || i == operations-2 {
			c.connect(last, i > 1)
			time.Sleep(time.Second)
		}
		err = c.atLeader(func(ctx context.Context, at int) error {
			_, err := c.servers[at].Submit(ctx, rsm.Request{Session: session, Seq: int64(i + 1)},
				operation(i))
			return err
		})
		if err == nil {
			acknowledged.Add(1)
		}
	}
	c.connect(last, true)
	time.Sleep(time.Second)
	return err
}

// checkRestart starts a cluster on disks. It must have all acknowledged operations, once each and
// in order, and no server may refuse its disk.
func checkRestart(t *testing.T, disks []*disk, acknowledged int, story string) {
	c, err := startCluster(disks)
	require.NoError(t, err, broken+story)
	defer c.stop()
	var got []string
	require.NoError(t, c.atLeader(func(ctx context.Context, at int) error {
		return c.servers[at].Read(ctx, func() { got = slices.Clone(c.lists[at].ops) })
	}), broken+story)
	require.GreaterOrEqual(t, len(got), acknowledged, broken+story)
	for i, op := range got {
		require.Equal(t, operation(i), op, broken+story)
	}
	time.Sleep(500 * time.Millisecond)
	for _, s := range c.servers {
		require.NoError(t, s.Err(), broken+story)
	}
}

func threeDisks() []*disk { return []*disk{newDisk(), newDisk(), newDisk()} }

// The power of all three servers fails at once, before each write of any.
func TestRaftSurvivesCrashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		type outage struct {
			disks        []*disk
			acknowledged int
			story        string
		}
		var outages []outage
		var acknowledged atomic.Int64
		var all sync.Mutex // stops all disks at one instant
		disks, r := threeDisks(), rand.New(rand.NewPCG(5, 6))
		for i, d := range disks {
			d.mu = &all
			d.watch(func(op string) error {
				if !strings.HasPrefix(op, "read") && !strings.HasPrefix(op, "open") {
					percent := len(outages) % 2 * 50
					o := outage{acknowledged: int(acknowledged.Load()), story: fmt.Sprintf(
						"power failure that keeps %d%% before %s at server %d", percent, op, i)}
					for _, d := range disks {
						o.disks = append(o.disks, d.powerFailure(percent, r))
					}
					outages = append(outages, o)
				}
				return nil
			})
		}
		c, err := startCluster(disks)
		require.NoError(t, err)
		err = c.work(&acknowledged)
		c.stop()
		require.NoError(t, err)
		require.True(t, c.lists[2].restored.Load(), "no snapshot was installed")
		for _, o := range outages {
			checkRestart(t, o.disks, o.acknowledged, o.story)
		}
		t.Logf("%d crashes", len(outages))
	})
}

// A server's disk is full from some operation on. The server stops with that reason, and the
// cluster loses nothing.
func TestRaftStopsOnAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for target := range 3 {
			at := 1
			for fillDisk(t, target, at) {
				at += 2
			}
			require.Greater(t, at, 60)
		}
	})
}

// fillDisk runs a cluster in which the disk of the server target is full from its operation number
// at on. It reports whether the run came as far as that operation.
func fillDisk(t *testing.T, target, at int) bool {
	disks, story := threeDisks(), ""
	disks[target].watch(func(op string) error {
		if at--; at == 0 {
			story = fmt.Sprintf("the disk of server %d is full from %s on", target, op)
		}
		if at <= 0 {
			return syscall.ENOSPC
		}
		return nil
	})
	var acknowledged atomic.Int64
	c, err := startCluster(disks)
	if err == nil {
		_ = c.work(&acknowledged) // there may be no quorum
		// A removal fails in the background, and only the next snapshot stops the server.
		if err = c.servers[target].Err(); err == nil {
			err = c.storages[target].Err()
			require.True(t, err == nil || strings.Contains(story, "snapshots"), broken+story)
		}
		c.stop()
	}
	disks[target].watch(nil)
	if story == "" {
		return false
	}
	require.True(t, errors.Is(err, syscall.ENOSPC), broken+"%s: the reason is %v", story, err)
	for i, d := range disks {
		disks[i] = d.powerFailure(0, nil)
	}
	checkRestart(t, disks, int(acknowledged.Load()), story)
	return true
}
