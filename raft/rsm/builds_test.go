package rsm_test

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
)

func init() {
	suite.Add(labtest.Scenario{Name: "TestOtherBuilds", Seeds: 10, Run: otherBuilds,
		NoAddedFaults: "the scenario decides which servers run",
		Doc: "servers restart with builds whose states have other fields: only one that would " +
			"lose a field stops"})
}

func TestOtherBuilds(t *testing.T) { suite.Test(t) }

// The states of three builds of one service, each of which keeps a sum.
type (
	Figures    struct{ Sum int }
	firstState struct{ Figures }
	grownState struct {
		Figures
		Limit int `json:",omitzero"`
	}
	renamedState struct{ Total int }
)

func (f *Figures) sum() *int      { return &f.Sum }
func (s *renamedState) sum() *int { return &s.Total }

// A build is the state machine of one of these states.
type build[S interface{ sum() *int }] struct {
	State S
	shown *atomic.Int64 // the sum, for the scenario
}

func (b *build[S]) Apply(n int) int {
	*b.State.sum() += n
	b.shown.Store(int64(*b.State.sum()))
	return *b.State.sum()
}

func (b *build[S]) Capture() func() ([]byte, error) {
	snapshot, err := json.Marshal(b)
	return func() ([]byte, error) { return snapshot, err }
}

func (b *build[S]) Restore(snapshot []byte) error {
	*b.State.sum() = 0
	err := json.Unmarshal(snapshot, b)
	b.shown.Store(int64(*b.State.sum()))
	return err
}

func otherBuilds(w *sim.World) {
	const first, grown, renamed = 0, 1, 2
	var (
		builds  [3]atomic.Int64
		sums    [3]atomic.Int64
		servers [3]atomic.Pointer[rsm.Server[int, int]]
	)
	rs := rsmtest.NewReplicas(w, "rsm", len(servers), func(p rsmtest.Peer) rsmtest.Server {
		c := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister, MaxRaftState: 100}
		p.Simulated(&c)
		shown := &sums[p.Me]
		shown.Store(0)
		s := rsm.Start([]rsm.Machine[int, int]{
			first:   &build[*firstState]{&firstState{}, shown},
			grown:   &build[*grownState]{&grownState{}, shown},
			renamed: &build[*renamedState]{&renamedState{}, shown},
		}[builds[p.Me].Load()], c)
		p.Serve(s.Raft())
		servers[p.Me].Store(s)
		return s
	})
	startAs := func(server int, which int64) {
		builds[server].Store(which)
		rs.Start(server)
	}
	var want int64
	writeUntilSnapshots := func() {
		leader := servers[rs.Leader(5*time.Second)].Load()
		for range 20 {
			_, err := leader.Propose(context.Background(), 1)
			require.NoError(w, err)
			w.Sleep(10 * time.Millisecond)
			w.Count(sim.CountOperations)
			want++
		}
	}

	rs.Start()
	writeUntilSnapshots()
	r := w.Rand("scenario")
	for range 6 {
		server := r.IntN(len(servers))
		rs.Crash(server)
		w.Sleep(2 * time.Second) // for an election
		writeUntilSnapshots()

		startAs(server, renamed)
		w.Sleep(time.Second)
		require.ErrorContains(w, servers[server].Load().Err(), `"State.Sum"`)
		rs.Crash(server)

		startAs(server, r.Int64N(2))
		hasCaughtUp := func() bool { return sums[server].Load() == want }
		require.True(w, w.Eventually(5*time.Second, hasCaughtUp), "server %d has %d, not %d: %v",
			server, sums[server].Load(), want, servers[server].Load().Err())
	}
}
