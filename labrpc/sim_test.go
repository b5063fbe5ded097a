package labrpc

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// simulate runs f in a bubble with a simulated network.
func simulate(t *testing.T, seed int64, f func(t *testing.T, n *Network)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		n := NewNetwork(Options{Seed: seed, Settle: synctest.Wait})
		defer n.Cleanup()
		f(t, n)
	})
}

// wait lets d pass. Unlike time.Sleep, it synchronizes with the callbacks of the network that ran
// in the meantime, which satisfies the race detector.
func wait(n *Network, d time.Duration) {
	over := make(chan bool)
	n.At(time.Now().Add(d), "wait", func() { close(over) })
	<-over
}

// An eventLog records events.
type eventLog struct {
	mu     sync.Mutex
	start  time.Time
	events []Event
	at     []time.Duration
}

func observe(n *Network) *eventLog {
	l := &eventLog{start: time.Now()}
	n.Observe(func(e Event) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.events = append(l.events, e)
		l.at = append(l.at, time.Since(l.start))
	})
	return l
}

// count returns the number of events of a kind.
func (l *eventLog) count(kind EventKind) (k int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.events {
		if e.Kind == kind {
			k++
		}
	}
	return k
}

func (l *eventLog) last() Event {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.events[len(l.events)-1]
}

// kinds lists the kinds of a call's events in order.
func (l *eventLog) kinds(n uint64) (s []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.events {
		if e.N == n {
			s = append(s, e.Kind.String())
		}
	}
	return s
}

// A moment is an event as histories are compared. To format them would cost more than to run them.
type moment struct {
	at, due          time.Duration // due is -1 if it is unknown or never
	kind             EventKind
	from, to, method string
	n                uint64
	copy, bytes      int
	sum              uint64
	why              string
}

func (m moment) String() string {
	due := ""
	if m.due >= 0 {
		due = m.due.String()
	}
	return fmt.Sprintf("%v %v %s>%s %s #%d.%d %dB %x due %s %s", m.at, m.kind, m.from, m.to,
		m.method, m.n, m.copy, m.bytes, m.sum, due, m.why)
}

func (l *eventLog) history() []moment {
	l.mu.Lock()
	defer l.mu.Unlock()
	history := make([]moment, len(l.events))
	for i, e := range l.events {
		due := time.Duration(-1)
		if !e.Due.IsZero() {
			due = e.Due.Sub(l.start)
		}
		history[i] = moment{l.at[i], due, e.Kind, e.From, e.To, e.Method, e.N, e.Copy, e.Bytes,
			e.Sum, e.Why}
	}
	return history
}

func (l *eventLog) lines() (lines []string) {
	for _, m := range l.history() {
		lines = append(lines, m.String())
	}
	return lines
}

// gossip is a node that spreads rumors. Like most solutions of the labs, it uses a mutex, and a
// goroutine for each call.
type gossip struct {
	mu    sync.Mutex
	me    int
	ends  []*ClientEnd
	heard map[int]int
}

type Rumor struct{ ID, Hops int }
type Ack struct{ Times int }

// Tell takes a rumor.
func (g *gossip) Tell(args *Rumor, reply *Ack) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.heard[args.ID]++
	reply.Times = g.heard[args.ID]
	if args.Hops == 0 {
		return
	}
	for i, e := range g.ends {
		if i == g.me {
			continue
		}
		go func() {
			var ack Ack
			if !e.Call("gossip.Tell", &Rumor{args.ID, args.Hops - 1}, &ack) && args.Hops > 1 {
				e.Call("gossip.Tell", &Rumor{args.ID, args.Hops - 2}, &ack)
			}
		}()
	}
}

// gossipHistory runs five such nodes under all kinds of faults and returns the events.
func gossipHistory(t *testing.T, seed int64) (history []moment) {
	simulate(t, seed, func(t *testing.T, n *Network) {
		l := observe(n)
		const nodes = 5
		gs := make([]*gossip, nodes)
		for i := range gs {
			gs[i] = &gossip{me: i, heard: map[int]int{}}
			for j := range nodes {
				gs[i].ends = append(gs[i].ends, n.Dial(i, j))
			}
			s := MakeServer()
			s.AddService(MakeService(gs[i]))
			n.AddServer(i, s)
		}
		n.SetDefault(Conditions{
			DropRequest: 0.05, DropReply: 0.05, Duplicate: 0.1,
			Delay: Bimodal(Uniform(0, time.Millisecond), Exponential(20*time.Millisecond),
				0.1),
			Reorder: 0.1, ReorderBy: Constant(5 * time.Millisecond),
		})
		n.SetLink(0, 1, Conditions{}) // no delay: chains of events in one instant
		n.SetLink(1, 0, Conditions{})
		n.SetLink(2, 3, Conditions{Bandwidth: 1000, Queue: 3})
		at := func(d time.Duration, f func()) { n.At(l.start.Add(d), "fault", f) }
		at(2*time.Millisecond, func() { n.SetLink(3, 4, Conditions{Hold: true}) })
		at(3*time.Millisecond, func() { n.Partition([]any{0, 1}, []any{2, 3}) })
		at(20*time.Millisecond, func() { n.DeleteServer(4) })
		at(30*time.Millisecond, func() { n.ClearLink(3, 4) })
		at(40*time.Millisecond, n.Heal)
		at(45*time.Millisecond,
			func() { s := MakeServer(); s.AddService(MakeService(gs[4])); n.AddServer(4, s) })
		at(60*time.Millisecond, func() { n.Reliable(false); n.LongReordering(true) })

		var wg sync.WaitGroup
		for id := range 12 { // four times, three nodes start a rumor at the same instant
			wg.Go(func() {
				time.Sleep(time.Duration(id/3) * 25 * time.Millisecond)
				gs[id%nodes].Tell(&Rumor{id, 3}, new(Ack))
			})
		}
		wg.Wait()
		wait(n, 10*time.Second)
		history = l.history()
	})
	return history
}

func TestOneSeedOneHistory(t *testing.T) {
	want := gossipHistory(t, 1)
	require.Greater(t, len(want), 1000)
	for range 49 {
		got := gossipHistory(t, 1)
		if slices.Equal(got, want) {
			continue
		}
		for i := range min(len(got), len(want)) {
			require.Equal(t, want[i].String(), got[i].String(), "event %d", i)
		}
		require.Equal(t, len(want), len(got), "a history ended early")
	}
	require.False(t, slices.Equal(want, gossipHistory(t, 2)),
		"another seed must give another history")
}

// The Go scheduler decides which of several identical calls is the first, so that must not matter.
func TestIdenticalCallsShareOneFate(t *testing.T) {
	type fate struct {
		ok   bool
		took time.Duration
	}
	seen := map[bool]bool{}
	for seed := range int64(20) {
		simulate(t, seed, func(t *testing.T, n *Network) {
			n.Reliable(false)
			e, _, _ := pair(n)
			fates, start := make([]fate, 5), time.Now()
			var calls sync.WaitGroup
			for i := range fates {
				calls.Go(func() {
					ok := e.Call("counter.Add", 1, new(int))
					fates[i] = fate{ok, time.Since(start)}
				})
			}
			calls.Wait()
			require.Len(t, slices.Compact(slices.Clone(fates)), 1, "seed %d: %v", seed, fates)
			seen[fates[0].ok] = true
		})
	}
	require.Len(t, seen, 2, "some calls succeed, and some fail")
}

func TestRedirectAffectsOnlyLaterCalls(t *testing.T) {
	simulate(t, 1, func(t *testing.T, n *Network) {
		n.SetDefault(Conditions{Delay: Constant(time.Second)})
		e, old, _ := pair(n)
		next := serve(n, "c")
		n.At(time.Now().Add(time.Millisecond), "", func() { n.Redirect(e, "c") })
		for i := range 2 {
			require.True(t, e.Call("counter.Add", i, new(int)))
		}
		require.Equal(t, [][]int{{0}, {1}}, [][]int{old.seen(), next.seen()})
	})
}
