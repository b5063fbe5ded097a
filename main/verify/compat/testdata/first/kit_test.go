package first

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardkv/shardtest"
)

// A Log is a server that appends to a file, and replies with its size.
type Log struct{ volume *labtest.Volume }

func (l *Log) Append(text string, size *int) {
	if l.volume.Append("log", []byte(text)) == nil {
		*size = l.volume.Size("log")
	}
}

func (l *Log) Kill() {}

func run(t *testing.T, scenario func(*labtest.World)) {
	suite := labtest.Suite{Name: "first", MayLeak: true, MayDiffer: true,
		Scenarios: []labtest.Scenario{{Name: "TestIt", Seeds: 1, Run: scenario}}}
	suite.Run(t)
}

func TestNodes(t *testing.T) {
	run(t, func(w *labtest.World) {
		reports := 0
		w.OnEvent(func(e labtest.Event) {
			if e.Kind == "report" {
				reports++
			}
		})
		server := w.AddNode("server", func(n *labtest.Node) func() {
			n.Serve(labrpc.MakeService(&Log{n.Disk().Open()}))
			n.Report("booted", n.Rand("id").Int())
			return func() {}
		})
		caller := w.AddNode("caller", func(*labtest.Node) func() { return func() {} })
		require.Same(w, server, w.Node("server"))
		for _, n := range w.Nodes() {
			n.Start()
		}
		appendOne := func() (size int) {
			caller.Dial("server").Call("Log.Append", "x", &size)
			return size
		}
		require.Equal(w, 1, appendOne())
		server.Crash(labtest.Keep)
		require.Zero(w, appendOne())
		server.Restart()
		require.Equal(w, 2, appendOne())
		require.Equal(w, 2, reports)
	})
}

func TestHuntedReplicas(t *testing.T) {
	run(t, func(w *labtest.World) {
		replicas := rsmtest.NewReplicas(w, "log", 3, func(p rsmtest.Peer) rsmtest.Server {
			require.Same(w, w.Nodes()[p.Me], p.Node)
			return &Log{}
		})
		replicas.Start()
		require.Len(w, replicas.Ends("client"), 3)
		leader := func() (string, bool) { return "log/0", true }
		labtest.Hunter{Leader: leader}.Hunt(w, 10*time.Second)
		require.Positive(w, w.Counter("hunted"))
	})
}

func TestGenerators(t *testing.T) {
	functions := map[string]func(*rand.Rand, []string, time.Duration) labtest.Schedule{
		"churn": labtest.Churn, "rolling-restarts": labtest.RollingRestarts,
		"random-partitions": labtest.RandomPartitions, "bridge": labtest.Bridge,
		"majority-ring": labtest.MajorityRing, "one-way-cuts": labtest.OneWayCuts,
		"flaky-links": labtest.FlakyLinks, "swizzle-clog": labtest.SwizzleClog,
		"slow-node": labtest.SlowNode, "disk-faults": labtest.DiskFaults,
		"clock-skew": labtest.ClockSkew, "pauses": labtest.Pauses,
		"duplicates": labtest.Duplicates, "reorder": labtest.Reorder,
	}
	nodes := []string{"a", "b", "c", "d", "e"}
	for _, g := range labtest.Generators() {
		if f := functions[g.Name]; f != nil {
			require.Equal(t, g.Draw(seeded(), nodes, time.Minute), f(seeded(), nodes, time.Minute))
			delete(functions, g.Name)
		}
	}
	require.Empty(t, functions)

	var file bytes.Buffer
	schedule := labtest.Swarm(seeded(), nodes, time.Minute, "churn")
	require.NotEmpty(t, schedule)
	_, err := schedule.WriteTo(&file)
	require.NoError(t, err)
	loaded, err := labtest.LoadSchedule(&file)
	require.NoError(t, err)
	require.Equal(t, schedule.String(), loaded.String())
}

// skipped returns the number of scenarios that a suite skips.
func skipped(s *labtest.Suite) (n int) {
	for _, scenario := range s.Scenarios {
		if scenario.Skip != "" {
			n++
		}
	}
	return n
}

func TestSuiteOptions(t *testing.T) {
	var im shardtest.Implementation
	require.True(t, shardtest.Suite(im, shardtest.MayLeak()).MayLeak)
	require.True(t, shardtest.Suite(im, shardtest.MayDiffer()).MayDiffer)
	able := shardtest.Suite(im, shardtest.Can(shardtest.Machines, shardtest.Keeping))
	require.Less(t, skipped(able), skipped(shardtest.Suite(im)))
	for _, scenario := range shardtest.Suite(im, shardtest.Seeds(1)).Scenarios {
		require.Equal(t, 1, scenario.Seeds)
	}
}
