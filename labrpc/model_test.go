package labrpc

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSettingsAgreeWithAModel(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		r, names := rand.New(rand.NewPCG(1, 1)), []string{"a", "b", "c"}
		var defaults Conditions
		own, group, on := map[linkName]Conditions{}, map[string]int{}, map[int]bool{}
		unhook, alone := func() {}, map[int]bool{}
		for range 400 {
			setting, l := r.IntN(7), linkName{names[r.IntN(3)], names[r.IntN(3)]}
			yes, c := r.IntN(4) == 0, Conditions{Queue: 1 + r.IntN(9), Cut: r.IntN(2) == 0}
			switch on[setting] = yes; setting {
			case 0:
				defaults = map[bool]Conditions{true: c}[yes]
				n.SetDefault(defaults)
			case 1:
				for old := range own {
					if !yes {
						n.ClearLink(old.from, old.to)
						delete(own, old)
					}
				}
				if n.ClearLink(l.to, l.from); yes {
					delete(own, linkName{l.to, l.from})
					own[l] = c
					n.SetLink(l.from, l.to, Conditions{})
					n.SetLink(l.from, l.to, c)
				}
			case 2:
				if clear(group); yes {
					group[l.from], group[l.to] = 1, 2
					n.Partition([]any{l.from}, []any{l.to})
				} else {
					n.Heal()
				}
			case 3:
				n.Reliable(!yes)
			case 4:
				n.LongReordering(yes)
			case 5:
				if unhook(); yes {
					unhook = n.Hook(func(*Message) Verdict { return Verdict{} })
				}
			case 6:
				n.Observe(map[bool]func(Event){true: func(Event) {}}[yes])
			}
			for _, from := range names {
				for _, to := range names {
					want := cmp.Or(own[linkName{from, to}], defaults)
					want.Cut = want.Cut || group[from]+group[to] == 3
					require.Equal(t, want, n.Conditions(from, to))
				}
			}
			maps.DeleteFunc(on, func(_ int, yes bool) bool { return !yes })
			require.Equal(t, len(on) == 0, n.policy.Load().perfect(), "%v", on)
			if len(on) == 1 && yes {
				alone[setting] = true
			}
		}
		require.Len(t, alone, 7, "each setting was the only one at some time")
	})
}

func TestQueueOfALinkAgreesWithAModel(t *testing.T) {
	const second = instant(time.Second)
	r := rand.New(rand.NewPCG(1, 1))
	for queue := range 4 {
		var l link
		var now, free instant
		var starts []instant
		for range 200 {
			now += instant(r.IntN(3)) * second
			size := 1 + r.IntN(2)
			starts = slices.DeleteFunc(starts, func(start instant) bool { return start <= now })
			left, ok := l.enqueue(&Conditions{Bandwidth: 1, Queue: queue}, now, size)
			if require.Equal(t, queue == 0 || len(starts) < queue, ok); ok {
				starts = append(starts, max(now, free))
				free = max(now, free) + instant(size)*second
				require.Equal(t, free, left)
			}
		}
	}
}

func TestEventsAreOrderedByTimeThenKindThenKey(t *testing.T) {
	back := func(key string) *timerEvent { return &timerEvent{key: key, callback: func() {}} }
	sorted := []entry{
		{1, 9, nil, back("a")}, {1, 7, nil, back("b")}, {1, 8, nil, back("b")},
		{1, 2, new(message), nil}, {1, 3, nil, &timerEvent{key: "z"}}, {1, 4, nil, &timerEvent{}},
		{1, 5, new(message), nil}, {2, 1, nil, back("a")},
	}
	for i, x := range sorted {
		for j, y := range sorted {
			require.Equal(t, i < j, x.before(y), "entries %d and %d", i, j)
		}
	}
}

func TestCallbackRunsAtItsTimeWheneverItIsAdded(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		r, start := rand.New(rand.NewPCG(1, 1)), time.Now()
		var got, want notes
		at := func(when time.Time, key string) {
			n.At(when, key, func() { got.add(key, time.Since(start)) })
			if wait := time.Until(when); wait < time.Hour {
				want.add(key, time.Since(start)+max(wait, 0))
			}
		}
		for year := 0; year < 5000; year += 70 { // nanoseconds since 1970 overflow
			at(time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC), "year")
		}
		for i := range 100 {
			at(time.Now().Add(time.Duration(r.IntN(7)-1)*time.Second), strconv.Itoa(i))
			time.Sleep(time.Duration(r.IntN(4)) * time.Second)
		}
		time.Sleep(time.Minute)
		require.ElementsMatch(t, want.take(), got.take())
	})
}

func TestIdleComesLastInItsInstantAndMaySend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got notes
		var e *ClientEnd
		start := time.Now()
		call := func() {
			e.Go("counter.Add", 1, new(int), func(error) {
				got.add("reply ", time.Since(start))
				e.Send("counter.Add", 1)
			})
		}
		again := sync.OnceFunc(call)
		n := NewNetwork(Options{Settle: synctest.Wait,
			Idle: func() { got.add("idle ", time.Since(start)); again() }})
		defer n.Cleanup()
		n.SetLink("a", "b", Conditions{Delay: Constant(time.Second)})
		serve(n, "b")
		e = n.Dial("a", "b")
		e.Send("counter.Add", 1)
		time.Sleep(time.Minute)
		require.Equal(t, []string{"idle 0s", "idle 0s", "reply 1s", "idle 1s"}, got.take())
	})
}

func TestIdenticalCallsEndApartIfTheirRepliesArriveApart(t *testing.T) {
	simulate(t, 1, func(t *testing.T, n *Network) {
		e, _, l := pair(n)
		n.SetDefault(Conditions{Delay: Constant(ms)})
		OnReply(n, func(m *Message, _ *int) Verdict {
			return Verdict{Delay: time.Duration(m.N) * time.Second}
		})
		for range 3 {
			e.Begin("counter.Add", 1, new(int), func(error) {})
		}
		wait(n, time.Minute)
		require.Equal(t, 3, l.count(Returned))
		checkFlights(t, l, nil)
	})
}

// The network finds links and ends in maps, whose order must not show.
func TestEventsOfManyLinksAtOneInstantHaveOneOrder(t *testing.T) {
	simulate(t, 1, func(t *testing.T, n *Network) {
		n.SetDefault(Conditions{Hold: true})
		n.AddServer("b", serverOf(sleepy{}))
		for from := range 10 {
			e := n.Dial(from, "b")
			for range 2 { // a cohort, whose calls time out together
				e.Begin("sleepy.Sleep", time.Second, new(int), func(error) {})
			}
		}
		wait(n, ms)
		l := observe(n)
		n.SetDefault(Conditions{})
		wait(n, ms)
		require.True(t, slices.IsSortedFunc(l.history(), func(a, b moment) int {
			return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.n, b.n))
		}))
		n.DeleteServer("b")
		wait(n, time.Minute)
		for i, m := range l.history()[20:40] {
			require.Equal(t, []any{Failed, uint64(1 + i%2)}, []any{m.kind, m.n})
		}
	})
}
