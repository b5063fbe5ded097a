package rsm_test

import (
	"context"
	"encoding/json"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/rsmtest"
	"6.824/raft/rsm/service"
)

func init() {
	const noFaults = "it measures what a healthy service does"
	suite.Add(labtest.Scenario{Name: "TestTooManyReads", Seeds: 2, Run: tooManyReads,
		NoAddedFaults: noFaults,
		Doc:           "a service that gets more reads than it can take answers as many as it can"})
	suite.Add(labtest.Scenario{Name: "TestSlowEncoder", Seeds: 2, Run: slowEncoder,
		NoAddedFaults: noFaults,
		Doc:           "a write that is applied while a snapshot is encoded survives a restart"})
}

func TestTooManyReads(t *testing.T) { suite.Test(t) }
func TestSlowEncoder(t *testing.T)  { suite.Test(t) }

// A dawdler is a sum that takes its time to be read, and to be encoded.
type dawdler struct{ Sum int }

const dawdling = 100 * time.Millisecond

func (d *dawdler) Apply(n int) int               { d.Sum += n; return d.Sum }
func (d *dawdler) Read(int) int                  { time.Sleep(dawdling); return d.Sum }
func (d *dawdler) Restore(snapshot []byte) error { return json.Unmarshal(snapshot, d) }
func (d *dawdler) Capture() func() ([]byte, error) {
	now := *d
	return func() ([]byte, error) { time.Sleep(dawdling); return json.Marshal(now) }
}

// Dawdler is a replica. Its name is that of the RPC service.
type Dawdler struct{ *service.Server[int, int] }

type dawdlers struct{ *rsmtest.Replicas }

func startDawdlers(w *sim.World, maxRaftState int) dawdlers {
	servers := rsmtest.NewReplicas(w, "dawdler", 3, func(p rsmtest.Peer) rsmtest.Server {
		config := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister,
			MaxRaftState: maxRaftState}
		server := &Dawdler{service.Start(&dawdler{}, config, p.Simulated)}
		p.Serve(server, server.Raft())
		return server
	})
	servers.Start()
	servers.Leader(time.Minute)
	return dawdlers{servers}
}

func (d dawdlers) client(name string) *clerk.Client[int, int] {
	return clerk.NewClient[int, int]("Dawdler", d.Dialer(name).Ends)
}

// tooManyReads offers five times the capacity. The first round comes at once, before the service
// knows what a read costs.
func tooManyReads(w *sim.World) {
	const readers, rounds, patience = 50, 5, time.Second
	servers := startDawdlers(w, -1)
	began := w.Now()
	var answered atomic.Int64
	for i := range readers {
		name := fmt.Sprint("client/", i)
		client := servers.client(name)
		w.Go(name, func(a *sim.Actor) {
			for round := range time.Duration(rounds) {
				ctx, cancel := context.WithTimeout(context.Background(), patience)
				if _, err := client.Read(ctx, 0); err == nil {
					answered.Add(1)
				}
				cancel()
				a.Yield()
				next := began + (round+1)*patience + time.Duration(i)*patience/readers
				a.Sleep(max(next-a.Now(), 0))
			}
		})
	}
	w.Wait()
	require.Greater(w, answered.Load(), int64(rounds*patience/dawdling)*9/10)
}

func slowEncoder(w *sim.World) {
	const writes = 12 // the first few make a snapshot due, and the rest do not
	servers := startDawdlers(w, 1400)
	client := servers.client("client/0")
	for range writes {
		_, err := client.Write(context.Background(), 1)
		require.NoError(w, err)
	}
	w.Sleep(time.Second)
	require.NotContains(w, servers.SnapshotSizes(), 0)
	servers.Crash()
	servers.Start()
	sum, err := client.Read(context.Background(), 0)
	require.NoError(w, err)
	require.Equal(w, writes, sum)
}
