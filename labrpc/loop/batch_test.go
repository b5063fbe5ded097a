package loop

import (
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/internal/contendtest"
)

// byHand returns a loop without the goroutine of Run, and the sizes of its batches.
func byHand(host Host) (l *Loop[int], batches *[]int) {
	l, batches = New[int](host), new([]int)
	l.turn = func(_ time.Duration, batch []int) (time.Duration, bool) {
		*batches = append(*batches, len(batch))
		return Never, true
	}
	return l, batches
}

// woken reports whether Run would wake up, and takes the signal.
func woken(l *Loop[int]) bool {
	select {
	case <-l.wake:
		return true
	default:
		return false
	}
}

func TestCallerHandlesItsEventOnlyOnARealAndIdleLoop(t *testing.T) {
	for obstacle, change := range map[string]func(*Loop[int]){
		"":             func(*Loop[int]) {},
		"a simulation": func(l *Loop[int]) { l.host = &machine{pace: 1} },
		"a batch":      func(l *Loop[int]) { l.busy = true },
		"an event":     func(l *Loop[int]) { l.Post(0) },
		"load":         func(l *Loop[int]) { l.usual++ },
		"a trial":      func(l *Loop[int]) { l.turns = 255 },
	} {
		l, batches := byHand(Real)
		l.usual = 2
		change(l)
		require.True(t, l.PostAndRun(1))
		require.Equal(t, obstacle == "", len(*batches) == 1, obstacle)
		require.Equal(t, obstacle != "", woken(l), obstacle)
	}
}

func TestCallersHandleTheirEventsAgainSoonAfterALargeBatch(t *testing.T) {
	l, _ := byHand(Real)
	for i := range 7 {
		l.Post(i)
	}
	var usual []int
	for range 5 {
		l.handle(0)
		usual = append(usual, l.usual)
	}
	require.Equal(t, []int{7, 5, 3, 2, 1}, usual)
}

func TestRunIsWokenOnceForEachBatch(t *testing.T) {
	l, batches := byHand(Real)
	for range 2 {
		for i := range 3 {
			l.Post(i)
			require.Equal(t, i == 0, woken(l))
		}
		require.True(t, l.handle(0))
		require.False(t, woken(l))
		require.True(t, l.handle(1), "a caller whose event has been handled")
		require.False(t, l.missed)
	}
	require.Equal(t, []int{3, 3}, *batches)

	// Run has used up its signal while a caller was busy.
	for _, meanwhile := range []func(){func() { l.Post(1); woken(l) }, func() { l.handle(0) }} {
		l.turn = func(time.Duration, []int) (time.Duration, bool) {
			meanwhile()
			meanwhile = func() {}
			return Never, true
		}
		l.handle(0)
		require.True(t, woken(l))
		l.handle(0)
		require.False(t, woken(l))
	}
}

func TestBatchesReuseTheirMemoryAndKeepNoEvent(t *testing.T) {
	l, _ := byHand(&machine{pace: 1})
	var last []int
	l.turn = func(_ time.Duration, batch []int) (time.Duration, bool) {
		last = batch
		return Never, true
	}
	require.Zero(t, testing.AllocsPerRun(100, func() { l.Post(1); l.handle(0) }))
	require.Equal(t, []int{0}, last)
	l.Post(1)
	l.Close()
	require.Nil(t, l.events)
}

func TestTimerRunsOnlyWhileTheLoopHasADeadline(t *testing.T) {
	for _, c := range []struct {
		deadline     time.Duration
		goesOn, runs bool
	}{{time.Second, true, true}, {Never, true, false}, {time.Second, false, false}} {
		synctest.Test(t, func(t *testing.T) {
			l := New[int](Real)
			l.turn = func(time.Duration, []int) (time.Duration, bool) {
				return c.deadline, c.goesOn
			}
			require.Equal(t, c.goesOn, l.handle(0))
			require.Equal(t, c.runs, l.clock.timer != nil)
			l.Close()
			require.Nil(t, l.turn)
			woken(l)
			pass(time.Minute)
			require.False(t, woken(l))
		})
	}
}

func TestCloseDuringABatchTakesEffectAfterIt(t *testing.T) {
	l := New[int](Real)
	l.turn = func(time.Duration, []int) (time.Duration, bool) {
		l.Close()
		select {
		case <-l.done:
			t.Error("Wait returns during the batch")
		default:
		}
		require.True(t, l.handle(0), "Run returns during the batch")
		return Never, true
	}
	require.False(t, l.handle(0))
	require.True(t, woken(l))
	require.False(t, l.Wait(nil))
}

func TestPanicOfACallerWakesRunOnlyIfThereIsOne(t *testing.T) {
	for _, value := range []any{nil, "ouch"} {
		l := New[int](Real)
		l.turn = func(time.Duration, []int) (time.Duration, bool) {
			if value != nil {
				panic(value)
			}
			return Never, true
		}
		func() {
			defer func() { require.Equal(t, value, recover()) }()
			l.PostAndRun(1)
		}()
		require.Equal(t, value != nil, woken(l))
	}
}

func TestContendedRunMissesNoDeadline(t *testing.T) {
	l, began, release := New[int](Real), make(chan bool), make(chan bool)
	var turns atomic.Int32
	l.turn = func(time.Duration, []int) (time.Duration, bool) {
		if turns.Add(1) == 1 {
			close(began)
			<-release
		}
		return Never, true
	}
	ended := make(chan bool)
	go func() { ended <- l.PostAndRun(1) }()
	<-began
	contendtest.Run(&l.mu, func() { l.handle(0) }, func() { close(release) })
	require.True(t, <-ended)
	require.True(t, turns.Load() == 2 || woken(l))
}

func TestContendedLeapIsNeitherLostNorRepeated(t *testing.T) {
	h := &watched{machine: machine{pace: 1}}
	l, _ := byHand(h)
	leap := func() { h.Leap(time.Hour) }
	contendtest.Run(&l.mu, func() { l.handle(0) }, leap, leap)
	l.handle(0)
	require.Equal(t, 2*time.Hour, l.clock.read.Truncate(time.Hour))
}

func TestTimerIsResetOnlyForAnEarlierTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, fired := newClock(&machine{pace: 1}), make(chan bool, 3)
		f := func() { fired <- true }
		c.wakeAt(2*time.Second, f)
		c.timer.Stop() // a reset would show
		c.wakeAt(2*time.Second, f)
		c.wakeAt(3*time.Second, f)
		pass(2 * time.Second)
		require.Empty(t, fired)
		c.now()
		c.wakeAt(3*time.Second, f) // the timer's time has come, so it is set again
		pass(time.Second)
		require.Len(t, fired, 1)
	})
}

// A float64 has no room for the nanoseconds of a year.
func TestAccurateClockIsExactHoweverLongItRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const long = time.Duration(1<<58 + 1)
		c := newClock(Real)
		require.EqualValues(t, long, c.when(long))
		time.Sleep(long)
		require.EqualValues(t, long, c.now())
	})
}

func TestTimerThatResetsItselfAtOnceLetsEventsIn(t *testing.T) {
	n, fired := new(Node), 0
	n.Every(0, func() { fired++ })
	for now := range time.Duration(3) {
		deadline, _ := n.turn(now, nil)
		require.Equal(t, now+1, deadline)
		require.EqualValues(t, now, fired)
	}
}

// The wall clock may be set while a node runs, but not in a bubble.
func TestAnEventThatStandsForManyCountsAsLoad(t *testing.T) {
	l, _ := byHand(Real)
	l.turn = func(time.Duration, []int) (time.Duration, bool) {
		l.Weigh(7)
		return Never, true
	}
	l.PostAndRun(1)
	require.Equal(t, 8, l.usual)
}

// In a bubble no time passes, so only the size of the batch can end the wait.
func TestABatchWaitsWhileItGrowsButNotForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for most, want := range map[int]int{10: 10, 1000: 256} {
			l, _ := byHand(Real)
			count := 0
			l.WatchArrivals(func() int { count = min(count+1, most); return count })
			l.usual = 8
			l.yieldToSenders()
			require.Equal(t, want, count)
		}
	})
}

func TestClockIsMonotonicWhereverItCanBe(t *testing.T) {
	require.False(t, newClock(Real).wall)
	synctest.Test(t, func(t *testing.T) { require.True(t, newClock(Real).wall) })
}

// With one processor, the senders run only if the goroutine handling the batch yields. Once in 61
// times, Go's scheduler resumes a goroutine that yields at once, so the best of five tries counts.
func TestSendersThatAreReadyJoinABatch(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const senders = 100
	for _, post := range []func(*Loop[int], int) bool{(*Loop[int]).Post, (*Loop[int]).PostAndRun} {
		fewest := senders
		for range 5 {
			synctest.Test(t, func(t *testing.T) {
				l, batches := byHand(Real)
				defer l.Close()
				go l.Run(l.turn)
				synctest.Wait()
				l.usual = 8
				for i := range senders {
					go post(l, i)
				}
				synctest.Wait()
				fewest = min(fewest, len(*batches))
			})
		}
		require.Less(t, fewest, senders/2)
	}
}

func TestDoOnAClosedNodeDoesNotWaitForTheLastBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, start := Start(Real), time.Now()
		n.Post(func() { time.Sleep(time.Second) })
		synctest.Wait()
		n.Close()
		require.False(t, n.Do(func() {}))
		require.Zero(t, time.Since(start))
		require.False(t, n.Wait(nil))
	})
}

func TestAlarmIsUpToDateWhenABatchEnds(t *testing.T) {
	h := &watched{machine: machine{pace: 1}}
	l := New[int](h)
	defer l.Close()
	for _, deadline := range []time.Duration{time.Hour, Never, 2 * time.Hour, time.Hour} {
		l.turn = func(time.Duration, []int) (time.Duration, bool) { return deadline, true }
		l.handle(0)
		_, due, ok := h.Set()
		if require.Equal(t, deadline != Never, ok); ok {
			require.Equal(t, deadline, due.Sub(l.clock.start))
		}
	}
}

// slowWatcher takes a second to look at an alarm.
type slowWatcher struct{ machine }

func (*slowWatcher) WatchAlarm(Alarm) { time.Sleep(time.Second) }

func TestHostHasTheAlarmWhenNewReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		New[int](new(slowWatcher))
		require.Equal(t, time.Second, time.Since(start))
	})
}
