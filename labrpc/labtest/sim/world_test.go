package sim

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/internal/bubble"
)

// Echo is a service whose handler counts its calls; all nodes of the tests below run one.
type Echo struct {
	mu    sync.Mutex
	node  *Process
	calls int
}

type EchoArgs struct{ Text string }
type EchoReply struct{ Text string }

func (e *Echo) Say(args *EchoArgs, reply *EchoReply) {
	e.mu.Lock()
	e.calls++
	calls := e.calls
	e.mu.Unlock()
	e.node.Report("called", struct{ Calls int }{calls})
	reply.Text = args.Text
}

func bootEcho(n *Process) func() {
	n.Serve(&Echo{node: n})
	return func() {}
}

// addEchoes adds and starts nodes echo/0, echo/1 …
func addEchoes(w *World, count int) {
	for i := range count {
		w.AddMachine(fmt.Sprintf("echo/%d", i), bootEcho).Start()
	}
}

// runOnce runs a scenario once, with seed 1.
func runOnce(t *testing.T, scenario func(*World)) (*Outcome, *World) {
	return runAs(t, Config{Seed: 1}, scenario)
}

// runAs runs a scenario, and returns its world, too.
func runAs(t *testing.T, c Config, scenario func(*World)) (o *Outcome, w *World) {
	c.Label, c.Scenario = t.Name(), t.Name()
	c.Limit, c.Patience = time.Hour, 30*time.Second
	o = Run(t, c, func(world *World) {
		w = world
		scenario(w)
	})
	return o, w
}

// requireOK fails t unless the run went well.
func requireOK(t *testing.T, o *Outcome) {
	t.Helper()
	require.Empty(t, o.Frozen)
	if o.Violation != nil {
		t.Fatal(o.Violation)
	}
}

// bustle is a scenario with much going on at once: clients that call in the same instants,
// tickers on the nodes, and a crash.
func bustle(w *World) {
	addEchoes(w, 3)
	for c := range 5 {
		name := fmt.Sprintf("client/%d", c)
		w.Go(name, func(a *Actor) {
			for i := range 20 {
				to := fmt.Sprintf("echo/%d", w.Rand(name).IntN(3))
				var reply EchoReply
				if a.Dial(to).Call("Echo.Say", &EchoArgs{Text: fmt.Sprint(i)}, &reply) {
					w.Count("ok")
				}
				a.Sleep(10 * time.Millisecond)
			}
		})
	}
	w.Sleep(100 * time.Millisecond)
	w.Machine("echo/1").Crash(disk.Lose)
	w.Sleep(50 * time.Millisecond)
	w.Machine("echo/1").Start()
	w.Wait()
}

func TestOneSeedOneHistory(t *testing.T) {
	res, w := runOnce(t, bustle)
	requireOK(t, res)
	require.Greater(t, w.Counter("ok"), int64(60))
	require.Greater(t, w.Counter("failed"), int64(0), "calls to the crashed node fail")
	for range 30 {
		again, _ := runOnce(t, bustle)
		require.Equal(t, res.Digest, again.Digest)
	}
	res2, _ := runAs(t, Config{Seed: 2}, bustle)
	require.NotEqual(t, res.Digest, res2.Digest)
}

func TestVacuityIsAFailure(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		w.AtLeast("miracles", 1)
		w.Sleep(time.Second)
	})
	require.ErrorContains(t, res.Violation, `"miracles" happened 0 times`)
}

func TestAssertionEndsTheRun(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		w.Go("actor", func(*Actor) { require.Equal(w, 1, 2, "sums") })
		w.Sleep(time.Hour - 1)
	})
	require.ErrorContains(t, res.Violation, "sums")
	require.Less(t, time.Duration(res.Ended), time.Minute)
}

func TestPanicAndTimeLimitAreViolations(t *testing.T) {
	res, _ := runOnce(t, func(w *World) { panic("oh no") })
	require.ErrorContains(t, res.Violation, "oh no")
	res, _ = runOnce(t, func(w *World) { <-make(chan int) })
	require.ErrorContains(t, res.Violation, "time limit")
	require.Regexp(t, `"the scenario" is in .*world_test\.go:\d+`,
		res.Violation.Failure.What.String())
}

func TestOneWayMessageWithoutHandlerIsAViolation(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		w.AddMachine("a", func(p *Process) func() { p.Serve(&Echo{}); return nil }).Start()
		w.Dial("client/0", "a").Send("Echo.Sya", &EchoArgs{})
		w.Sleep(time.Hour - 1)
	})
	require.ErrorContains(t, res.Violation, `Echo has no handler "Sya"`)
	require.Less(t, res.Ended, time.Minute)
}

func waitForEver() { <-make(chan int) }

func TestLeakingNodeIsNamed(t *testing.T) {
	leaky := func(w *World) {
		w.AddMachine("leaky", func(*Process) func() {
			go waitForEver()
			return func() {}
		}).Start()
		w.Sleep(time.Second)
	}
	res, _ := runOnce(t, leaky)
	require.ErrorContains(t, res.Violation, "waitForEver")
	require.ErrorContains(t, res.Violation, "labtest.MayLeak()")
	res, _ = runAs(t, Config{MayLeak: true}, leaky)
	require.Nil(t, res.Violation)
}

func TestLeakThatCouldNotBeCheckedIsNoPass(t *testing.T) {
	_, w := runOnce(t, func(*World) {})
	v := w.finalVerdict(bubble.Outcome{Unchecked: contract.Verbatim("the dump is unreadable")})
	require.ErrorContains(t, v, "the dump is unreadable")
	require.Equal(t, contract.Modelled, v.Check)
}

func TestPausedNodeNeitherHearsNorSpeaks(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		addEchoes(w, 1)
		n := w.Machine("echo/0")
		n.Pause()
		var answered time.Duration
		w.Go("client", func(a *Actor) {
			require.True(w, a.Dial("echo/0").Call("Echo.Say", EchoArgs{}, &EchoReply{}))
			answered = w.Now()
		})
		passed := false
		w.Go("loop", func(*Actor) { n.Process().Gate(); passed = true })
		w.Sleep(5 * time.Second)
		require.Zero(w, answered)
		require.False(w, passed)
		n.Resume()
		w.Wait()
		require.Greater(w, answered, 5*time.Second)
		require.True(w, passed)
	})
	requireOK(t, res)
}

// Two sleepers of one name that wake at one instant have no order. One sleeper may wake there
// twice.
func TestSleepersOfOneName(t *testing.T) {
	sleep := func(times int, sleepers ...string) func(*World) {
		return func(w *World) {
			for _, name := range sleepers {
				w.Go("client/"+name, func(*Actor) {
					for range times {
						(&Actor{w, "client"}).Sleep(0)
					}
				})
			}
			w.Wait()
		}
	}
	res, _ := runOnce(t, sleep(3, "a"))
	requireOK(t, res)
	res, _ = runOnce(t, sleep(1, "a", "b"))
	require.NotNil(t, res.Violation)
	require.Contains(t, res.Violation.Failure.What.String(), `Two goroutines sleep as "client"`)
}

func TestStreamsAreNamed(t *testing.T) {
	var first, second []uint64
	draw := func(to *[]uint64, names ...string) func(*World) {
		return func(w *World) {
			for _, name := range names {
				n := w.Rand(name).Uint64()
				if name == "a" {
					*to = append(*to, n)
				}
			}
		}
	}
	runOnce(t, draw(&first, "a", "b", "a"))
	runOnce(t, draw(&second, "b", "a", "b", "c", "a"))
	require.Equal(t, first, second, "what others draw changes nothing")
	require.NotEqual(t, first[0], first[1])
}

func TestActorsThatAreWokenTogetherTakeTurns(t *testing.T) {
	scenario := func(w *World) {
		gong := make(chan struct{})
		for i := range 8 {
			w.Go(fmt.Sprintf("client/%d", i), func(a *Actor) {
				done := make(chan bool)
				go func() { // whose handle it is counts, not who started what
					<-gong // all are woken in one step
					for range 5 {
						a.Sleep(10 * time.Millisecond)
						w.Logf("%s", a.Name())
					}
					close(done)
				}()
				<-done
			})
		}
		w.Sleep(time.Second)
		close(gong)
		w.Wait()
	}
	res, _ := runOnce(t, scenario)
	requireOK(t, res)
	for range 30 {
		again, _ := runOnce(t, scenario)
		require.Equal(t, res.Digest, again.Digest)
	}
}

// Actors that sleep by the scenario's handle can't be told apart. If that matters, they are told.
func TestActorsWithoutTheirHandles(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		for i := range 2 {
			w.Go(fmt.Sprintf("client/%d", i), func(*Actor) { w.Sleep(time.Second) })
		}
		w.Wait()
	})
	require.ErrorContains(t, res.Violation, "one seed, one history")
	require.ErrorContains(t, res.Violation, "let it sleep by its own handle")
}
