package labtest

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// Echo is a service that answers what it is told.
type Echo struct{ process *sim.Process }

type EchoArgs struct{ Text string }
type EchoReply struct{ Text string }

func (e *Echo) Say(args *EchoArgs, reply *EchoReply) {
	e.process.Report("called", args.Text)
	reply.Text = args.Text
}

// addEchoes adds and starts machines echo/0, echo/1 …
func addEchoes(w *sim.World, count int) {
	for i := range count {
		w.AddMachine(fmt.Sprintf("echo/%d", i), func(p *sim.Process) func() {
			p.Serve(&Echo{p})
			return nil
		}).Start()
	}
}

func requireOK(t *testing.T, res *result) {
	t.Helper()
	require.Empty(t, res.outcome.Frozen)
	if res.violation != nil {
		t.Fatal(res.violation)
	}
}

// freeze is a scenario that stops virtual time: a goroutine sleeps with a mutex that another one
// wants.
func freeze(w *sim.World) {
	var mu sync.Mutex
	w.Go("sleeper", func(a *sim.Actor) {
		mu.Lock()
		defer mu.Unlock()
		a.Sleep(time.Second)
	})
	w.Sleep(time.Millisecond)
	mu.Lock()
	defer mu.Unlock()
}

func TestSelfCheckCatchesARace(t *testing.T) {
	runs := 0
	r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1,
		scenario: Scenario{Name: t.Name(), Limit: time.Hour, Run: func(w *sim.World) {
			runs++
			addEchoes(w, 1)
			w.Sleep(time.Second)
			w.Logf("run %d", runs) // what a run must not know
		}}}
	res := r.run(true)
	require.False(t, res.OK)
	require.Contains(t, res.Failure, "one seed, one history")
	require.Contains(t, res.Failure, "run 1")
	require.Contains(t, res.Failure, "run 2")
	require.Contains(t, res.Failure, "labtest.MayDiffer()")
}

func TestViolationIsReportedOnceWithAllOneNeeds(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 7,
		scenario: Scenario{Name: t.Name(), Limit: time.Hour, Run: func(w *sim.World) {
			addEchoes(w, 2)
			w.OnEvent(func(e sim.Event) {
				if e.Kind == "report" {
					w.Violate("silence", "§0", "%s spoke", e.Node)
				}
			})
			w.Go("client", func(a *sim.Actor) {
				a.Dial("echo/1").Call("Echo.Say", EchoArgs{"hello"}, &EchoReply{})
				a.Sleep(time.Second)
				t.Error("the client went on after the violation")
			})
			w.Inject(fault.Schedule{{Kind: "clients", Nodes: []string{"echo/0"}}})
			w.Sleep(time.Minute)
		}}}
	res := r.run(false)
	require.False(t, res.OK)
	for _, part := range []string{"silence", "§0", "echo/1 spoke", "seed=7", "-lab.seed=7",
		"./labrpc/labtest", "TestViolationIsReportedOnceWithAllOneNeeds", ".jsonl",
		"echo/1 receives Say", "faults.jsonl", "clients are cut off from echo/0"} {
		require.Contains(t, res.Failure, part)
	}
}

// Tests of one package may run the same suite, and other packages do. None overwrites the traces
// of another.
func TestEachTestHasItsTraces(t *testing.T) {
	t.Setenv("LAB_TRACES", "")
	s := &Suite{Name: "kit"}
	sc := Scenario{Name: "TestIt", Limit: time.Hour,
		Run: func(w *sim.World) { w.Violate("silence", "", "somebody spoke") }}
	traces := map[string]bool{}
	for _, name := range []string{"One", "Two"} {
		t.Run(name, func(t *testing.T) {
			t.Run(sc.Name, func(t *testing.T) {
				res := (&runner{t: t, suite: s, scenario: sc, seed: 1}).run(false)
				require.FileExists(t, res.evidence.tracePath)
				require.Contains(t, res.evidence.tracePath, fmt.Sprintf("-%d/kit-", os.Getpid()))
				traces[res.evidence.tracePath] = true
			})
		})
	}
	require.Len(t, traces, 2)
}

// A report names no trace that could not be written, but says why.
func TestTraceThatCannotBeWritten(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o644))
	t.Setenv("LAB_TRACES", file)
	r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1,
		scenario: Scenario{Name: t.Name(), Limit: time.Hour,
			Run: func(w *sim.World) { w.Violate("silence", "", "somebody spoke") }}}
	res := r.run(false)
	require.NotContains(t, res.Failure, "\n  trace ")
	require.Contains(t, res.Failure, "(There is no trace: mkdir "+file)
}

// A failed seed runs a second time only for its trace.
func TestNoTraceWanted(t *testing.T) {
	t.Setenv("LAB_TRACES", os.DevNull)
	runs := 0
	r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1,
		scenario: Scenario{Name: t.Name(), Limit: time.Hour, Run: func(w *sim.World) {
			runs++
			w.Violate("silence", "", "somebody spoke")
		}}}
	res := r.run(false)
	require.Contains(t, res.Failure, "somebody spoke")
	require.NotContains(t, res.Failure, "trace ")
	require.Equal(t, 1, runs)
}

// A run that hangs, in real or in virtual time, is the end of its scenario: the other seeds would
// hang, too.
func TestHangingEndsTheScenario(t *testing.T) {
	t.Setenv("LAB_TRACES", os.DevNull)
	for check, hang := range map[string]func(*sim.World){
		sim.TimeGoesOn: freeze, sim.TimeLimit: func(w *sim.World) { w.Sleep(2 * time.Hour) },
	} {
		var runs atomic.Int32
		s := &Suite{Name: "kit", MayDiffer: true}
		sc := Scenario{Name: t.Name(), Seeds: 100, Limit: time.Hour, Run: func(w *sim.World) {
			runs.Add(1)
			hang(w)
		}}
		results := s.runSeeds(t, sc, nil)
		require.LessOrEqual(t, int(runs.Load()), runtime.GOMAXPROCS(0))
		require.Len(t, results, int(runs.Load()))
		for _, r := range results {
			require.Equal(t, check, r.Check)
		}
	}
}

func TestSeedsBeginAtOne(t *testing.T) {
	for _, flag := range []string{"-lab.seed", "-lab.seeds"} {
		out, err := runTestProcess(t.Context(), "TestForeign", flag+"=0")
		require.Error(t, err, out)
		require.Contains(t, out, flag+" must be 1 or more, not 0\n")
	}
}

// Ticket is a service that gives every caller another number.
type Ticket struct{ next int }

func (s *Ticket) Take(_ *EchoArgs, reply *EchoReply) {
	s.next++
	reply.Text = fmt.Sprint(s.next)
}

// queue is a scenario in which goroutines of a process make the same call through one end, at the
// same instants, and each notes its own answer.
func queue(w *sim.World) {
	w.AddMachine("srv", func(p *sim.Process) func() {
		p.Serve(&Ticket{})
		return nil
	}).Start()
	w.AddMachine("a", func(p *sim.Process) func() {
		end := p.Dial("srv")
		for i := range 8 {
			go func() {
				for range 5 {
					var reply EchoReply
					ok := end.Call("Ticket.Take", &EchoArgs{}, &reply)
					w.Record(sim.Event{Kind: "note", Node: fmt.Sprint("a/", i),
						Text: fmt.Sprint(ok, reply.Text)})
					time.Sleep(time.Second)
				}
			}()
		}
		return nil
	}).Start()
	w.Sleep(10 * time.Second)
}

// Goroutines that share an end and make the same call can't be told apart. If the answers differ,
// the self-check says so, and what to do.
func TestSelfCheckNamesCallsThatAreAlike(t *testing.T) {
	for range 100 {
		sc := Scenario{Name: t.Name(), Limit: time.Hour, Run: queue}
		r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1, scenario: sc}
		if res := r.run(true); !res.OK {
			require.Contains(t, res.Failure, "one seed, one history")
			require.Contains(t, res.Failure, "a called Ticket.Take of srv several times")
			require.Contains(t, res.Failure, "an end of its own")
			return
		}
	}
	t.Fatal("the runs never differed")
}

// A scenario that must break passes when it does, and the other seeds need not run.
func TestBreaks(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	sc := Scenario{Name: t.Name(), Breaks: true, Seeds: 100, Limit: time.Hour,
		Run: func(w *sim.World) {
			w.AtLeastOverall("operations", 1000)
			w.Sleep(time.Second)
			switch w.Seed() {
			case 2:
				panic("a bug is a bug")
			case 3:
				w.FailCheck(sim.CheckModelled, "no verdict is no violation")
			case 40:
				w.Violate("the bound", "§1", "one fault too many")
			}
		}}
	results := (&Suite{Name: "kit"}).runSeeds(t, sc, nil)
	require.Less(t, len(results), 100)
	for _, r := range results {
		require.Equal(t, r.Seed != 2 && r.Seed != 3, r.OK, r.Seed)
		require.Equal(t, r.Seed == 40, r.Counters[countExpectedViolations] > 0, r.Seed)
		require.Equal(t, map[string]int64{countExpectedViolations: 1}, r.Overall)
	}
}
