package stall_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
	"6.824/labrpc/labtest/standin/sync"
)

const ms = time.Millisecond

func init() { stall.Enable() }

func site(key, what string, line int) *stall.Site {
	return &stall.Site{Key: key, Func: "f", After: what != "Lock",
		Op: stall.Place{What: what, File: "a.go", Line: line, Code: key}}
}

func run(t *testing.T, c sim.Config, scenario func(*sim.World)) *sim.Outcome {
	c.Limit, c.Patience, c.MayLeak = time.Hour, time.Minute, true
	o := sim.Run(t, c, scenario)
	require.Empty(t, o.Frozen)
	return o
}

// Counter reads in one critical section and writes in the next.
type Counter struct {
	w  *sim.World
	mu sync.Mutex
	n  int
}

type Args struct{ Term int }

func (c *Counter) Add(Args, *int) {
	for _, harmless := range []string{"a", "b", "c", "d", "e", "f"} {
		stall.At(site(harmless, "Lock", 1))
	}
	c.mu.Lock()
	n := c.n
	c.mu.Unlock()
	stall.At(site("read", "Unlock", 3))
	stall.At(site("write", "Lock", 4))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.n != n && n > 50 {
		c.w.Violate("no lost update", "", "%d is not %d", c.n, n)
	}
	c.n = n + 1
}

func counting(w *sim.World) {
	w.AddMachine("s", func(p *sim.Process) func() { p.Serve(&Counter{w: w}); return nil }).Start()
	w.Stall(10 * time.Second)
	end := w.Dial("client", "s")
	for range 1000 {
		go end.Call("Counter.Add", Args{4}, new(int))
		w.Sleep(10 * ms)
	}
}

func TestStallsAreData(t *testing.T) {
	c := sim.Config{Seed: 1, Stalls: sim.LongStalls}
	drawn := run(t, c, counting)
	require.Equal(t, "no lost update", drawn.Violation.Check)
	require.Greater(t, len(drawn.Stalls), 20)

	c.Shown = func(sim.Event) {}
	require.Equal(t, drawn.Digest, run(t, c, counting).Digest, "tracing changed the history")
	c.Faults = drawn.Stalls
	require.Equal(t, drawn.Digest, run(t, c, counting).Digest, "the list has another history")
	c.Faults = fault.Schedule{}
	require.Nil(t, run(t, c, counting).Violation, "it fails without stalls")
}

func TestCodeWithoutSitesNeedNotStall(t *testing.T) {
	withoutSites := func(w *sim.World) {
		w.Stall(time.Second)
		w.Sleep(time.Second)
	}
	siteTooLate := func(w *sim.World) {
		withoutSites(w)
		w.AddMachine("s", func(*sim.Process) func() {
			stall.At(site("late", "Lock", 1))
			return nil
		}).Start()
		w.Sleep(time.Second)
	}
	c := sim.Config{Seed: 1, Stalls: sim.LongStalls}
	require.Equal(t, sim.NotVacuous, run(t, c, withoutSites).Violation.Check)
	c.MayNeverStall = true
	require.Nil(t, run(t, c, withoutSites).Violation)
	require.Equal(t, sim.NotVacuous, run(t, c, siteTooLate).Violation.Check)
}

func TestShrunkToTheStallThatMatters(t *testing.T) {
	with := func(p *sim.Plan) *sim.Outcome {
		return run(t, sim.Config{Seed: 1, Stalls: sim.LongStalls, Plan: p}, counting)
	}
	small := shrink.Shrink(&shrink.Failure{Outcome: with(nil), Budget: time.Hour,
		Run: func(c *shrink.Case) *sim.Outcome { return with(&c.Plan) }})
	require.Len(t, small.Case.Faults, 1)
	report := with(&small.Case.Plan).Violation.Failure.Stalls.String()
	require.Contains(t, report, "s stalled between Unlock (a.go:3) and Lock (a.go:4)")
	require.Contains(t, report, "meanwhile it handled Add of term 4")
	require.Contains(t, report, "a.go:3  read\n  a.go:4  write")
}

// onMachine runs functions as goroutines of a machine for some seconds, and then fails.
func onMachine(t *testing.T, c sim.Config, all ...func()) *sim.Violation {
	return run(t, c, func(w *sim.World) {
		w.AddMachine("s", func(*sim.Process) func() {
			for _, f := range all {
				go stall.Go(site("go", "go", 1), f)()
			}
			return nil
		}).Start()
		w.Sleep(10 * time.Second)
		w.Violate("the end", "", "")
	}).Violation
}

func lock(l sync.Locker, line int) {
	stall.At(site("mu.Lock()", "Lock", line))
	l.Lock()
	time.Sleep(ms)
}

func TestDeadlockIsACycle(t *testing.T) {
	var a, b sync.Mutex
	v := onMachine(t, sim.Config{Stalls: sim.LongStalls},
		func() { lock(&a, 10); lock(&b, 11) },
		func() { lock(&b, 20); time.Sleep(ms); lock(&a, 21) })
	require.Equal(t, sim.NoDeadlock, v.Check)
	require.Regexp(t, `(?s)goroutine 1 holds.*a.go:10.*for goroutine 2.*a.go:11.*`+
		`goroutine 2 holds.*a.go:20.*for goroutine 1.*a.go:21`, v.Failure.What.String())
	require.Equal(t, []string{"s"}, v.Failure.Nodes)
	require.Len(t, v.Failure.Code[0].Lines, 4)
	require.Equal(t, "f", v.Failure.Code[0].Lines[0].Func)
	require.Empty(t, v.Failure.CodeIn(nil), "the report shows the lines twice")
}

func TestSendThatBlocksUnderAWantedLockIsADeadlock(t *testing.T) {
	send := site("ch <- m", "a send", 11)
	send.After = false
	for receiver, want := range map[time.Duration]string{
		7 * time.Second: "the end", // it was in a call that was lost
		time.Hour:       sim.NoDeadlock,
	} {
		var mu sync.Mutex
		v := onMachine(t, sim.Config{Stalls: sim.LongStalls},
			func() { lock(&mu, 10); stall.At(send); time.Sleep(receiver); mu.Unlock() },
			func() { time.Sleep(ms); lock(&mu, 20) })
		require.Equal(t, want, v.Check)
		if want == sim.NoDeadlock {
			require.Regexp(t, `(?s)a.go:10.*nobody has received.*a.go:11.*waits.*a.go:20`,
				v.Failure.What.String())
		}
	}
}

// The receiver may repeat a call until a partition heals, or wait for another server's call.
func TestSendThatWaitsOutAPartitionIsNoDeadlock(t *testing.T) {
	send := site("ch <- m", "a send", 11)
	send.After = false
	const partition = 20 * time.Second
	for receiver, want := range map[time.Duration]string{
		partition + time.Second: "the end",
		time.Hour:               sim.NoDeadlock,
	} {
		v := run(t, sim.Config{Stalls: sim.LongStalls}, func(w *sim.World) {
			var mu sync.Mutex
			w.AddMachine("s", func(*sim.Process) func() {
				go func() { lock(&mu, 10); stall.At(send); time.Sleep(receiver); mu.Unlock() }()
				go func() { time.Sleep(ms); lock(&mu, 20) }()
				return nil
			}).Start()
			w.AddMachine("down", func(*sim.Process) func() { return nil })
			for end := w.Dial("client", "down"); w.Now() < partition; w.Sleep(time.Second) {
				go end.Call("Counter.Add", Args{}, new(int))
			}
			w.Sleep(10 * time.Second)
			w.Violate("the end", "", "")
		}).Violation
		require.Equal(t, want, v.Check)
	}
}

func TestSitesTakeTurns(t *testing.T) {
	o := run(t, sim.Config{Stalls: sim.LongStalls}, func(w *sim.World) {
		w.AddMachine("s", func(p *sim.Process) func() {
			go func() {
				var mu sync.Mutex
				for ; p.Alive(); time.Sleep(ms) {
					go stall.Go(site("start", "go", 1), func() {
						for _, key := range []string{"first", "at once", "after a wait"} {
							if key == "after a wait" {
								time.Sleep(ms / 2)
							}
							stall.At(site(key, "Lock", 2))
							mu.Lock()
							mu.Unlock() //lint:ignore SA2001 only the sites matter
						}
					})()
				}
			}()
			return nil
		}).Start()
		for range 8 {
			w.Sleep(20 * ms)
			w.StallAtOneSite(10*ms, "s")
		}
		w.Sleep(20 * ms)
	})
	var sites [8]string
	for _, f := range o.Stalls {
		sites[f.At/(20*ms)-1] = f.Site
	}
	require.Equal(t, [8]string{"at once", "after a wait", "at once", "first",
		"at once", "after a wait", "at once", "start"}, sites)
}

func TestBootOfANodeThatIsDownStalls(t *testing.T) {
	o := run(t, sim.Config{Stalls: sim.LongStalls}, func(w *sim.World) {
		m := w.AddMachine("s", func(*sim.Process) func() {
			go stall.Go(site("boot", "go", 1), func() {
				time.Sleep(ms)
				go stall.Go(site("later", "go", 2), func() {})()
			})()
			return nil
		})
		for range 5 {
			m.Start()
			w.Sleep(20 * ms)
			m.Crash(disk.Keep)
			w.StallAtOneSite(10*ms, "s")
			w.Sleep(ms)
		}
	})
	require.Len(t, o.Stalls, 4)
	for _, f := range o.Stalls {
		require.Equal(t, "boot", f.Site)
	}
}

func TestRunEndsThoughKillIsDeadlocked(t *testing.T) {
	var stopped atomic.Bool
	o := run(t, sim.Config{Stalls: sim.LongStalls}, func(w *sim.World) {
		var mu sync.Mutex
		w.AddMachine("a", func(*sim.Process) func() {
			go func() { lock(&mu, 10); lock(&mu, 11) }()
			return mu.Lock
		}).Start()
		stop := func() { stopped.Store(true) }
		w.AddMachine("b", func(*sim.Process) func() { return stop }).Start()
		w.Sleep(time.Minute)
	})
	require.Equal(t, sim.NoDeadlock, o.Violation.Check)
	require.True(t, stopped.Load(), "the other machine would have run for ever")
}

func TestTimeGoesOnWhileOneWaitsForOnce(t *testing.T) {
	var once sync.DurableOnce
	slow := func() { time.Sleep(ms) }
	for _, f := range []func(){sync.OnceFunc(slow), func() { once.Do(slow) }} {
		require.Equal(t, "the end", onMachine(t, sim.Config{}, f, f).Check)
	}
}

func TestReaderBehindAWriterWaitsForItself(t *testing.T) {
	var rw sync.RWMutex
	v := onMachine(t, sim.Config{Stalls: sim.LongStalls},
		func() { lock(rw.RLocker(), 10); lock(rw.RLocker(), 11) },
		func() { time.Sleep(ms / 2); lock(&rw, 20) })
	require.Contains(t, v.Failure.What.String(), "waits for itself")
}

func TestLockThatIsHandedOverIsNoDeadlock(t *testing.T) {
	var mu sync.Mutex
	v := onMachine(t, sim.Config{Stalls: sim.LongStalls}, func() {
		for _, d := range []time.Duration{10 * ms, 3 * time.Second, ms} {
			lock(&mu, 10)
			go func() { time.Sleep(d); mu.Unlock() }()
		}
	})
	require.Equal(t, "the end", v.Check)
	require.Empty(t, v.Failure.Locks.String())
}

func TestTracedRunSaysWhereTheHolderIs(t *testing.T) {
	// If the holder has got past its send, its Lock says more.
	for after, first := range map[bool]int{false: 11, true: 10} {
		var mu sync.Mutex
		send := site("ch <- m", "a send", 11)
		send.After = after
		v := onMachine(t, sim.Config{Shown: func(sim.Event) {}},
			func() { lock(&mu, 10); stall.At(send); select {} },
			func() { time.Sleep(ms); lock(&mu, 20) })
		require.Equal(t, "the end", v.Check)
		require.Regexp(t, `(?s)s has waited.*a.go:20.*took it.*a.go:10.*a.go:11  ch <- m`,
			v.Failure.Locks.String())
		require.Equal(t, first, v.Failure.Code[0].Lines[0].Line)
		require.Empty(t, v.Failure.CodeIn(nil), "the report shows the lines twice")
	}
}

func TestPanicOfAGoroutineIsAViolation(t *testing.T) {
	modes := []sim.Stalls{sim.LongStalls}
	if !race.Enabled {
		modes = append(modes, sim.NoStalls)
	}
	for _, mode := range modes {
		v := onMachine(t, sim.Config{Stalls: mode}, func() { panic("index out of range") })
		require.Equal(t, sim.NoPanic, v.Check)
		require.Contains(t, v.Failure.What.String(),
			"a goroutine of s panicked: index out of range")
		require.Equal(t, []string{"s"}, v.Failure.Nodes)
	}
}

func TestAskOutwaitsBriefStallsAndHealEndsLongOnes(t *testing.T) {
	at := func(site string, d time.Duration) fault.Fault {
		return fault.Fault{At: time.Second, For: d, Kind: fault.Stall, Nodes: []string{"s"},
			Site: site}
	}
	o := run(t, sim.Config{Faults: fault.Schedule{at("brief", ms/2), at("long", time.Minute)}},
		func(w *sim.World) {
			m := w.AddMachine("s", func(*sim.Process) func() { return nil })
			m.Start()
			w.Sleep(time.Second)
			returned := make(chan bool, 2)
			call := func(key string) func() {
				return func() {
					m.Process().Enter()
					stall.At(site(key, "Lock", 1))
					returned <- true
				}
			}
			require.Equal(w, []bool{true, false}, w.Self().Ask(call("brief"), call("long")))
			require.Equal(w, time.Second+ms/2, w.Now())
			w.Heal()
			w.Sleep(ms)
			require.Len(w, returned, 2)
		})
	require.Nil(t, o.Violation)
}

func TestALackOfProgressBlamesTheNodeThatIsStuck(t *testing.T) {
	for kind, want := range map[contract.Kind]string{contract.Liveness: "s", contract.Safety: "t"} {
		v := run(t, sim.Config{Shown: func(sim.Event) {}}, func(w *sim.World) {
			var mu sync.Mutex
			w.AddMachine("s", func(*sim.Process) func() {
				go stall.Go(site("go", "go", 1), func() { lock(&mu, 10); select {} })()
				go stall.Go(site("go", "go", 2), func() { time.Sleep(ms); lock(&mu, 20) })()
				return nil
			}).Start()
			w.Sleep(10 * time.Second)
			w.FailWith(sim.Check{Name: "the end", Kind: kind}, sim.Breach{Server: "t"})
		}).Violation
		require.Equal(t, []string{want}, v.Failure.Nodes, kind)
	}
}
