package loop

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/internal/contendtest"
)

// Timers fire on the loop: by time, and those of one time in the order in which they were set.
func TestTimersAgreeWithAModel(t *testing.T) {
	type firing struct {
		at    time.Duration
		timer int
	}
	synctest.Test(t, func(t *testing.T) {
		const interval = 3 * time.Second // of timer 0, which repeats
		r, n := rand.New(rand.NewPCG(1, 1)), Start(Real)
		defer n.Close()
		var timers [5]*Timer
		var set, want, got []firing
		n.Do(func() {
			for i := range timers {
				start := n.After
				if i == 0 {
					start = n.Every
				}
				timers[i] = start(interval, func() { got = append(got, firing{n.Now(), i}) })
				set = append(set, firing{interval, i})
			}
		})
		for now := time.Duration(0); now < 300*time.Second; {
			i, d := r.IntN(len(timers)), time.Duration(r.IntN(5))*time.Second
			set = slices.DeleteFunc(set, func(f firing) bool { return f.timer == i })
			if d == 0 {
				n.Do(timers[i].Stop)
			} else {
				n.Do(func() { timers[i].Reset(d) })
				set = append(set, firing{now + d, i})
			}
			now += time.Second
			pass(time.Second)
			slices.SortStableFunc(set, func(a, b firing) int { return cmp.Compare(a.at, b.at) })
			for ; len(set) > 0 && set[0].at == now; set = set[1:] {
				if want = append(want, set[0]); set[0].timer == 0 {
					set = append(set, firing{now + interval, 0})
				}
			}
		}
		require.Equal(t, want, got)
	})
}

func TestLoopWaitsForATimersFunction(t *testing.T) {
	starts := []func(*Node, time.Duration, func()) *Timer{(*Node).After, (*Node).Every}
	for _, start := range starts {
		synctest.Test(t, func(t *testing.T) {
			n, began, release := Start(Real), make(chan bool), make(chan bool)
			var handled atomic.Bool
			n.Do(func() { start(n, time.Second, func() { began <- true; <-release }) })
			<-began
			n.Post(func() { handled.Store(true) })
			synctest.Wait()
			require.False(t, handled.Load())
			close(release)
			synctest.Wait()
			require.True(t, handled.Load())
			n.Close()
			require.False(t, n.Wait(nil))
		})
	}
}

// watched is a host that keeps the alarm of its loop.
type watched struct {
	machine
	Alarm
}

func (w *watched) WatchAlarm(a Alarm) { w.Alarm = a }

func TestAlarmShowsTheDeadlineAndLeaps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const s = time.Second
		h, start := &watched{machine: machine{pace: 2}}, time.Now()
		n := Start(h)
		shows := func(want ...time.Duration) {
			t.Helper()
			synctest.Wait()
			var got []time.Duration
			if at, due, ok := h.Set(); ok {
				got = []time.Duration{at.Sub(start), due.Sub(start)}
			}
			require.Equal(t, want, got)
		}
		shows()
		pass(s)
		var timer *Timer
		n.Do(func() { timer = n.After(10*s, func() {}) })
		shows(s, 6*s)
		pass(s)
		h.Leap(-s)
		shows(s, 6*s)
		h.Leap(2 * s)
		shows(s, 5*s)
		n.Do(func() {})
		shows(s, 5*s)
		for _, d := range []time.Duration{2 * s, 8 * s} { // earlier, and later
			pass(s / 2)
			n.Do(func() { timer.Reset(d) })
			shows(time.Since(start), time.Since(start)+d/2)
		}
		h.Leap(time.Minute)
		shows()
		n.Do(func() { timer.Reset(s) })
		synctest.Wait()
		n.Close()
		shows()
	})
}

func TestContendedCloseEndsTheLoopOnce(t *testing.T) {
	l := New[int](Real)
	contendtest.Run(&l.mu, l.Close, func() { l.Post(1) }, l.Close)
	require.False(t, l.Wait(nil))
	require.False(t, l.PostAndRun(2))
	require.Empty(t, l.events)
	l.Run(func(time.Duration, []int) (time.Duration, bool) { panic("a turn after Close") })
}

// A turn ends the loop, while other goroutines wait to handle a batch.
func TestNoTurnFollowsTheLastOne(t *testing.T) {
	for _, closes := range []bool{false, true} {
		l, began, release := New[int](Real), make(chan bool), make(chan bool)
		var turns atomic.Int32
		go l.Run(func(time.Duration, []int) (time.Duration, bool) {
			if turns.Add(1) == 1 {
				began <- true
				<-release
			}
			return Never, closes
		})
		<-began
		if closes {
			l.Close()
		}
		contendtest.Run(&l.mu, func() { close(release) }, func() { l.handle(0) })
		l.Close()
		require.False(t, l.Wait(nil))
		require.EqualValues(t, 1, turns.Load())
	}
}

func TestContendedBatchesTakeTurns(t *testing.T) {
	l := New[int](Real)
	var inside, overlaps, events atomic.Int32
	l.turn = func(_ time.Duration, batch []int) (time.Duration, bool) {
		overlaps.Add(inside.Add(1) - 1)
		time.Sleep(time.Millisecond)
		events.Add(int32(len(batch)))
		inside.Add(-1)
		return Never, true
	}
	l.Post(1)
	handle := func() { l.handle(0) }
	contendtest.Run(&l.mu, handle, func() { l.Post(2) }, handle)
	handle()
	require.Zero(t, overlaps.Load())
	require.EqualValues(t, 2, events.Load())
}

func TestContendedMutexHasOneHolder(t *testing.T) {
	var m Mutex
	var inside, overlaps atomic.Int32
	hold := func() {
		m.Lock()
		defer m.Unlock()
		overlaps.Add(inside.Add(1) - 1)
		time.Sleep(time.Millisecond)
		inside.Add(-1)
	}
	contendtest.Run(&m.mu, hold, hold, hold)
	m.Lock()
	contendtest.Run(&m.mu, hold, m.Unlock, hold)
	m.Lock()
	contendtest.Run(&m.mu, m.Unlock, hold, hold)
	require.Zero(t, overlaps.Load())
	require.Panics(t, m.Unlock)
}

func TestContendedRunReturnsAfterClose(t *testing.T) {
	l, returned := New[int](Real), make(chan bool)
	contendtest.Run(&l.mu, func() {
		go func() {
			l.Run(func(time.Duration, []int) (time.Duration, bool) { return Never, true })
			close(returned)
		}()
	}, l.Close)
	<-returned
	require.False(t, l.Wait(nil))
}

// While a caller handles a batch, Run may wake up for its deadline, and other callers may come.
func TestRunIsWokenAgainOnlyIfItHasMissedATurn(t *testing.T) {
	const run, caller = 0, 1 // their arguments of handle
	for _, meanwhile := range [][]int{{}, {caller}, {run}, {run, caller}, {caller, run}} {
		l := New[int](Real)
		l.turn = func(time.Duration, []int) (time.Duration, bool) {
			for _, least := range meanwhile {
				require.True(t, l.handle(least))
			}
			return Never, true
		}
		require.True(t, l.PostAndRun(1))
		require.Equal(t, slices.Contains(meanwhile, run), len(l.wake) > 0, meanwhile)
	}
}
