package labtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// toy is a store of three nodes with a bug: the first sends what it was asked to put to the
// second, and acknowledges it after a while, but does not care whether it has arrived. If it
// crashes then, what was acknowledged is lost. The third has nothing to do with it.
type toy struct {
	w    *sim.World
	node []*sim.Machine
	ack  []int
	held map[int]bool // by the second
}

type ToyArgs struct{ Value int }
type ToyReply struct{}

// Toy is the service of a node.
type Toy struct {
	put func(int)
}

func (t *Toy) Put(args *ToyArgs, reply *ToyReply) { t.put(args.Value) }

func newToy(w *sim.World, nodes int) *toy {
	y := &toy{w: w, held: map[int]bool{}}
	for i := range nodes {
		y.node = append(y.node, w.AddMachine(fmt.Sprintf("toy/%d", i),
			func(n *sim.Process) func() {
				n.Serve(labrpc.MakeService(&Toy{func(v int) {
					switch i {
					case 0:
						go n.Dial("toy/1").Call("Toy.Put", &ToyArgs{v}, &ToyReply{})
						time.Sleep(20 * time.Millisecond)
					case 1:
						n.Report("held", v)
					}
				}}))
				return func() {}
			}))
	}
	for _, n := range y.node {
		n.Start()
	}
	w.OnEvent(func(e sim.Event) {
		switch {
		case e.Kind == "report":
			y.held[e.State.(int)] = true
		case e.Kind == "crash" && e.Node == "toy/0":
			for _, v := range y.ack {
				if !y.held[v] && nodes > 1 { // alone it does what it can
					w.Violate("what was acknowledged survives", "§1",
						"%d was acknowledged, and is lost", v)
					return
				}
			}
		}
	})
	return y
}

// put is an operation of a client.
func (y *toy) put(client string, v int) {
	asked := y.w.Asks("put", "toy/0", v)
	if y.w.Dial(client, "toy/0").Call("Toy.Put", &ToyArgs{v}, &ToyReply{}) {
		asked()
		y.ack = append(y.ack, v)
	}
}

// toySuite tries it with all sorts of faults, and with one more node than it needs.
func toySuite() *Suite {
	return &Suite{Name: "toy", Tell: func() func(sim.Event) string {
		return func(e sim.Event) string { return fmt.Sprint("holds ", e.State) }
	}, Scenarios: []Scenario{{
		Name: "TestToy", Limit: time.Hour,
		Run: func(w *sim.World) {
			y := newToy(w, 3)
			w.Inject(fault.Schedule{
				{At: 100 * time.Millisecond, For: time.Second, Kind: "skew",
					Nodes: []string{"toy/*"}, Pace: 1.5},
				{At: 300 * time.Millisecond, For: time.Second, Kind: "isolate",
					Nodes: []string{"toy/2"}},
				{At: 2 * time.Second, For: 2 * time.Second, Kind: "link",
					From: []string{"toy/0", "toy/2"}, To: []string{"toy/1", "toy/2"},
					Link: &labrpc.Conditions{DropRequest: 1, Duplicate: 0.5}},
				{At: 2500 * time.Millisecond, For: time.Second, Kind: "pause",
					Nodes: []string{"toy/2"}},
				{At: 9 * time.Second, For: time.Second, Kind: "pause", Nodes: []string{"toy/1"}},
			})
			w.Go("client", func(a *sim.Actor) {
				for v := range 40 {
					a.Sleep(107 * time.Millisecond)
					y.put("client", v)
				}
			})
			w.Sleep(3 * time.Second)
			y.node[2].Crash(disk.Keep)
			y.node[0].Crash(disk.Torn)
			w.Sleep(time.Minute)
		},
		Play: func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
			y := newToy(w, nodes)
			return func(a *sim.Actor, op sim.Operation) {
				var v int
				if err := json.Unmarshal(op.Arg, &v); err != nil || op.Op != "put" {
					w.Violate("the case makes sense", "", "%v", op)
				}
				y.put(a.Name(), v)
			}
		},
	}}}
}

// shrunkToy returns the toy's failure after shrinking.
func shrunkToy(t *testing.T) (*runner, *shrink.Result) {
	s := toySuite()
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 3}
	res := r.runOnce("", nil)
	require.NotNil(t, res.violation)
	require.Equal(t, "what was acknowledged survives", res.violation.Check)
	shrunk := r.shrink(res)
	require.NotNil(t, shrunk)
	return r, shrunk
}

// One operation is needed, a fault that loses a message, and a crash: that is what remains,
// however many cores there are.
func TestShrink(t *testing.T) {
	_, shrunk := shrunkToy(t)
	require.Equal(t, 2, shrunk.Faults)
	require.Equal(t, 1, shrunk.Ops)
	require.Equal(t, 7, shrunk.FaultsBefore, "five by Inject, and two crashes")
	require.False(t, shrunk.Stopped)
	require.True(t, shrunk.Case.Played)
	var file bytes.Buffer
	_, err := shrunk.Case.WriteTo(&file)
	require.NoError(t, err)
	require.Equal(t, `# toy/TestToy seed=3, shrunk from 7 faults and 23 operations to 2 and 1. It may be edited.
# saved by release `+fmt.Sprint(contract.Release)+` of the library
{"case":"toy/TestToy","package":"./labrpc/labtest","test":"TestShrink","seed":3,"check":"what was acknowledged survives","played":true,"nodes":2,"until":"165ms","digest":"1162a8a577cbb1f1eeafe4934ae1e150"}
{"at":"92ms","for":"16ms","kind":"link","from":["toy/0"],"to":["toy/1"],"dropRequest":1}
{"at":"105ms","op":"put","node":"toy/0","arg":22}
{"at":"155ms","kind":"crash","nodes":["toy/0"],"mode":"keep"}
`, file.String())
}

func TestStoryOfAShrunkFailure(t *testing.T) {
	r, shrunk := shrunkToy(t)
	story, _ := r.story(shrunk.Case, "")
	require.Equal(t, strings.TrimPrefix(`
   0.092s  FAULT    100% of requests from toy/0 to toy/1 are dropped (for 16ms)
   0.105s  toy/0    gets the call Put(22)
   0.108s  over     requests from toy/0 to toy/1 are no longer dropped
   0.155s  FAULT    toy/0 crashes
   0.155s  BROKEN   what was acknowledged survives`, "\n"), story)
}

// All that a report of a shrunk failure names is of the shrunk run.
func TestEvidenceOfAShrunkFailure(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	r, shrunk := shrunkToy(t)
	res := r.run(false)
	res.useShrunkReport(r, shrunk)
	saved, err := shrink.LoadFile(res.Shrunk.File)
	require.NoError(t, err)
	traced, err := trace.Read(res.evidence.tracePath)
	require.NoError(t, err)
	require.Equal(t, saved.Digest, traced.Footer.Digest)
	require.Contains(t, traced.Header.Again, " -lab.replay="+res.Shrunk.File)
	require.Contains(t, res.Failure, "\n  again   "+traced.Header.Again+"\n")
	require.Contains(t, res.Failure, "\n  whole   go test ")
}

func TestReplay(t *testing.T) {
	r, shrunk := shrunkToy(t)
	path := filepath.Join(t.TempDir(), "toy.case")
	save := func(change func(c *shrink.Case)) *shrink.Case {
		c := shrunk.Case.Clone()
		change(c)
		require.NoError(t, c.Save(path))
		read, err := shrink.LoadFile(path)
		require.NoError(t, err)
		return read
	}
	again := func(change func(c *shrink.Case)) *result {
		return r.suite.runCase(t, r.scenario, save(change),
			path)
	}

	res := again(func(c *shrink.Case) {})
	require.False(t, res.OK)
	require.Equal(t, shrunk.Case.Digest, res.Digest)
	require.Contains(t, res.Failure, "as in the file: this is the same history")
	story, _ := r.story(shrunk.Case, "")
	require.Contains(t, res.Failure, story[:20])

	res = again(func(c *shrink.Case) { c.Digest = "0123" })
	require.Contains(t, res.Failure, "not 0123 as in the file: the file or the code has changed")

	for _, release := range []int{0, contract.Release + 1} {
		res = again(func(c *shrink.Case) { c.Digest, c.Release = "0123", release })
		require.NotContains(t, res.Failure, "has changed")
		res = again(func(c *shrink.Case) { c.Ops, c.Release = nil, release })
		require.Contains(t, res.Replayed, "the library has changed")
		res = again(func(c *shrink.Case) { c.Release = release })
		require.Contains(t, res.Failure, "this is the same history")
	}

	res = again(func(c *shrink.Case) { c.Digest = "" })
	require.Contains(t, res.Failure, "(the file has none)")

	// A person edits it: it is run as it is now.
	res = again(func(c *shrink.Case) { c.Ops[0].Arg = json.RawMessage("17") })
	require.False(t, res.OK)
	require.Contains(t, res.Failure, "17 was acknowledged, and is lost")
	require.Contains(t, res.Failure, "so has the history")

	res = again(func(c *shrink.Case) { c.Ops = nil })
	require.True(t, res.OK)
	require.Contains(t, res.Replayed, "what was acknowledged survives holds")

	res = again(func(c *shrink.Case) { c.Ops[0].Op = "putt" })
	require.Contains(t, res.Failure,
		"check   the case makes sense (the file says what was acknowledged survives)")
}

// In memory the faults of a case may be in any order. The file must still give the same history.
func TestACaseIsWhatItsFileSays(t *testing.T) {
	r, shrunk := shrunkToy(t)
	c := shrunk.Case.Clone()
	c.Faults = fault.Schedule{
		// both end at once
		{At: 50 * time.Millisecond, For: 30 * time.Millisecond, Kind: "isolate",
			Nodes: []string{"toy/1"}},
		{At: 40 * time.Millisecond, For: 40 * time.Millisecond, Kind: "pause",
			Nodes: []string{"toy/0"}},
	}
	run := func(c *shrink.Case) string {
		again := *r
		again.plan = &c.Plan
		res := again.runOnce("", nil)
		return res.Digest
	}
	var file bytes.Buffer
	_, err := c.WriteTo(&file)
	require.NoError(t, err)
	read, err := shrink.Load(&file)
	require.NoError(t, err)
	require.Equal(t, run(c), run(read))
}

// A run that is cut short in the middle of a call says nothing about what was left running, and
// its clients end, even those whose calls are made by other goroutines of theirs.
func TestCutShort(t *testing.T) {
	for _, stubborn := range []bool{false, true} { // one that never gives up
		var left bool
		s := &Suite{Name: "toy", Scenarios: []Scenario{{Name: "TestLong", Limit: time.Hour,
			Run: func(w *sim.World) {
				newToy(w, 1)
				history := sim.NewHistory(w,
					porcupine.Model{Init: func() any { return 0 },
						Step: func(state, _, _ any) (bool, any) { return true, state }})
				defer func() { left = true }()
				for {
					done := history.Invoke(0, "put")
					for ok := false; !ok; {
						answer := make(chan bool)
						go func() {
							answer <- w.Dial("client/0", "toy/0").Call("Toy.Put", &ToyArgs{1},
								&ToyReply{})
						}()
						ok = <-answer || !stubborn
					}
					done("ok")
				}
			}}}}
		r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1,
			plan: &sim.Plan{Until: time.Second}}
		res := r.runOnce("", nil)
		require.Nil(t, res.violation)
		require.Greater(t, res.Counters["operations"], int64(5))
		require.NotEqual(t, stubborn, left)
	}
}

func TestRegressionsRunFirst(t *testing.T) {
	r, shrunk := shrunkToy(t)
	dir := t.TempDir()
	file := filepath.Join(dir, caseFileName(shrunk.Case))
	require.Equal(t, "TestToy-what-was-acknowledged-survives-seed3.case", filepath.Base(file))
	require.NoError(t, shrunk.Case.Save(file))
	all, err := loadRegressions(dir)
	require.NoError(t, err)
	require.Len(t, all, 1)

	failures, err := r.suite.runSavedCases(t, r.scenario, all)
	require.NoError(t, err)
	require.Len(t, failures, 1)
	require.Contains(t, failures[0].Failure, file+" fails again\n")
	require.Contains(t, failures[0].Failure, "what was acknowledged survives")

	failures, err = r.suite.runSavedCases(t, Scenario{Name: "TestOther"}, all)
	require.NoError(t, err)
	require.Empty(t, failures, "they are of another scenario")

	other := *r.suite
	other.Name = "other"
	_, err = other.runSavedCases(t, r.scenario, all)
	require.NoError(t, err, "another suite of the package has nothing to do with it")

	renamed := *r.suite
	renamed.Scenarios = []Scenario{{Name: "TestToys"}}
	_, err = renamed.runSavedCases(t, renamed.Scenarios[0], all)
	require.EqualError(t, err, file+`: line 3: the suite toy has no scenario "TestToy" (any more)`)

	driven := *r.suite
	driven.Scenarios = []Scenario{{Name: "TestToy"}}
	_, err = driven.runSavedCases(t, driven.Scenarios[0], all)
	require.EqualError(t, err, file+
		`: line 3: clients of TestToy can't be played, so the case can't be "played"`)

	require.NoError(t, os.WriteFile(filepath.Join(dir, "bad.case"), []byte("{}\n"), 0o644))
	_, err = loadRegressions(dir)
	require.ErrorContains(t, err, filepath.Join(dir, "bad.case")+": line 1: ")
}

// A scenario without a Player keeps its clients, and only loses faults that it does not need.
func TestShrinkOfADrivenScenario(t *testing.T) {
	s := toySuite()
	s.Scenarios[0].Play = nil
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 3}
	res := r.runOnce("", nil)
	shrunk := r.shrink(res)
	require.NotNil(t, shrunk)
	require.False(t, shrunk.Case.Played)
	require.Len(t, shrunk.Case.Faults, 1)
	require.Equal(t, "link", shrunk.Case.Faults[0].Kind)
	again := s.runCase(t, r.scenario, shrunk.Case, "x")
	require.Contains(t, again.Failure, "this is the same history")
}

// What a driven scenario needs to happen must happen in the shrunk case, too: else it would fail
// for another reason.
func TestShrinkKeepsWhatAScenarioNeeds(t *testing.T) {
	s := &Suite{Name: "toy", Scenarios: []Scenario{{Name: "TestNeedy", Limit: time.Hour,
		Run: func(w *sim.World) {
			w.AtLeast("fault:isolate", 2)
			newToy(w, 2)
			for at := range 4 {
				w.Inject(fault.Schedule{{At: time.Duration(at) * time.Second, For: time.Second,
					Kind: "isolate", Nodes: []string{"toy/0"}}})
			}
			w.Sleep(10 * time.Second)
			w.Violate("always", "", "it fails")
		}}}}
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1}
	res := r.runOnce("", nil)
	shrunk := r.shrink(res)
	require.NotNil(t, shrunk)
	require.Len(t, shrunk.Case.Faults, 2)
}

func TestShrinkMakesSizesSmaller(t *testing.T) {
	s := &Suite{Name: "toy", Scenarios: []Scenario{{Name: "TestSized", Limit: time.Hour,
		Run: func(w *sim.World) {
			nodes, work := w.Size("nodes", 9), w.Size("work", 100)
			newToy(w, nodes)
			w.Sleep(time.Second)
			if nodes >= 3 && work >= 41 {
				w.Violate("too much", "", "of it all")
			}
		}}}}
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1}
	res := r.runOnce("", nil)
	shrunk := r.shrink(res)
	require.NotNil(t, shrunk)
	require.Equal(t, map[string]int{"nodes": 3, "work": 41}, shrunk.Case.Sizes)
	require.Equal(t, "nodes 9 to 3, work 100 to 41", shrunk.Sizes)
	path := filepath.Join(t.TempDir(), "sized.case")
	require.NoError(t, shrunk.Case.Save(path))
	read, err := shrink.LoadFile(path)
	require.NoError(t, err)
	require.Contains(t, s.runCase(t, r.scenario, read, path).Failure,
		"this is the same history")

	read.Sizes = map[string]int{"nodes": 3, "wrok": 41}
	require.Contains(t, s.runCase(t, r.scenario, read, path).Failure,
		"too much", "which comes first")
	read.Sizes["nodes"] = 2
	require.Contains(t, s.runCase(t, r.scenario, read, path).Failure,
		`the scenario has no size "wrok"`)
}

func TestNotEverythingCanBeShrunk(t *testing.T) {
	for _, check := range []string{"not vacuous", "one seed, one history", "virtual time goes on",
		""} {
		require.False(t, sim.Shrinkable(check), check)
	}
	s := &Suite{Name: "toy", Scenarios: []Scenario{{Name: "TestOnce", Limit: time.Hour}}}
	runs := 0
	s.Scenarios[0].Run = func(w *sim.World) {
		newToy(w, 1)
		w.Sleep(time.Second)
		if runs++; runs == 1 {
			w.Violate("once", "", "a failure that does not come back")
		}
	}
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1}
	res := r.runOnce("", nil)
	require.NotNil(t, res.violation)
	require.Nil(t, r.shrink(res))
}

// When runs of a seed may differ, a case that fails now and then, and at other times, is tried
// several times.
func TestShrinkTriesAgainIfRunsDiffer(t *testing.T) {
	var runs atomic.Int64
	s := &Suite{Name: "toy", MayDiffer: true, Scenarios: []Scenario{{Name: "TestSometimes",
		Limit: time.Minute, Run: func(w *sim.World) {
			newToy(w, 2)
			for at := range 8 {
				w.Inject(fault.Schedule{{At: time.Duration(at) * 100 * time.Millisecond,
					For: time.Second, Kind: "isolate", Nodes: []string{"toy/0"}}})
			}
			run := runs.Add(1)
			w.Logf("run %d", run)
			w.Sleep(time.Second + time.Duration(run%7)*50*time.Millisecond)
			if run == 1 || run > 5 && run%2 == 0 {
				w.Violate("luck", "", "out of it")
			}
		}}}}
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1}
	shrunk := r.shrink(r.runOnce("", nil))
	require.NotNil(t, shrunk)
	require.Less(t, shrunk.Faults, 8)
	require.Greater(t, shrunk.Case.Until, shrunk.Outcome.Violation.At+time.Second/2)
	again := s.runCase(t, r.scenario, shrunk.Case, "x")
	require.Equal(t, "luck", again.Check)
}

// A run that hangs takes longest of all. It is not run again to leave out nothing.
func TestHangingScenarioIsNotShrunk(t *testing.T) {
	runs := 0
	s := &Suite{Name: "toy", Scenarios: []Scenario{{Name: "TestHangs", Limit: time.Minute,
		Run: func(w *sim.World) {
			runs++
			w.Sleep(time.Hour)
		}}}}
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1}
	res := r.runOnce("", nil)
	require.NotNil(t, res.violation)
	require.Equal(t, "time limit", res.violation.Check)
	require.Nil(t, r.shrink(res))
	require.Equal(t, 1, runs)
}

func TestShrinkStopsWhenTheTimeIsUp(t *testing.T) {
	before := *flags.shrinkBudget
	*flags.shrinkBudget = 0
	defer func() { *flags.shrinkBudget = before }()
	_, shrunk := shrunkToy(t)
	require.True(t, shrunk.Stopped)
	require.LessOrEqual(t, shrunk.Faults, 7)
	require.Contains(t, shrunk.String(), "the time ran out")
}

// Only the first run of this scenario fails. The others would go on for a day of virtual time.
func TestShrinkAbandonsASlowRun(t *testing.T) {
	defer func(before time.Duration) { *flags.shrinkBudget = before }(*flags.shrinkBudget)
	*flags.shrinkBudget = time.Millisecond
	t.Setenv("LAB_TRACES", os.DevNull)
	runs := 0
	sc := Scenario{Name: "TestSlow", Limit: 24 * time.Hour, Run: func(w *sim.World) {
		if runs++; runs == 1 {
			w.Sleep(23 * time.Hour)
			w.Require(false, "luck", "", "out of it")
		}
		for {
			w.Logf("busy")
			w.Sleep(time.Millisecond)
		}
	}}
	r := &runner{t: t, suite: &Suite{Name: "toy"}, scenario: sc, seed: 1}
	res, began := r.run(false), time.Now()
	require.Nil(t, r.shrink(res))
	require.Less(t, time.Since(began), 10*shrinkGracePeriod)
	require.Contains(t, res.Failure, "\n  shrunk  no: the time ran out")
}

// The toy fails with two nodes, too, but the course asks for no such cluster.
func TestShrinkKeepsThreeServersOfCourseCode(t *testing.T) {
	s := toySuite()
	s.isCourseCode = true
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 3}
	shrunk := r.shrink(r.runOnce("", nil))
	require.NotNil(t, shrunk)
	require.Equal(t, []int{3, 2, 1}, []int{shrunk.Case.Nodes, shrunk.Faults, shrunk.Ops})
}

func TestAStoryFitsOnAScreen(t *testing.T) {
	s := &story{storyteller: storyteller{
		describeInEnglish: func(sim.Event) string { return "does something" }}}
	for i := range 100 {
		s.addEvent(sim.Event{At: time.Duration(i), Kind: "report", Node: "n"})
		if i%10 == 0 {
			s.addEvent(sim.Event{At: time.Duration(i), Kind: "began", Text: "0.0s for 1s pause n"})
		}
	}
	text := endStory(s, &result{}).Text(nil)
	require.LessOrEqual(t, strings.Count(text, "\n"), trace.Screenful+12)
	require.Equal(t, 10, strings.Count(text, "FAULT    n is paused (for 1s)"),
		"causes are never left out in favour of effects")
	require.Contains(t, text, "lines left out")
}

func TestACaseKeepsTheSetupThatItFailedIn(t *testing.T) {
	run := func(w *sim.World) {
		varies := w.Varies()
		w.Logf("varies: %v", varies)
		if w.Sleep(time.Second); varies {
			w.Violate("only the usual setup works", "", "this is another")
		}
	}
	s := &Suite{Name: "toy",
		Scenarios: []Scenario{{Name: "TestSetups", Limit: time.Hour, Run: run}}}
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1}
	shrunk := r.shrink(r.runOnce("", nil))
	require.NotNil(t, shrunk)
	var file strings.Builder
	_, err := shrunk.Case.WriteTo(&file)
	require.NoError(t, err)
	require.Regexp(t, `"varied":true,.*"version":2}`, file.String())
	read, err := shrink.Load(strings.NewReader(file.String()))
	require.NoError(t, err)
	require.Contains(t, s.runCase(t, r.scenario, read, "x.case").Failure,
		"this is the same history")
	read.Varied = false
	require.True(t, s.runCase(t, r.scenario, read, "x.case").OK)
}
