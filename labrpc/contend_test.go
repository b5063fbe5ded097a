package labrpc

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/internal/contendtest"
)

func TestConcurrentChangesOfANetworkAllTakeEffect(t *testing.T) {
	n := MakeNetwork()
	defer n.Cleanup()
	var links [2]*link
	var hosts [2]*host
	var made, dialled [2]*ClientEnd
	both := func(f func(i int)) { contendtest.Run(&n.mu, func() { f(0) }, func() { f(1) }) }
	both(func(i int) { links[i] = n.link("a", "b") })
	require.Same(t, links[0], links[1])
	both(func(i int) { hosts[i] = n.host("b") })
	require.Same(t, hosts[0], hosts[1])
	both(func(i int) { made[i] = n.MakeEnd(i) })
	require.NotEqual(t, made[0].from, made[1].from)
	require.NotEqual(t, made[0].ordinal, made[1].ordinal)
	both(func(i int) { dialled[i] = n.Dial("a", "b") })
	require.NotEqual(t, dialled[0].ordinal, dialled[1].ordinal)
	both(func(int) { n.Hook(func(*Message) Verdict { return Verdict{} }) })
	require.Len(t, n.policy.Load().hooks, 2)

	logged(t)
	both(func(i int) { made[i] = n.MakeEnd("same") })
	require.NotEqual(t, made[0].deleted.Load(), made[1].deleted.Load())
	require.False(t, n.end("same").deleted.Load())

	s := MakeServer()
	contendtest.Run(&s.mu, func() { s.AddService(MakeService(echo{})) },
		func() { s.AddService(MakeService(Wrong{})) })
	require.True(t, s.Has("echo.Text") && s.Has("Wrong.Text"))
}

func TestContendedCallEndsOnce(t *testing.T) {
	n := MakeNetwork()
	defer n.Cleanup()
	e := n.Dial("a", "b")
	calls := [2]*call{newCall(e, "", 1, new(int)), newCall(e, "", 1, new(int))}
	contendtest.Run(&e.mu, func() { calls[0].enlist() }, func() { calls[1].enlist() })
	require.Len(t, e.pending(), 2)
	for _, c := range calls {
		var won [2]bool
		contendtest.Run(&e.mu, func() { won[0] = c.claim(nil, ErrLost) },
			func() { won[1] = c.claim(nil, ErrClosed) })
		require.NotEqual(t, won[0], won[1])
	}
	require.Empty(t, e.pending())
}

func TestContendedLinkSendsOneMessageAtATime(t *testing.T) {
	l := link{starts: []instant{0}} // the first to send finds that this message has left the queue
	var left [3]instant
	send := func(i int) func() {
		return func() { left[i], _ = l.enqueue(&Conditions{Bandwidth: 1, Queue: 1}, 0, 1) }
	}
	contendtest.Run(&l.mu, send(0), send(1), send(2))
	require.ElementsMatch(t, []instant{1e9, 2e9, 0}, left)
}

// inBothOrders runs f with a function that makes two others contend for a lock, in their order and
// in the opposite one. It tries each several times, since a busy machine may change the order.
func inBothOrders(t *testing.T, f func(n *Network, contend func(mu *sync.Mutex, a, b func()))) {
	for _, swap := range slices.Repeat([]bool{false, true}, 3) {
		f(stalled(t), func(mu *sync.Mutex, a, b func()) {
			if swap {
				a, b = b, a
			}
			contendtest.Run(mu, a, b)
		})
	}
}

func TestContendedLinkReleasesEachMessageOnce(t *testing.T) {
	inBothOrders(t, func(n *Network, contend func(*sync.Mutex, func(), func())) {
		l, held := n.link("a", "b"), false
		l.own.Store(&Conditions{Hold: true})
		contend(&l.mu, func() { held = l.hold(n, new(message)) }, func() {
			l.mu.Lock()
			l.own.Store(nil)
			l.mu.Unlock()
			n.release(l)
		})
		require.Empty(t, l.held)
		require.Equal(t, held, len(realTimeOf(n).scheduler.heap.entries) == 1)
		require.False(t, l.hold(n, new(message)))

		l.held, realTimeOf(n).scheduler.heap = []*message{{}}, heap{}
		contend(&l.mu, func() { n.release(l) }, func() { n.release(l) })
		require.Len(t, realTimeOf(n).scheduler.heap.entries, 1)
	})
}

func TestContendedEndLosesNoCall(t *testing.T) {
	inBothOrders(t, func(n *Network, contend func(*sync.Mutex, func(), func())) {
		e := n.Dial("a", "b")
		begin := func() *call {
			c := newCall(e, "", 1, new(int))
			c.enlist()
			return c
		}
		all := func() []*call { return e.cancel(func(*call) bool { return true }) }
		for _, list := range []func() []*call{e.pending, all} {
			var listed []*call
			stays, ends := begin(), begin()
			contend(&e.mu, func() { listed = list() }, func() { ends.claim(nil, ErrLost) })
			require.True(t, slices.Contains(listed, stays))
			stays.claim(nil, ErrLost)
		}
		var last *call
		contend(&e.mu, func() { last = begin() }, func() {
			e.mu.Lock()
			defer e.mu.Unlock()
			n.closed.Store(true) // as Cleanup does, which then finds the calls so far
			if len(e.calls) > 0 {
				e.calls[0].delist()
			}
		})
		require.Equal(t, over, last.state)
	})
}

func TestContendedNameKeepsItsNewEnd(t *testing.T) {
	logged(t)
	inBothOrders(t, func(n *Network, contend func(*sync.Mutex, func(), func())) {
		old := n.MakeEnd("a")
		contend(&n.mu, func() { n.Hangup(old) }, func() { n.MakeEnd("a") })
		require.NotNil(t, n.end("a"))
	})
}

func TestContendedWorkersTakeOneJobEachAndEnd(t *testing.T) {
	inBothOrders(t, func(n *Network, contend func(*sync.Mutex, func(), func())) {
		w, idle := &realTimeOf(n).workers, []chan job{make(chan job, 2), make(chan job, 2)}
		w.idle = slices.Clone(idle)
		run := func() { w.startHandler(nil, nil) }
		contend(&w.mu, run, run)
		require.Equal(t, []int{1, 1, 0}, []int{len(idle[0]), len(idle[1]), len(w.idle)})

		c := &call{end: n.Dial("a", "b"), method: "shapes.YesOneWay"}
		c.encode(1)
		contend(&w.mu, func() { w.work(job{&c.request, serverOf(shapes{})}) }, w.stop)
		require.Empty(t, w.idle)
	})
}

func TestContendedObserverSeesEachEventAlone(t *testing.T) {
	var r relay
	var inside, overlaps, seen atomic.Int32
	pass := func() {
		r.pass(func(Event) {
			overlaps.Add(inside.Add(1) - 1)
			time.Sleep(ms)
			inside.Add(-1)
			seen.Add(1)
		}, Event{})
	}
	contendtest.Run(&r.mu, pass, pass, pass)

	// The observer returns from its last event while another one arrives.
	began, release, ended := make(chan bool), make(chan bool), make(chan bool)
	go func() {
		r.pass(func(Event) { close(began); <-release }, Event{})
		close(ended)
	}()
	<-began
	contendtest.Run(&r.mu, func() { close(release) }, pass)
	<-ended
	require.Zero(t, overlaps.Load())
	require.EqualValues(t, 4, seen.Load())
}

func TestContendedSchedulerMissesNoEventAndKeepsNone(t *testing.T) {
	inBothOrders(t, func(n *Network, contend func(*sync.Mutex, func(), func())) {
		s := &realTimeOf(n).scheduler
		var x entry
		var wait instant
		next := func() { x, wait, _ = s.next(1) }
		add := func() { s.schedule(n, 1, new(message), nil) }
		contend(&s.mu, next, add)
		require.True(t, x.message != nil || wait == never && len(s.bell) == 1)
		add()
		contend(&s.mu, next, s.stop)
		s.stopped = false
		contend(&s.mu, add, s.stop)
		require.Empty(t, s.heap.entries)
	})
}

func TestContendedOutboxWakesTheEngineOrKeepsItAwake(t *testing.T) {
	inBothOrders(t, func(_ *Network, contend func(*sync.Mutex, func(), func())) {
		var o *outbox
		for _, sleeps := range []func() bool{
			func() bool { return o.rest(never) }, func() bool { return o.take(never) == nil },
		} {
			o = newOutbox()
			asleep := false
			contend(&o.mu, func() { asleep = sleeps() }, func() { o.post(new(message)) })
			require.Equal(t, asleep, len(o.bell) == 1)
		}
		var taken *step
		o = newOutbox()
		o.post(new(message))
		contend(&o.mu, func() { taken = o.take(never) }, func() { o.post(new(message)) })
		require.Equal(t, 2, len(taken.sent)+len(o.step.sent))
		require.Equal(t, len(o.step.sent) > 0, o.filled)
	})
}

// Cleanup finds calls through the network's list of ends.
func TestContendedHangupLeavesNoCallThatCleanupCannotFind(t *testing.T) {
	inBothOrders(t, func(n *Network, contend func(*sync.Mutex, func(), func())) {
		e := n.Dial("a", "b")
		c := newCall(e, "", 1, new(int))
		contend(&e.mu, func() { c.enlist() }, func() {
			n.mu.Lock() // all of Hangup, while the call waits for e.mu
			defer n.mu.Unlock()
			e.mu.Lock()
			defer e.mu.Unlock()
			if e.deleted.Store(true); len(e.calls) == 0 {
				delete(n.ends, e)
			}
		})
		n.Cleanup()
		require.Len(t, c.ready, 1)
	})
}
