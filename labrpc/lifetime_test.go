package labrpc

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// sleepy is a service whose handler takes as long as its caller says.
type sleepy struct{}

func (sleepy) Sleep(d time.Duration, _ *int) { time.Sleep(d) }

func (sleepy) Panic(d time.Duration, _ *int) {
	time.Sleep(d)
	panic("ouch")
}

func TestChangeFailsOnlyTheCallsThatDependOnIt(t *testing.T) {
	const request, handler, reply = 0, 1, 2 // the phases of a call, of a second each
	for name, c := range map[string]struct {
		change func(n *Network, b *Server)
		fails  []int
	}{
		"enable": {change: func(n *Network, _ *Server) { n.Enable("a", true) }},
		"disable for a moment": {
			func(n *Network, _ *Server) { n.Enable("a", false); n.Enable("a", true) },
			[]int{handler}},
		"hang up": {func(n *Network, _ *Server) { n.DeleteEnd("a") },
			[]int{request, handler, reply}},
		"add the same server": {change: func(n *Network, b *Server) { n.AddServer("b", b) }},
		"delete for a moment": {
			func(n *Network, b *Server) { n.DeleteServer("b"); n.AddServer("b", b) },
			[]int{handler}},
		"replace the former server": {func(n *Network, _ *Server) {
			n.Connect("a", "c")
			n.AddServer("b", serverOf(sleepy{}))
		}, []int{handler}},
		"delete the next server": {
			change: func(n *Network, _ *Server) { n.Connect("a", "c"); n.DeleteServer("c") }},
		"change unknown ends": {change: func(n *Network, _ *Server) {
			n.Enable("x", false)
			n.Connect("x", "b")
			n.DeleteEnd("x")
			n.Hangup(n.Dial("a", "b"))
		}},
	} {
		for phase := range 3 {
			inBothModes(t, Options{Seed: 1}, func(t *testing.T, n *Network) {
				b := serverOf(sleepy{})
				n.AddServer("b", b)
				n.AddServer("c", serverOf(sleepy{}))
				n.SetDefault(Conditions{Delay: Constant(time.Second)})
				n.LongDelays(true) // does not apply
				e, start := courseEnd(n, "a", "b"), time.Now()
				when := start.Add(time.Duration(phase)*time.Second + ms)
				n.At(when, "", func() { c.change(n, b) })
				err := e.Do("sleepy.Sleep", time.Second, new(int))
				if slices.Contains(c.fails, phase) {
					require.ErrorIs(t, err, ErrLost, "%s in phase %d", name, phase)
					require.Less(t, time.Since(when), shortTimeout, name)
				} else {
					require.NoError(t, err, "%s in phase %d", name, phase)
					require.Equal(t, 3*time.Second, time.Since(start), name)
				}
				require.Equal(t, name == "hang up", n.end("a") == nil, name)
				time.Sleep(time.Minute)
			})
		}
	}
}

func TestCallThatIsNotSentFailsAfterAFixedTime(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		e, errs := n.Dial("a", "b"), make(chan error, 1)
		takes := func(want time.Duration, meanwhile func()) {
			t.Helper()
			start := time.Now()
			e.Go("counter.Add", 1, new(int), func(err error) { errs <- err })
			meanwhile()
			require.ErrorIs(t, <-errs, ErrClosed)
			require.Equal(t, want, time.Since(start))
			require.ErrorIs(t, e.Do("counter.Add", 1, new(int)), ErrClosed)
			require.Equal(t, 2*want, time.Since(start))
		}
		n.Hangup(e)
		takes(shortTimeout, func() { time.Sleep(time.Nanosecond); n.Hangup(e) })
		n.Cleanup()
		takes(map[bool]time.Duration{true: time.Second}[simulated(n)], n.Cleanup)
	})
}

func TestCleanupFindsTheCallsOfADeletedEnd(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		n.SetDefault(Conditions{Hold: true})
		e, errs := n.Dial("a", "b"), make(chan error, 1)
		e.Go("counter.Add", 1, new(int), func(err error) { errs <- err })
		time.Sleep(time.Second)
		n.Hangup(e)
		n.Cleanup()
		require.ErrorIs(t, <-errs, ErrClosed)
		require.Empty(t, n.allEnds())
	})
}

func TestCleanupFindsACallOfTheLastMoment(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		n.SetDefault(Conditions{Delay: Constant(time.Second)})
		e, errs := n.Dial("a", "b"), make(chan error, 2)
		call := func() { e.Go("counter.Add", 1, new(int), func(err error) { errs <- err }) }
		last := sync.OnceFunc(func() { call(); n.Cleanup() })
		n.Observe(func(Event) { last() })
		call()
		require.ErrorIs(t, <-errs, ErrClosed)
		require.ErrorIs(t, <-errs, ErrClosed)
	})
}

func TestClosedNetworkKeepsNoEvents(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		n.At(time.Now().Add(time.Hour), "", func() {})
		time.Sleep(time.Second)
		n.Cleanup()
		n.At(time.Now().Add(time.Hour), "", func() {})
		n.Dial("a", "b").Send("inbox.Tell", 1)
		time.Sleep(time.Second)
		synctest.Wait() // the engine has ended
		require.Empty(t, n.scheduled().entries)
		if !simulated(n) {
			require.Empty(t, realTimeOf(n).scheduler.heap.entries)
		}
	})
}

func TestWorkersAreReusedUpToALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := MakeNetwork()
		n.AddServer("b", serverOf(sleepy{}))
		e := n.Dial("a", "b")
		idle := func() int {
			realTimeOf(n).workers.mu.Lock()
			defer realTimeOf(n).workers.mu.Unlock()
			return len(realTimeOf(n).workers.idle)
		}
		send := func(calls int) {
			for range calls {
				e.Send("sleepy.Sleep", time.Second)
			}
		}
		for _, c := range []struct{ calls, busy, after int }{
			{1, 0, 1}, {3, 0, 3}, {2, 1, 3}, {maxIdle + 2, 0, maxIdle},
		} {
			send(c.calls)
			require.Equal(t, c.busy, idle(), "while %d handlers run", c.calls)
			time.Sleep(time.Minute)
			synctest.Wait()
			require.Equal(t, c.after, idle(), "after %d handlers", c.calls)
		}
		send(1)
		n.Cleanup()
		require.Zero(t, idle())
		time.Sleep(time.Minute) // the bubble panics if a worker is left
	})
}

func TestCallIsReusedOnlyIfNothingRefersToIt(t *testing.T) {
	for obstacle, change := range map[string]func(*Network, *call){
		"":               func(*Network, *call) {},
		"Do":             func(_ *Network, c *call) { c.done = nil },
		"a duplicate":    func(_ *Network, c *call) { c.direct = false },
		"Cleanup":        func(n *Network, c *call) { c.done = func(error) { n.Cleanup() } },
		"an earlier end": func(_ *Network, c *call) { c.claim(nil, ErrLost) },
		"a new setting":  func(n *Network, c *call) { c.done = func(error) { n.Heal() } },
	} {
		synctest.Test(t, func(t *testing.T) {
			n := MakeNetwork()
			defer n.Cleanup()
			g := &gate{open: make(chan bool)}
			n.AddServer("b", serverOf(g))
			c := newCall(n.Dial("a", "b"), "gate.Pass", 1, new(int))
			c.done = func(error) {}
			n.driver.postRequest(c)
			synctest.Wait()
			change(n, c)
			close(g.open)
			synctest.Wait()
			require.Equal(t, obstacle == "", c.end == nil, obstacle)
		})
	}
}

func TestReusedCallBringsOnlyASmallBuffer(t *testing.T) {
	n := MakeNetwork()
	defer n.Cleanup()
	for size, kept := range map[int]bool{1 << 20: true, 1<<20 + 1: false} {
		reused := false
		for try := 0; try < 100 && !reused; try++ { // a pool may forget
			old := &call{request: message{body: body{payload: make([]byte, size)}}}
			n.spare.put(old)
			c := n.spare.get()
			c.end = n.Dial("a", "b")
			c.encode(1)
			if reused = c == old; reused {
				require.Equal(t, kept, cap(c.request.payload) == size)
			}
		}
		require.True(t, reused)
	}
	c := newCall(n.Dial("a", "b"), "counter.Add", 1, new(int))
	require.Same(t, &c.request.small[0], &c.request.payload[0])
}

func TestWhatHasEndedKeepsNothingAlive(t *testing.T) {
	var h heap
	h.push(1, new(message), nil)
	h.pop()
	require.Zero(t, h.entries[:1][0])

	var r relay
	r.pass(func(Event) {}, Event{})
	require.Nil(t, r.waiting)

	n := MakeNetwork()
	defer n.Cleanup()
	e, calls := n.Dial("a", "b"), [3]call{}
	for i := range calls {
		calls[i].end, calls[i].done = e, func(error) {}
		calls[i].enlist()
		n.Redirect(e, "b")
	}
	require.Len(t, e.hosts, 1)
	for _, i := range []int{1, 0, 2} {
		calls[i].claim(nil, ErrLost)
		require.False(t, slices.Contains(e.calls[:cap(e.calls)], &calls[i]))
	}
}

func TestSimulationComesToRestBeforeCleanupFailsItsCalls(t *testing.T) {
	simulate(t, 1, func(t *testing.T, n *Network) {
		var atRest atomic.Bool
		n.Observe(func(Event) {
			n.Observe(nil)
			go func() {
				for range 1000 {
					runtime.Gosched()
				}
				atRest.Store(true)
			}()
			n.Cleanup()
		})
		seen := make(chan bool, 1)
		n.Dial("a", "b").Go("counter.Add", 1, new(int), func(error) { seen <- atRest.Load() })
		require.True(t, <-seen)
	})
}
