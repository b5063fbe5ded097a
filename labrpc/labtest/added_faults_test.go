package labtest

import (
	"bytes"
	"fmt"
	"os"
	"strings"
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

type Lives struct{ n int }

func (l *Lives) Count(_ int, n *int) { *n = l.n }

// withFaults returns a runner for a scenario that can ask a server how often it has started. The
// answer is 0 if the call fails.
func withFaults(t *testing.T, faults string, run func(w *sim.World, ask func() int)) *runner {
	t.Setenv("LAB_TRACES", os.DevNull)
	r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1}
	require.NoError(t, r.addedFaults.Set(faults))
	r.scenario = Scenario{Name: "TestIt", Limit: 2 * time.Minute, Run: func(w *sim.World) {
		w.Redeclare(sim.Check{Name: "cheap", Kind: contract.Cost})
		w.Redeclare(sim.Check{Name: "as planned", Scripted: true})
		w.AddMachine("server", func(p *sim.Process) func() {
			p.Serve(&Lives{w.Machine("server").Incarnation()})
			return nil
		}).Start()
		end := w.Dial("client", "server")
		run(w, func() (n int) {
			w.Sleep(time.Second)
			end.Call("Lives.Count", 0, &n)
			return n
		})
	}}
	return r
}

func TestAddedFaultsLeaveOnlySafetyToJudge(t *testing.T) {
	for check, counts := range map[string]bool{"safe": true, sim.NoDeadlock: true,
		"liveness": false, "cheap": false, "as planned": false, "the scenario's assertion": false} {
		res := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
			w.OnRecovery(func() { w.Require(ask()+ask() == 2, "liveness", "", "no answer") })
			if ask() == 0 {
				w.Net().Hook(func(*labrpc.Message) labrpc.Verdict {
					return labrpc.Verdict{Drop: true}
				})
				w.Violate(check, "", "no answer")
			}
			w.Sleep(time.Millisecond)
			w.Count("went on")
		}).run(true)
		require.Equal(t, counts, !res.OK, check)
		require.Equal(t, counts, res.Counters[contract.Unjudged+check] == 0, check)
		require.Equal(t, counts, res.Counters[contract.Recovered] == 0, check)
		require.Zero(t, res.Counters["went on"])
	}
}

func TestNoProgressAfterAddedFaultsFailsAndShrinks(t *testing.T) {
	r := withFaults(t, "crash=200ms,delay=5ms", func(w *sim.World, ask func() int) {
		check := func() { w.Require(ask() == 1, "liveness", "", "a restart has ruined it") }
		w.OnRecovery(check)
		check()
	})
	res := r.run(false)
	require.Equal(t, "liveness", res.Check)
	require.Contains(t, res.Repro, "-lab.inject=delay=5ms,crash=200ms")

	var file bytes.Buffer
	_, err := r.shrink(res).Case.WriteTo(&file)
	require.NoError(t, err)
	saved, err := shrink.Load(&file)
	require.NoError(t, err)
	require.Equal(t, r.addedFaults, saved.Added)
	require.Len(t, saved.Faults, 1)
	again := r.suite.runCase(t, r.scenario, saved, "x.case")
	require.Equal(t, "liveness", again.Check)
	require.Equal(t, saved.Digest, again.Digest)
}

func TestAddedFaultsEndAtHealOnlyWithoutACheckOfProgress(t *testing.T) {
	for _, has := range []bool{true, false} {
		res := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
			if has {
				w.OnRecovery(func() {})
			}
			first := ask()
			w.Heal()
			w.Add("answers", int64(ask()))
			w.Require(first > 0, "liveness", "", "stuck")
		}).run(false)
		require.Equal(t, has, res.OK)
		require.Equal(t, has, res.Counters["answers"] == 0)
	}
}

func TestAddedFaultsEndInTimeAndSpareMachines(t *testing.T) {
	var answers []int
	withFaults(t, "drop=100%,crash=10ms,for=1500ms", func(w *sim.World, ask func() int) {
		w.Machine("server").Spare()
		answers = []int{ask(), ask()}
	}).run(false)
	require.Equal(t, []int{0, 1}, answers)
}

func TestLongScriptIsCutShortOnlyForALoad(t *testing.T) {
	for _, c := range []struct {
		name    string
		load    bool
		span    time.Duration
		answers int64 // to the script
	}{{"neither", false, 0, 30}, {"load", true, 0, 0}, {"span", false, 10 * time.Second, 0}} {
		r := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
			w.OnRecovery(func() {})
			if c.load {
				w.OnLoad(func() func() { return func() {} })
			}
			w.Sleep(58 * time.Second)
			w.Add("answers", int64(ask())) // within the first minute
			for range 30 {
				w.Add("answers", int64(ask()))
			}
		})
		r.suite.Span = c.span
		res := r.run(false)
		require.True(t, res.OK, res.Failure)
		require.Equal(t, c.answers, res.Counters["answers"], c.name)
	}
}

func TestOnlyAPanicOfTheScenarioItselfIsSetAside(t *testing.T) {
	for _, inCode := range []bool{true, false} {
		res := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
			if ask() > 0 {
				return
			} else if inCode {
				(*labrpc.Network)(nil).Heal()
			}
			panic("the server is down")
		}).run(false)
		require.Equal(t, inCode, !res.OK)
		require.Zero(t, res.Counters[contract.Recovered])
		require.Equal(t, inCode, res.Untried == "")
	}
}

func TestAPanicOfAFixturesScenarioIsSetAside(t *testing.T) {
	res := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
		fixture := Fixture[int, int]{Start: func(*sim.World, int) int { return ask() }}
		fixture.run(w, Spec[int, int]{Run: func(answer int) {
			if answer == 0 {
				panic("the server is down")
			}
		}})
	}).run(false)
	require.True(t, res.OK)
	require.NotEmpty(t, res.Untried)
}

func TestAddedFaultsHideNoFailure(t *testing.T) {
	res := withFaults(t, "delay=1ms", func(w *sim.World, ask func() int) {
		ask()
		w.Violate("cheap", "", "it never is")
	}).run(false)
	require.Equal(t, "cheap", res.Check)
	require.NotContains(t, res.Repro, "inject")
}

func TestWaitingClientMustBeAnsweredAfterAddedFaults(t *testing.T) {
	r := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
		w.OnRecovery(func() {})
		if ask() == 0 {
			sim.NewHistory(w, porcupine.Model{}).Invoke(3, 1)
			select {}
		}
	})
	require.Contains(t, r.run(false).Failure, "client/3 still waits")
}

func TestLoadRunsUnderTheFaultsAndFinishesWithoutThem(t *testing.T) {
	for _, cutShort := range []bool{true, false} {
		res := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
			w.OnRecovery(func() {})
			w.OnLoad(func() func() {
				began := w.Now()
				w.Add("during", int64(ask()))
				return func() {
					w.Add("seconds", int64((w.Now()-began)/time.Second))
					w.Add("after", int64(ask()))
				}
			})
			w.Require(ask() > 0 || !cutShort, "liveness", "", "no answer")
		}).run(true)
		require.True(t, res.OK, res.Failure)
		require.Subset(t, res.Counters, map[string]int64{"during": 0, "seconds": 10, "after": 1,
			contract.Recovered: 1, contract.Idle: 1})
	}
}

func TestSafetyIsJudgedUnderTheLoad(t *testing.T) {
	r := withFaults(t, "churn", func(w *sim.World, ask func() int) {
		w.OnRecovery(func() {})
		w.OnLoad(func() func() {
			w.Go("client", func(*sim.Actor) {
				for w.Machine("server").Incarnation() < 3 {
					time.Sleep(time.Second)
				}
				w.Violate("safe", "", "it has restarted twice")
			})
			return func() {}
		})
	})
	r.scenario.Limit, r.suite.MayLeak = time.Minute, true
	res := r.run(false)
	require.Equal(t, "safe", res.Check)
	require.Zero(t, res.Counters[contract.Recovered])
}

func TestAddedFaultsAndTheScriptDoNotUndoEachOther(t *testing.T) {
	for faults, stop := range map[string]func(*sim.Machine){
		"crash=2s": func(m *sim.Machine) { m.Crash(disk.Keep) }, "pauses": (*sim.Machine).Pause} {
		var ran []bool
		withFaults(t, faults, func(w *sim.World, _ func() int) {
			w.OnRecovery(func() {})
			m := w.Machine("server")
			runs := func() bool { return m.Up() && !m.Paused() }
			w.Eventually(time.Minute, func() bool { return !runs() })
			w.Heal()
			ran = append(ran, runs())
			stop(m)
			ran = append(ran, w.Eventually(10*time.Second, runs))
			w.Heal()
			ran = append(ran, w.Eventually(10*time.Second, runs))
		}).run(false)
		require.Equal(t, []bool{false, false, true}, ran, faults)
	}
}

func TestOnlySparingShieldsFromAddedFaults(t *testing.T) {
	for _, spared := range []bool{true, false} {
		res := withFaults(t, "drop=100%,crash=100ms", func(w *sim.World, ask func() int) {
			w.AddMachine("victim", func(*sim.Process) func() { return nil }).Start()
			if w.Inject(fault.Schedule{{Kind: "quorum", Nodes: []string{"server"}}}); spared {
				w.SpareFrom("*", "server")
			}
			w.Add("lives", int64(ask()))
		}).run(false)
		require.Equal(t, spared, res.Counters["lives"] == 1)
	}
}

func TestHooksOfAStoppedScriptDoNoHarm(t *testing.T) {
	res := withFaults(t, "drop=100%", func(w *sim.World, ask func() int) {
		w.OnRecovery(func() { w.Require(ask()+ask() == 2, "liveness", "", "no answer") })
		if ask() == 0 {
			w.OnEvent(func(e sim.Event) {
				if e.Kind == "returned" {
					w.Go("trap", func(*sim.Actor) { w.Machine("server").Crash(disk.Keep) })
				}
			})
			w.Require(false, "liveness", "", "no answer")
		}
	}).run(false)
	require.True(t, res.OK, res.Failure)
}

// Each group's leadership moves on every second, and nobody leads at first.
func TestCrashLeaderCrashesWhoeverLeads(t *testing.T) {
	const firstElection = 5 * time.Second
	r := withFaults(t, "crash=leader", func(w *sim.World, _ func() int) {
		leaderOf := func(group string) string {
			return fmt.Sprintf("%s/%d", group, w.Now()/time.Second%4)
		}
		for _, group := range []string{"a", "b", "spared"} {
			for i := range 4 {
				m := w.AddMachine(fmt.Sprint(group, "/", i), func(*sim.Process) func() {
					return nil
				})
				m.Start()
				if group == "spared" {
					m.Spare()
				}
			}
			w.AddLeaderFinder(func(*sim.Actor) (string, bool) {
				w.Count("searches")
				return leaderOf(group), w.Now() >= firstElection
			})
		}
		w.OnEvent(func(e sim.Event) {
			if e.Kind == trace.KindCrash {
				group, _, _ := strings.Cut(e.Node, "/")
				w.Require(e.Node == leaderOf(group), "only leaders crash", "", "%s", e.Node)
				w.Count("crashes in " + group)
			}
		})
		w.Sleep(firstElection + 29*time.Second)
		w.Violate("the end", "", "so that the run has a case")
	})
	res := r.run(false)
	require.Equal(t, "the end", res.Check)
	require.Contains(t, res.Repro, "-lab.inject=crash=leader")
	inA, inB := res.Counters["crashes in a"], res.Counters["crashes in b"]
	require.Positive(t, min(inA, inB))
	require.EqualValues(t, 10, inA+inB)
	require.Zero(t, res.Counters["crashes in spared"])

	shrunk := r.shrink(res).Case
	require.Empty(t, shrunk.Faults)
	again := r.suite.runCase(t, r.scenario, shrunk, "x.case")
	require.Zero(t, again.Counters["crashes in a"], "a case has no faults but those that it lists")
	require.Equal(t, res.Counters["searches"], again.Counters["searches"])
}
