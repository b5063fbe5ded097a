package rsm

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labrpc"
	"6.824/labrpc/labtest/tier"
	"6.824/raft"
)

// A sizedDisk is a raft.Storage that keeps only the size of its state, and the largest so far.
type sizedDisk struct {
	mu            sync.Mutex
	size, largest int
	snapshot      []byte
}

func (d *sizedDisk) Append(b []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.size += len(b)
	d.largest = max(d.largest, d.size)
	return nil
}

func (d *sizedDisk) Replace(state, snapshot []byte) error {
	d.mu.Lock()
	d.size = 0
	if snapshot != nil {
		d.snapshot = bytes.Clone(snapshot)
	}
	d.mu.Unlock()
	return d.Append(state)
}

func (d *sizedDisk) Snapshot() []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.snapshot
}

func (d *sizedDisk) StateSize() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.size
}

func (d *sizedDisk) Sync() error       { return nil }
func (d *sizedDisk) State() []byte     { return nil }
func (d *sizedDisk) SnapshotSize() int { return len(d.Snapshot()) }

// A drain is a machine that takes some time for each byte of an operation, and keeps nothing.
type drain struct {
	journal
	perByte time.Duration
}

func (d *drain) Apply(op string) int {
	time.Sleep(d.perByte * time.Duration(len(op)))
	return d.journal.Apply("")
}

func (d *drain) Shrunk() bool { return false }

// A flood is more operations at once than the log may hold.
type flood struct {
	maxRaftState, size int
	link               labrpc.Conditions
	slowMachines       int // the last follower's, then the other's, and then the leader's
}

// run returns the largest state on any disk, and how long the operations took.
func (f flood) run(t *testing.T) (largest int, took time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.MakeNetwork()
		defer net.Cleanup()
		net.SetDefault(f.link)
		var disks [3]sizedDisk
		var machines [3]drain
		var servers [3]*Server[string, int]
		for me := range servers {
			config := Config{Me: me, Persister: raft.NewPersister(&disks[me]),
				MaxRaftState: f.maxRaftState}
			for to := range servers {
				config.Servers = append(config.Servers, net.Dial(me, to))
			}
			servers[me] = Start(&machines[me], config)
			defer servers[me].Kill()
			server := labrpc.MakeServer()
			server.AddService(labrpc.MakeService(servers[me].Raft()))
			net.AddServer(me, server)
		}
		time.Sleep(3 * time.Second)
		leader := servers[0].Raft().Status().Leader
		for i := range f.slowMachines {
			machines[(leader+2-i)%3].perByte = 100 * time.Nanosecond
		}

		began, value := time.Now(), strings.Repeat("v", f.size)
		var callers sync.WaitGroup
		for range 24 << 20 / f.size {
			callers.Go(func() {
				_, err := servers[leader].Propose(context.Background(), value)
				assert.NoError(t, err)
			})
		}
		callers.Wait()
		took = time.Since(began)
		time.Sleep(5 * time.Second)
		for i := range disks {
			disks[i].mu.Lock()
			largest = max(largest, disks[i].largest)
			disks[i].mu.Unlock()
		}
	})
	return largest, took
}

var (
	nearLink = labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)}
	farLink  = labrpc.Conditions{Delay: labrpc.Constant(25 * time.Millisecond), Bandwidth: 125e6}
)

func (f flood) check(t *testing.T) {
	largest, _ := f.run(t)
	assert.LessOrEqual(t, largest, 8*max(f.maxRaftState, 1<<20)+f.size)
}

func TestLogStaysWithinEightTimesItsLimit(t *testing.T) {
	flood{maxRaftState: 1 << 20, size: 64 << 10, link: nearLink}.check(t)
}

func TestLogStaysWithinItsBoundUnderOtherLoads(t *testing.T) {
	tier.Long(t, "hundreds of megabytes")
	for _, f := range []flood{
		{1000, 64 << 10, farLink, 0},
		{1 << 20, 64 << 10, nearLink, 1},
		{1 << 20, 64 << 10, farLink, 1},
		{1 << 20, 64 << 10, nearLink, 3},
		{1 << 20, 1300 << 10, nearLink, 0},
		{1 << 20, 2500 << 10, farLink, 3},
		{2 << 20, 4 << 20, nearLink, 3},
	} {
		t.Run(fmt.Sprint(f.maxRaftState, "/", f.size, "/", f.slowMachines), f.check)
	}
}

func TestSmallLogDoesNotLimitThroughput(t *testing.T) {
	tier.Long(t, "tens of megabytes")
	_, small := flood{maxRaftState: 1000, size: 64 << 10, link: farLink}.run(t)
	_, large := flood{maxRaftState: 1 << 20, size: 64 << 10, link: farLink}.run(t)
	assert.Less(t, small, large*11/10)
}
