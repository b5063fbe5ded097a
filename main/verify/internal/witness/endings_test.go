package witness

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/loop"
)

const childVariable = "WITNESS_CHILD"

// outputOf runs a user's test in a process of its own, since it fails. It returns what go test
// prints, and the exit status.
func outputOf(t *testing.T, test func(*testing.T), flags ...string) (string, int) {
	if os.Getenv(childVariable) != "" {
		t.Run("TestUser", test)
		t.SkipNow()
	}
	t.Parallel()
	only := "-test.run=^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$"
	cmd := exec.CommandContext(t.Context(), os.Args[0],
		append([]string{only, "-test.timeout=2m"}, flags...)...)
	cmd.Env = append(os.Environ(), childVariable+"=1", "LAB_TRACES="+t.TempDir(), "LAB_INJECT=",
		"TMPDIR="+t.TempDir(), "GORACE=atexit_sleep_ms=0")
	out, err := cmd.CombinedOutput()
	require.NotNil(t, cmd.ProcessState, err)
	return string(out), cmd.ProcessState.ExitCode()
}

func suiteOf(seeds int, run func(*sim.World)) *labtest.Suite {
	return &labtest.Suite{Name: "own",
		Scenarios: []labtest.Scenario{{Name: "TestUser", Seeds: seeds, Run: run}}}
}

// Caller is a service that calls a function.
type Caller struct{ f func() }

func (c *Caller) Call(int, *int) { c.f() }

func start(w *sim.World, boot func(*sim.Process) func()) *sim.Machine {
	m := w.AddMachine("a", boot)
	m.Start()
	return m
}

func serve(w *sim.World, f func()) *labrpc.ClientEnd {
	start(w, func(p *sim.Process) func() { p.Serve(&Caller{f}); return nil })
	return w.Dial("client", "a")
}

// places has a scenario for each place in which the kit runs users' code. Most end in the very step
// in which they call f.
var places = map[string]func(w *sim.World, f func()){
	"scenario": func(_ *sim.World, f func()) { f() },
	"actor": func(w *sim.World, f func()) {
		w.Go("client", func(*sim.Actor) { f() })
		w.Wait()
	},
	"ask": func(w *sim.World, f func()) { w.Self().Ask(f) },
	"boot": func(w *sim.World, f func()) {
		start(w, func(*sim.Process) func() { f(); return nil })
	},
	"stop": func(w *sim.World, f func()) {
		start(w, func(*sim.Process) func() { return f }).Crash(disk.Keep)
	},
	"handler": func(w *sim.World, f func()) { serve(w, f).Call("Caller.Call", 1, new(int)) },
	"timer": func(w *sim.World, f func()) {
		start(w, func(p *sim.Process) func() { return p.AfterFunc(1, f) })
		w.Sleep(2)
	},
	"node": func(w *sim.World, f func()) {
		var n *loop.Node
		start(w, func(p *sim.Process) func() { n = loop.Start(p); return n.Close })
		n.Do(f)
	},
	"loop": func(w *sim.World, f func()) {
		start(w, func(p *sim.Process) func() {
			l := loop.New[int](p)
			go l.Run(func(time.Duration, []int) (time.Duration, bool) { f(); return 0, false })
			return l.Close
		})
		w.Sleep(1)
	},
	"callback": func(w *sim.World, f func()) {
		serve(w, func() {}).Go("Caller.Call", 1, new(int), func(error) { f() })
		w.Sleep(time.Second)
	},
	"hook": func(w *sim.World, f func()) {
		w.Net().Hook(func(*labrpc.Message) labrpc.Verdict { f(); return labrpc.Verdict{} })
		serve(w, func() {}).Call("Caller.Call", 1, new(int))
	},
	"watcher": func(w *sim.World, f func()) {
		w.OnMessage(func(*labrpc.Event) { f() })
		serve(w, func() {}).Call("Caller.Call", 1, new(int))
	},
	"invariant": func(w *sim.World, f func()) {
		w.OnEvent(func(sim.Event) { f() })
		w.Logf("the last event")
	},
}

// endings has the ways in which users' code can end a run, and what the report must say.
var endings = map[string]struct {
	do     func(*testing.T, *sim.World)
	report string
	hangs  bool
}{
	"Violate": {report: `check +my rule\n +what +oops`,
		do: func(_ *testing.T, w *sim.World) { w.Violate("my rule", "", "oops") }},
	"require-w": {report: `check +the scenario's assertion\n.*oops`,
		do: func(_ *testing.T, w *sim.World) { require.Fail(w, "oops") }},
	"panic": {report: `check +no panic\n.*panicked: oops`,
		do: func(*testing.T, *sim.World) { panic("oops") }},
	"require-t": {report: `has called t.Fatal.*oops`,
		do: func(t *testing.T, _ *sim.World) { require.Fail(t, "oops") }},
	"assert-t": {report: `don't call t.Errorf.*oops`,
		do: func(t *testing.T, _ *sim.World) { assert.Fail(t, "oops") }},
	"Skip": {report: `has called t.Skip.*Scenario.Skip`,
		do: func(t *testing.T, _ *sim.World) { t.Skip() }},
	"Setenv": {report: `before Suite.Test`,
		do: func(t *testing.T, _ *sim.World) { t.Setenv("A", "b") }},
	"Parallel": {report: `before Suite.Test`,
		do: func(t *testing.T, _ *sim.World) { t.Parallel() }},
	"deadlock": {report: `check +virtual time goes on`, hangs: true,
		do: func(*testing.T, *sim.World) {
			var mu sync.Mutex
			for {
				mu.Lock()
			}
		}},
	"spin": {report: `check +virtual time goes on`, hangs: true,
		do: func(*testing.T, *sim.World) {
			for {
				runtime.Gosched()
			}
		}},
	"block": {report: `check +(time limit|nothing is left running|virtual time goes on)`,
		do: func(*testing.T, *sim.World) { select {} }},
}

func TestEachEndingInEachPlaceIsReported(t *testing.T) {
	for place, scenario := range places {
		for name, ending := range endings {
			t.Run(place+"-"+name, func(t *testing.T) {
				flags := []string{"-lab.seed=3"}
				if ending.hangs {
					tier.Long(t, "it takes real time to see that a run hangs")
					flags = append(flags, "-lab.patience=300ms")
				}
				out, status := outputOf(t, func(t *testing.T) {
					suiteOf(1, func(w *sim.World) {
						scenario(w, func() { ending.do(t, w) })
					}).Test(t)
				}, flags...)
				if name == "assert-t" && strings.Contains(out, "A run may have failed t") {
					require.Contains(t, out, "don't call t.Errorf") // under -race, without a seed
					return
				}
				require.Regexp(t, `(?s)^own/TestUser seed=3 failed\n.*`+ending.report, out)
				require.Contains(t, out, "-lab.seed=3")
				require.Equal(t, 1, status, out)
			})
		}
	}
}

func running(run func(*testing.T, *sim.World)) func(*testing.T) {
	return func(t *testing.T) { suiteOf(1, func(w *sim.World) { run(t, w) }).Test(t) }
}

func breakRule(w *sim.World) {
	start(w, func(p *sim.Process) func() { p.Report("state", 1); return nil })
	w.Sleep(time.Second)
	w.Violate("my rule", "", "oops")
}

func withModel(step func(*testing.T)) func(*testing.T) {
	return running(func(t *testing.T, w *sim.World) {
		model := porcupine.Model{Init: func() any { return 0 },
			Step: func(_, _, _ any) (bool, any) { step(t); return true, 0 }}
		sim.NewHistory(w, model).Invoke(0, 1)(1)
	})
}

func withStoryteller(tell func() func(sim.Event) string) func(*testing.T) {
	return func(t *testing.T) {
		suite := suiteOf(1, breakRule)
		suite.Tell = tell
		suite.Test(t)
	}
}

func TestOtherEndingsAreReported(t *testing.T) {
	runs := 0
	for name, c := range map[string]struct {
		test   func(*testing.T)
		flags  []string
		report string
	}{
		"Goexit": {report: "has called runtime.Goexit",
			test: running(func(*testing.T, *sim.World) { runtime.Goexit() })},
		"no-Run": {report: "has no function Run", test: suiteOf(1, nil).Test},
		"in-a-bubble": {report: "outside of synctest.Test",
			test: func(t *testing.T) { synctest.Test(t, suiteOf(1, breakRule).Test) }},
		"second-run": {report: `its second run broke "once"`,
			test: running(func(_ *testing.T, w *sim.World) {
				runs++
				w.Require(runs == 1, "once", "", "twice")
			})},
		"last-stop-panics": {report: "the stop of a panicked: oops",
			test: running(func(_ *testing.T, w *sim.World) {
				start(w, func(*sim.Process) func() { return func() { panic("oops") } })
			})},
		"own-goroutine-panics": {report: "panic: oops.*own/TestUser seed=1",
			test: running(func(_ *testing.T, w *sim.World) {
				go panic("oops")
				w.Sleep(1)
			})},
		"Fatal-on-own-goroutine": {report: "A run may have failed t",
			test: running(func(t *testing.T, _ *sim.World) {
				go endings["require-t"].do(t, nil)
				select {}
			})},
		"callback-panics-under-stalls": {report: "check +no panic", test: func(t *testing.T) {
			stall.Enable()
			suite := suiteOf(1, func(w *sim.World) {
				places["callback"](w, func() { panic("oops") })
			})
			suite.Scenarios[0].Stalls = sim.LongStalls
			suite.Test(t)
		}},
		"last-step-of-recovery": {report: "check +my rule", flags: []string{"-lab.inject=drop=1%"},
			test: running(func(_ *testing.T, w *sim.World) {
				w.OnLoad(func() func() { return func() {} })
				w.OnRecovery(func() {
					places["invariant"](w, func() { w.Violate("my rule", "", "oops") })
				})
			})},
		"Errorf-in-many-seeds": {report: "don't call t.Errorf", test: func(t *testing.T) {
			suiteOf(9, func(*sim.World) { t.Error("oops") }).Test(t)
		}},
		"Errorf-under-added-faults": {report: "failed through t|[1-9] failed",
			flags: []string{"-lab.inject=drop=1%", "-lab.seeds=9"}, test: func(t *testing.T) {
				suiteOf(9, func(*sim.World) { t.Error("oops") }).Test(t)
			}},
		"skew-without-Machines": {report: `call labtest.Can\(labtest.Machines\)\(&suite\)`,
			flags: []string{"-lab.inject=clock-skew"}, test: suiteOf(1, breakRule).Test},
		"Errorf-on-the-parent": {report: "don't call t.Errorf", test: func(t *testing.T) {
			suiteOf(1, func(*sim.World) { t.Error("oops") }).Run(t)
		}},
		"Fatal-on-the-parent": {report: "has called t.Fatal", test: func(t *testing.T) {
			suiteOf(1, func(*sim.World) { t.Fatal("oops") }).Run(t)
		}},
		"model-panics": {report: "the model panicked: oops",
			test: withModel(func(*testing.T) { panic("oops") })},
		"model-calls-Fatal": {report: "Step has ended its goroutine",
			test: withModel(func(t *testing.T) { t.Fatal("oops") })},

		// What explains a failure can't take its verdict away.
		"Tell-panics": {report: "check +my rule.*Suite.Tell has failed: panic: no words",
			test: withStoryteller(func() func(sim.Event) string { panic("no words") })},
		"storyteller-panics": {report: "check +my rule.*Suite.Tell has failed: panic: no words",
			flags: []string{"-lab.trace=" + t.TempDir()},
			test: withStoryteller(func() func(sim.Event) string {
				return func(sim.Event) string { panic("no words") }
			})},
		"no-folder-for-files": {report: "check +my rule.*There is no trace.*shrunk +no: ",
			flags: []string{"-lab.shrink", "-lab.trace=" + os.Args[0]},
			test:  suiteOf(1, breakRule).Test},
		"shrinking-ends-the-process": {report: `seed=1 broke "my rule"`,
			flags: []string{"-lab.shrink"},
			test: running(func(_ *testing.T, w *sim.World) {
				if runs++; runs > 2 {
					os.Exit(3)
				}
				breakRule(w)
			})},
	} {
		t.Run(name, func(t *testing.T) {
			out, status := outputOf(t, c.test, c.flags...)
			require.Regexp(t, "(?s)"+c.report, out)
			require.NotZero(t, status, out)
		})
	}
}

func TestHabitsThatWork(t *testing.T) {
	calm := func(w *sim.World) { w.Sleep(time.Minute) }
	for name, test := range map[string]func(*testing.T){
		"Parallel":       func(t *testing.T) { t.Parallel(); suiteOf(1, calm).Test(t) },
		"Setenv":         func(t *testing.T) { t.Setenv("A", "b"); suiteOf(1, calm).Test(t) },
		"Setenv-and-Run": func(t *testing.T) { t.Setenv("A", "b"); suiteOf(1, calm).Run(t) },
		"Log-and-TempDir": running(func(t *testing.T, _ *sim.World) {
			t.Cleanup(func() {})
			t.Log(t.TempDir())
		}),
		"Context": running(func(t *testing.T, _ *sim.World) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			<-ctx.Done()
		}),
		"zero-Config": func(t *testing.T) {
			outcome := sim.Run(t, sim.Config{}, calm)
			require.Nil(t, outcome.Violation)
			require.Equal(t, time.Minute, outcome.Ended)
		},
		"panic-after-a-crash": running(func(_ *testing.T, w *sim.World) {
			places["node"](w, func() {
				w.Machine("a").Disk().CrashAtWrite(1, disk.Lose)
				panic(sim.Calling().Open().Append("log", nil))
			})
		}),
	} {
		t.Run(name, func(t *testing.T) {
			out, status := outputOf(t, test, "-test.v")
			require.Zero(t, status, out)
			require.Regexp(t, `--- PASS: \S+/TestUser `, out)
		})
	}
}

func TestTheSummarySaysWhatRunsDidUnderAddedFaults(t *testing.T) {
	out, _ := outputOf(t, suiteOf(10, func(w *sim.World) {
		end := serve(w, func() {})
		w.OnRecovery(func() {})
		w.Sleep(time.Second)
		if w.Seed() > 1 {
			end.Call("Caller.Call", 1, new(int))
		}
		w.Require(w.Seed() < 7, "my rule", "", "oops")
		w.Require(w.Seed() < 4 || w.Counter("fault:link") == 0, "liveness", "", "too slow")
	}).Test, "-lab.inject=delay=10ms", "-lab.seeds=10")
	require.Contains(t, out, "of 10 runs, 2 ran all their own steps, 3 were cut short and had "+
		"at most the standard load, 1 met no fault, 4 failed\n")
}
