package labrpc

import (
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// stalled returns a network in real time whose events stay in the scheduler's heap.
func stalled(t *testing.T) *Network {
	n := MakeNetwork()
	t.Cleanup(n.Cleanup)
	realTimeOf(n).scheduler.running = true
	return n
}

func realTimeOf(n *Network) *realTime { return n.driver.(*realTime) }

func simulated(n *Network) bool {
	_, ok := n.driver.(*engine)
	return ok
}

// newCall returns a call as Do makes it, with its request encoded but not sent.
func newCall(e *ClientEnd, method string, args, reply any) *call {
	c := &call{end: e, method: method, replyDest: reply, ready: make(chan struct{}, 1)}
	c.encode(args)
	return c
}

// rung reports whether a bell has been rung, and clears it.
func rung(bell chan struct{}) bool {
	if len(bell) == 0 {
		return false
	}
	<-bell
	return true
}

func TestSleeperIsWokenOnlyForAnEarlierEvent(t *testing.T) {
	for due, wakes := range map[instant]bool{4: true, 5: false, 6: false} {
		n := stalled(t)
		s := &realTimeOf(n).scheduler
		s.schedule(n, 5, nil, nil)
		s.next(1)
		s.schedule(n, due, nil, nil)
		require.Equal(t, wakes, rung(s.bell), due)
		s.next(5)
		s.schedule(n, 1, nil, nil)
		require.False(t, rung(s.bell), "the scheduler is awake")

		o := newOutbox()
		add := func(due instant) bool {
			o.mu.Lock()
			o.unlock(due)
			return rung(o.bell)
		}
		require.Nil(t, o.take(5))
		require.Equal(t, wakes, add(due), due)
		require.False(t, wakes && add(1), "the engine has been woken")
		require.NotNil(t, o.take(5))
		require.False(t, add(1), "the engine is awake")
		require.False(t, o.rest(5))
		require.False(t, add(1), "the engine stays awake")
	}
}

func TestFailureOfACallIsScheduledOnceAndOnlyWhileItIsPending(t *testing.T) {
	const ends = "end"
	causes := map[string]func(*Network, *call){
		"drop":    func(n *Network, c *call) { n.drop(&c.request, 0, "") },
		"disable": func(n *Network, _ *call) { n.Enable("a", false) },
		"delete":  func(n *Network, _ *call) { n.DeleteServer("b") },
		"hang up": func(n *Network, _ *call) { n.DeleteEnd("a") },
		"cancel":  (*Network).timeOut,
		ends:      func(_ *Network, c *call) { c.claim(nil, ErrLost) },
	}
	for first := range causes {
		for second := range causes {
			n, s := stalled(t), MakeServer()
			n.AddServer("b", s)
			c := newCall(courseEnd(n, "a", "b"), "", 1, new(int))
			c.setRoute()
			require.True(t, c.enlist() && c.beginHandler(s))
			for _, cause := range []string{first, second, "cancel"} {
				causes[cause](n, c)
				require.Len(t, realTimeOf(n).scheduler.heap.entries,
					map[bool]int{true: 1}[first != ends], "%s, then %s", first, second)
			}
		}
	}
}

func TestLinkHasBeenReleasedWhenTheChangeReturns(t *testing.T) {
	for i, change := range []func(*Network){
		func(n *Network) { n.SetLink("a", "b", Conditions{}) },
		func(n *Network) { n.ClearLink("a", "b") },
		func(n *Network) { n.SetDefault(Conditions{}) },
	} {
		n := stalled(t)
		if i < 2 {
			n.SetLink("a", "b", Conditions{Hold: true})
		} else {
			n.SetDefault(Conditions{Hold: true})
		}
		n.Dial("a", "b").Send("inbox.Tell", 1)
		require.Len(t, n.link("a", "b").held, 1)
		change(n)
		require.Len(t, realTimeOf(n).scheduler.heap.entries, 1, i)
	}
}

// The wall clock may be set while a network runs.
func TestRealTimeIsMonotonic(t *testing.T) {
	n := stalled(t)
	for range 100 {
		when, h := time.Now().Add(time.Hour), &realTimeOf(n).scheduler.heap
		n.At(when, "", func() {})
		require.Equal(t, instant(when.Sub(n.base)), h.pop().due)
	}
}

func TestPanicOfACallbackGoesOnIfNobodyTakesIt(t *testing.T) {
	require.PanicsWithValue(t, "ouch", func() {
		defer stalled(t).rescue()
		panic("ouch")
	})
}

func TestMessageHasBeenCountedWhenItsSenderReturns(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // so that no other goroutine catches up
	n := stalled(t)
	n.SetDefault(Conditions{Hold: true})
	e := n.Dial("a", "b")
	for i := 1; i < 10; i++ {
		e.Go("inbox.Add", 1, new(int), func(error) {})
		e.Send("inbox.Tell", 1)
		require.Equal(t, []int{i, i, 4 * i},
			[]int{n.GetTotalCount(), n.GetSendCount(), int(n.GetTotalBytes())})
	}
}
