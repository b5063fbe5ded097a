package fault

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// fakeStage is a stage on which everything happens at once.
type fakeStage struct {
	a          *Active
	time       time.Duration
	names      []string
	down       map[string]bool
	paused     map[string]bool
	paces      map[string]float64
	twins      map[string]bool
	disks      map[string]*disk.Disk
	layers     []*labrpc.Layer
	counts     map[string]int
	did        []string // crashes and restarts, in order
	record     []string // what began and ended
	complaints []string

	unreliable, longReordering bool
}

func newFakeStage(names ...string) *fakeStage {
	s := &fakeStage{names: names, down: map[string]bool{}, paused: map[string]bool{},
		paces: map[string]float64{}, twins: map[string]bool{},
		disks: map[string]*disk.Disk{}, counts: map[string]int{}}
	for i, n := range names {
		s.down[n] = false
		s.disks[n] = disk.New(rand.New(rand.NewPCG(uint64(i), 0)), disk.Events{
			Wrote:   func(disk.Write) {},
			Crashed: func(m disk.CrashMode) { s.Crash(n, m) },
		})
		s.paces[n] = 1
	}
	s.a = NewActive(s)
	return s
}

func (s *fakeStage) Now() time.Duration { return s.time }
func (s *fakeStage) Nodes() []string    { return s.names }
func (s *fakeStage) Knows(name string) bool {
	return IsClient(name) || slices.ContainsFunc(s.names,
		func(n string) bool { return Matches(name, n) })
}
func (s *fakeStage) Up(node string) bool { return !s.down[node] }
func (s *fakeStage) Crash(node string, mode disk.CrashMode) {
	if !s.down[node] {
		s.down[node], s.paused[node] = true, false
		s.disks[node].Crash(mode)
		s.did = append(s.did, fmt.Sprintf("crash %s %s", node, mode))
	}
}
func (s *fakeStage) Restart(node string) {
	if s.down[node] {
		s.down[node] = false
		s.did = append(s.did, "restart "+node)
	}
}
func (s *fakeStage) Pause(node string)                 { s.paused[node] = !s.down[node] }
func (s *fakeStage) Resume(node string)                { s.paused[node] = false }
func (s *fakeStage) SetTwin(node string, up bool)      { s.twins[node] = up }
func (s *fakeStage) SetPace(node string, pace float64) { s.paces[node] = pace }
func (s *fakeStage) Disk(node string) *disk.Disk       { return s.disks[node] }
func (s *fakeStage) SetLayers(layers []*labrpc.Layer)  { s.layers = layers }
func (s *fakeStage) Hit(f *Fault, _ string)            { s.Count(HitCounter(f.Kind)) }
func (s *fakeStage) Prolong(*Fault)                    {}
func (s *fakeStage) SetCourse(unreliable, longReordering bool) {
	s.unreliable, s.longReordering = unreliable, longReordering
}
func (s *fakeStage) Began(f Fault)  { s.record = append(s.record, "began "+f.Kind) }
func (s *fakeStage) Ended(f Fault)  { s.record = append(s.record, "ended "+f.Kind) }
func (s *fakeStage) Count(c string) { s.counts[c]++ }
func (s *fakeStage) Complain(format string, args ...any) {
	s.complaints = append(s.complaints, fmt.Sprintf(format, args...))
}

// begin begins a fault and returns what ends it.
func (s *fakeStage) begin(f Fault) (end func()) {
	s.time += time.Second
	s.a.Begin(&f)
	return func() {
		s.time += time.Second
		s.a.End(&f)
	}
}

// isCut reports whether a layer cuts a link.
func (s *fakeStage) isCut(from, to string) bool {
	return slices.ContainsFunc(s.layers,
		func(l *labrpc.Layer) bool { return l.Cut && l.Selects(from, to, "") })
}

// cuts lists the links among names that are cut.
func (s *fakeStage) cuts(names ...string) (cut []string) {
	for _, from := range names {
		for _, to := range names {
			if s.isCut(from, to) {
				cut = append(cut, from+to)
			}
		}
	}
	return cut
}

func on(nodes ...string) []string { return nodes }

func TestKindsOfCuts(t *testing.T) {
	for _, x := range []struct {
		f    Fault
		want []string
	}{
		{Fault{Kind: "partition", Groups: [][]string{{"a"}, {"b", "c"}}},
			[]string{"ab", "ac", "ba", "ca"}},
		// a bridge
		{Fault{Kind: "partition", Groups: [][]string{{"a", "b"}, {"b", "c"}}},
			[]string{"ac", "ca"}},
		// c hears everybody
		{Fault{Kind: "partition", Groups: [][]string{{"a"}, {"b"}}}, []string{"ab", "ba"}},
		{Fault{Kind: "cut", From: on("a"), To: on("b")}, []string{"ab"}},
		{Fault{Kind: "cut", From: on("*"), To: on("c")}, []string{"ac", "bc", "clientc"}},
		{Fault{Kind: "isolate", Nodes: on("a")},
			[]string{"ab", "ac", "aclient", "ba", "ca", "clienta"}},
		{Fault{Kind: "clients", Nodes: on("a", "b")},
			[]string{"aclient", "bclient", "clienta", "clientb"}},
		{Fault{Kind: "link", Nodes: on("a"), Link: &labrpc.Conditions{Cut: true}},
			[]string{"ab", "ac", "aclient", "ba", "ca", "clienta"}},
	} {
		s := newFakeStage("a", "b", "c")
		end := s.begin(x.f)
		require.Equal(t, x.want, s.cuts("a", "b", "c", "client"), x.f)
		require.Equal(t, []Fault{x.f}, s.a.List())
		end()
		require.Empty(t, s.cuts("a", "b", "c", "client"), x.f)
		require.Equal(t, []string{"began " + x.f.Kind, "ended " + x.f.Kind}, s.record)
		require.Equal(t, map[string]int{"fault:" + x.f.Kind: 1}, s.counts)
		end()
		require.Len(t, s.record, 2, "a fault ends once")
	}
}

func TestAddedFaultsAreTheLastLayersAndReplaceNoDelay(t *testing.T) {
	s := newFakeStage("a", "b")
	added, own := labrpc.Conditions{DropReply: 0.1}, labrpc.Conditions{Delay: labrpc.Constant(1)}
	s.begin(Fault{Kind: "link", Nodes: on("a"), Link: &added, Added: true})
	end := s.begin(Fault{Kind: "link", Nodes: on("a"), Link: &own})
	require.Equal(t, own, s.layers[0].Conditions)
	require.Equal(t, Healthy.Delay, s.layers[0].Replaces)
	require.Equal(t, added, s.layers[1].Conditions)
	require.Zero(t, s.layers[1].Replaces)
	end()
	require.Len(t, s.layers, 1)
}

// Any subset of overlapping faults, ended in any order, leaves the world as it was, and while they
// last the state is that of those that are active: what shrinking a schedule needs.
func TestFaultsOverlapAndEndInAnyOrder(t *testing.T) {
	faults := []Fault{
		{Kind: "crash", Nodes: on("a"), Mode: disk.Lose}, {Kind: "crash", Nodes: on("a", "b")},
		{Kind: "pause", Nodes: on("a")}, {Kind: "pause", Nodes: on("*")},
		{Kind: "skew", Nodes: on("a"), Pace: 2}, {Kind: "skew", Nodes: on("a"), Pace: 0.25},
		{Kind: "isolate", Nodes: on("b")}, {Kind: "partition", Groups: [][]string{{"a"}, {"b"}}},
		{Kind: "crashatwrite", Nodes: on("b"), N: 5}, {Kind: "failwrites", Nodes: on("c"), N: -1},
	}
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := newFakeStage("a", "b", "c")
		active := map[int]func(){}
		for range 60 {
			i := r.IntN(len(faults))
			if end := active[i]; end != nil {
				end()
				delete(active, i)
			} else {
				active[i] = s.begin(faults[i])
			}
			is := func(i int) bool { return active[i] != nil }
			require.Equal(t, is(0) || is(1), s.down["a"])
			require.Equal(t, is(1), s.down["b"])
			require.Equal(t, (is(2) || is(3)) && !s.down["a"], s.paused["a"])
			pace := 1.0
			if is(4) {
				pace *= 2
			}
			if is(5) {
				pace /= 4
			}
			require.Equal(t, pace, s.paces["a"])
			require.Equal(t, is(6) || is(7), s.isCut("a", "b"))
			require.Equal(t, is(6), s.isCut("c", "b"))
			if !s.down["c"] {
				err := s.disks["c"].Open().Sync()
				require.Equal(t, is(9), errors.Is(err, disk.ErrDisk))
			}
		}
		s.a.Heal()
		require.Empty(t, s.a.List())
		require.Empty(t, s.complaints)
		require.Equal(t, map[string]bool{"a": false, "b": false, "c": false}, s.down)
		require.Empty(t, s.layers)
		require.Equal(t, 1.0, s.paces["a"])
		for range 10 {
			require.NoError(t, s.disks["b"].Open().Sync())
			require.NoError(t, s.disks["c"].Open().Sync())
		}
		for _, end := range active {
			end() // healed: these do nothing
		}
		require.Equal(t, len(s.record)/2*2, len(s.record))
	}
}

func TestNodeThatTheScenarioCrashedIsLeftToIt(t *testing.T) {
	s := newFakeStage("a")
	s.Crash("a", disk.Keep)
	end := s.begin(Fault{Kind: "crash", Nodes: on("a")})
	require.Zero(t, s.counts["hit:crash"], "it hit nobody")
	end()
	require.True(t, s.down["a"])
	s.Restart("a")

	end = s.begin(Fault{Kind: "crash", Nodes: on("a")})
	require.Equal(t, 1, s.counts["hit:crash"])
	end()
	require.False(t, s.down["a"])
	s.Crash("a", disk.Keep)
	end = s.begin(Fault{Kind: "crash", Nodes: on("a")})
	end()
	require.True(t, s.down["a"], "also if a fault had it down before")
}

func TestRestartIsAMoment(t *testing.T) {
	s := newFakeStage("a")
	end := s.begin(Fault{Kind: "crash", Nodes: on("a")})
	s.begin(Fault{Kind: "restart", Nodes: on("a")})
	require.False(t, s.down["a"])
	require.Len(t, s.a.List(), 1)
	end()
	s.begin(Fault{Kind: "restart", Nodes: on("a"), Mode: disk.Torn})
	require.Equal(t, []string{"crash a keep", "restart a", "crash a torn", "restart a"}, s.did)
	require.Equal(t, 1, s.counts["hit:restart"], "it crashed the node once")
}

func TestCrashAtWriteRestartsWhatItCrashed(t *testing.T) {
	s := newFakeStage("a", "b")
	end := s.begin(Fault{Kind: "crashatwrite", Nodes: on("a", "b"), N: 2, Mode: disk.Lose})
	v := s.disks["a"].Open()
	require.NoError(t, v.Append("log", []byte("x")))
	require.Zero(t, s.counts["hit:crashatwrite"])
	require.ErrorIs(t, v.Sync(), disk.ErrCrashed)
	require.Equal(t, []string{"crash a lose"}, s.did)
	require.Equal(t, 1, s.counts["hit:crashatwrite"])
	// It stays down while another crash lasts, and while this one does.
	crash := s.begin(Fault{Kind: "crash", Nodes: on("a")})
	crash()
	require.True(t, s.down["a"])
	end()
	require.Equal(t, []string{"crash a lose", "restart a"}, s.did)
	require.NoError(t, s.disks["b"].Open().Sync(), "of the other it was called off")
	require.NoError(t, s.disks["b"].Open().Sync())
}

func TestFailedDiskIsReplacedAtTheEnd(t *testing.T) {
	s := newFakeStage("a", "b")
	end := s.begin(Fault{Kind: "failwrites", Nodes: on("a", "b"), N: 1})
	v := s.disks["a"].Open()
	require.ErrorIs(t, v.Sync(), disk.ErrDisk)
	require.NoError(t, v.Sync())
	require.Empty(t, s.did)
	end()
	require.Equal(t, []string{"crash a lose", "restart a"}, s.did, "b has not noticed anything")
	require.Equal(t, 1, s.counts["hit:failwrites"])
	require.NoError(t, s.disks["b"].Open().Sync())
}

func TestFailedWriteIsRememberedIfTheScenarioHasEndedACrash(t *testing.T) {
	s := newFakeStage("a")
	endCrash := s.begin(Fault{Kind: "crash", Nodes: on("a"), Mode: disk.Lose})
	s.Restart("a")
	endFailures := s.begin(Fault{Kind: "failwrites", Nodes: on("a"), N: 1})
	require.ErrorIs(t, s.disks["a"].Open().Sync(), disk.ErrDisk)
	endCrash()
	s.did = nil
	endFailures()
	require.Equal(t, []string{"crash a lose", "restart a"}, s.did)
}

func TestSlowDiskIsAsSlowAsTheLastSays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeStage("a")
		syncTakes := func() time.Duration {
			began := time.Now()
			require.NoError(t, s.disks["a"].Open().Sync())
			return time.Since(began).Truncate(time.Millisecond)
		}
		const ms = time.Millisecond
		first := s.begin(Fault{Kind: "slowdisk", Nodes: on("a"), Latency: labrpc.Constant(1 * ms)})
		second := s.begin(Fault{Kind: "slowdisk", Nodes: on("a"),
			Latency: labrpc.Constant(2 * ms)})
		require.Equal(t, 2*ms, syncTakes())
		second()
		require.Equal(t, 1*ms, syncTakes())
		require.Equal(t, 2, s.counts["hit:slowdisk"])
		first()
		require.Zero(t, syncTakes())
		third := s.begin(Fault{Kind: "slowdisk", Nodes: on("a"), Rate: 1000})
		require.NoError(t, s.disks["a"].Open().Append("log", make([]byte, 5)))
		require.Equal(t, 5*ms, syncTakes())
		third()
	})
}

func TestSenselessFaultIsComplainedOf(t *testing.T) {
	s := newFakeStage("a")
	s.begin(Fault{Kind: "crash", Nodes: on("z")})()
	s.begin(Fault{Kind: "crash"})()
	s.begin(Fault{Kind: "meteor", Nodes: on("a")})()
	require.Len(t, s.complaints, 3)
	require.Contains(t, s.complaints[0], `unknown name "z"`)
	require.Empty(t, s.record)
	require.Empty(t, s.counts)
}
