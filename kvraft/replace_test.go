package kvraft_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// BenchmarkReplace replaces one of three servers, in real time, while 64 clients read and write a
// store of a million keys, whose snapshot has 64 MiB. It reports the longest time that a client
// waited, before and during the change, the elections, and the throughput meanwhile relative to
// that before.
func BenchmarkReplace(b *testing.B) {
	const keys, size, clients = 1_000_000, 45, 64
	disks := filledDisks(b, keys, size)
	for b.Loop() {
		s := startReplicas(disks)
		before, during := s.replaceUnder(b, clients, func(r *rand.Rand, c *kvraft.Client) error {
			ctx, key := context.Background(), keyOf(r.IntN(keys))
			if r.IntN(2) == 0 {
				_, _, err := c.Get(ctx, key)
				return err
			}
			_, err := c.Put(ctx, key, string(make([]byte, size)))
			return err
		})
		s.stop()
		b.ReportMetric(float64(disks[0].SnapshotSize())/(1<<20), "snapshot-MiB")
		b.ReportMetric(before.rate, "ops/s-before")
		b.ReportMetric(100*during.rate/before.rate, "%-throughput")
		b.ReportMetric(before.pause.Seconds()*1000, "ms-pause-before")
		b.ReportMetric(during.pause.Seconds()*1000, "ms-pause")
		b.ReportMetric(float64(during.term-before.term), "elections")
		b.ReportMetric(during.took.Seconds(), "s-replacement")
	}
}

func keyOf(i int) string { return fmt.Sprintf("key/%08d", i) }

var silent = slog.New(slog.DiscardHandler)

// filledDisks returns the disks of three servers whose snapshots have many keys.
func filledDisks(b *testing.B, keys, size int) []*raft.Persister {
	s := &replicas{net: labrpc.MakeNetwork()}
	defer s.stop()
	disks := make([]*raft.Persister, 3)
	for id := range disks {
		m := &store.Map{}
		for i := range keys {
			require.NoError(b, m.Load(store.Pair{Key: keyOf(i), Value: string(make([]byte, size)),
				Version: 1}))
		}
		disks[id] = raft.MakePersister()
		server := &kvraft.KVServer{Server: service.Start(m, rsm.Config{Me: id,
			Servers: s.dial(id, 3), Persister: disks[id], MaxRaftState: 1, Logger: silent})}
		s.servers = append(s.servers, server)
		srv := labrpc.MakeServer()
		srv.AddService(labrpc.MakeService(server))
		srv.AddService(labrpc.MakeService(server.Raft()))
		s.net.AddServer(id, srv)
	}
	kvraft.MakeClerk(s.dial("client", 3)).Put("the last", "")
	for _, disk := range disks {
		for disk.SnapshotSize() == 0 {
			time.Sleep(time.Millisecond)
		}
	}
	return disks
}

// replicas are three servers of a store, and a fourth that joins.
type replicas struct {
	net     *labrpc.Network
	servers []*kvraft.KVServer
}

// startReplicas starts servers on copies of their disks.
func startReplicas(disks []*raft.Persister) *replicas {
	const founders, all = 3, 4
	s := &replicas{net: labrpc.MakeNetwork()}
	for i := range all {
		joins, ps := i >= founders, raft.MakePersister()
		var ends []*labrpc.ClientEnd
		if !joins {
			ps, ends = disks[i].Copy(), s.dial(i, founders)
		}
		server := kvraft.StartKVServer(ends, i, ps, 64<<20, func(c *rsm.Config) {
			c.Logger, c.Raft.Join = silent, joins
			c.Raft.Dial = func(id int) *labrpc.ClientEnd { return s.net.Dial(i, id) }
		})
		s.servers = append(s.servers, server)
		srv := labrpc.MakeServer()
		srv.AddService(labrpc.MakeService(server))
		srv.AddService(labrpc.MakeService(server.Raft()))
		s.net.AddServer(i, srv)
	}
	return s
}

func (s *replicas) dial(from any, n int) (ends []*labrpc.ClientEnd) {
	for i := range n {
		ends = append(ends, s.net.Dial(from, i))
	}
	return ends
}

func (s *replicas) stop() {
	for _, server := range s.servers {
		server.Kill()
	}
	s.net.Cleanup()
}

func (s *replicas) leader() int {
	for ; ; time.Sleep(time.Millisecond) {
		for i, server := range s.servers {
			if _, leads := server.Raft().GetState(); leads {
				return i
			}
		}
	}
}

// served is what clients got from a store during some time.
type served struct {
	rate  float64       // operations per second
	pause time.Duration // the longest that a client waited
	term  int
	took  time.Duration
}

// replaceUnder replaces a follower while clients repeat an operation.
func (s *replicas) replaceUnder(b *testing.B, clients int,
	operate func(*rand.Rand, *kvraft.Client) error) (before, during served) {
	var (
		running sync.WaitGroup
		ready   sync.WaitGroup // clients that have had no answer yet
		over    atomic.Bool
		done    atomic.Int64
		pause   atomic.Int64
	)
	for i := range clients {
		from := fmt.Sprint("client ", i)
		c := kvraft.NewClient(s.dial(from, 3))
		c.Follow(func(id int) *labrpc.ClientEnd { return s.net.Dial(from, id) })
		r := rand.New(rand.NewPCG(1, uint64(i)))
		ready.Add(1)
		running.Go(func() {
			err := operate(r, c)
			ready.Done()
			for err == nil && !over.Load() {
				began := time.Now()
				err = operate(r, c)
				done.Add(1)
				took := int64(time.Since(began))
				for most := pause.Load(); took > most && !pause.CompareAndSwap(most, took); {
					most = pause.Load()
				}
			}
			if err != nil {
				b.Error(err)
			}
		})
	}
	measure := func(f func()) served {
		done.Store(0)
		pause.Store(0)
		began := time.Now()
		f()
		took := time.Since(began)
		return served{float64(done.Load()) / took.Seconds(), time.Duration(pause.Load()),
			s.servers[s.leader()].Raft().Status().Term, took}
	}
	ready.Wait()
	before = measure(func() { time.Sleep(3 * time.Second) })
	during = measure(func() {
		for {
			leader := s.leader()
			voters := []int{0, 1, 2}
			voters[(leader+1)%3] = 3
			slices.Sort(voters)
			err := s.servers[leader].Change(b.Context(), raft.Members{Voters: voters})
			if err == nil {
				return
			}
			b.Log(err)
		}
	})
	over.Store(true)
	running.Wait()
	return before, during
}
