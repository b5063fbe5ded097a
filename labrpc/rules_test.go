package labrpc

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// inBothModes runs f on a simulated network, and on one that runs in the bubble's "real time".
func inBothModes(t *testing.T, o Options, f func(t *testing.T, n *Network)) {
	for mode, settle := range map[string]func(){"simulated": synctest.Wait, "real time": nil} {
		t.Run(mode, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o.Settle = settle
				n := NewNetwork(o)
				defer n.Cleanup()
				f(t, n)
			})
		})
	}
}

// A flightID names one copy of a message.
type flightID struct {
	from, to string
	n        uint64
	copy     int
	reply    bool
}

func idOf(e Event) flightID { return flightID{e.From, e.To, e.N, e.Copy, e.Reply} }

// crisscross has each of three nodes call each node three times, twice with the same arguments. It
// returns a function that waits for the calls, and returns how many have got a reply.
func crisscross(n *Network) (wait func() int) {
	names, results := []string{"a", "b", "c"}, make(chan error, 100)
	for _, name := range names {
		serve(n, name)
	}
	for _, from := range names {
		for _, to := range names {
			e := n.Dial(from, to)
			for _, args := range []int{1, 1, 2} {
				e.Begin("counter.Add", args, new(int), func(err error) { results <- err })
			}
		}
	}
	return func() (ok int) {
		time.Sleep(time.Minute)
		for range 27 {
			if <-results == nil {
				ok++
			}
		}
		if len(results) > 0 {
			panic("a call has ended twice")
		}
		return ok
	}
}

// checkFlights checks that each message in the log was lost or has arrived, once, and when it was
// due, and that each call has ended once.
func checkFlights(t *testing.T, l *eventLog, due map[flightID]time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	onItsWay, ended := map[flightID]time.Time{}, map[flightID]int{}
	for i, e := range l.events {
		id, call := idOf(e), flightID{from: e.From, to: e.To, n: e.N}
		switch e.Kind {
		case Sent, Replied, Duplicated:
			require.NotContains(t, onItsWay, id, "two messages have one number")
			onItsWay[id] = cmp.Or(due[id], e.Due)
			ended[call] += 0
		case Failed:
			ended[call]++
		case Returned:
			ended[call]++
			fallthrough
		case Delivered, Ignored:
			require.Equal(t, onItsWay[id].Sub(l.start), l.at[i], "%v %+v", e.Kind, id)
			fallthrough
		case Dropped, ReplyDropped:
			require.Contains(t, onItsWay, id, e.Kind)
			require.Equal(t, e.Reply, e.Kind != Delivered && e.Kind != Dropped, e.Kind)
			delete(onItsWay, id)
		}
	}
	require.Empty(t, onItsWay)
	for call, times := range ended {
		require.Equal(t, 1, times, "%+v", call)
	}
}

func TestEachMessageIsLostOrArrivesWhenItIsDue(t *testing.T) {
	for seed := range int64(8) {
		inBothModes(t, Options{Seed: seed}, func(t *testing.T, n *Network) {
			n.SetDefault(Conditions{DropRequest: 0.2, DropReply: 0.2, Duplicate: 0.5,
				Delay: Uniform(ms, 200*ms), Reorder: 0.2, ReorderBy: Constant(time.Second)})
			n.Reliable(seed&1 == 0)
			n.LongReordering(seed&2 == 0)
			n.LongDelays(seed&4 == 0)
			require.Equal(t, []any{seed, seed&1 == 0, seed&4 == 0},
				[]any{n.Seed(), n.IsReliable(), n.IsLongDelays()})
			l := observe(n)
			ok := crisscross(n)()
			checkFlights(t, l, nil)
			require.Equal(t, []int{ok, 27 - ok, 27},
				[]int{l.count(Returned), l.count(Failed), n.GetTotalCount()})
			require.Equal(t, l.count(Delivered), n.GetCount("a")+n.GetCount("b")+n.GetCount("c"))
		})
	}
}

func TestInterceptChangesOnlyTheMessageThatItIsGiven(t *testing.T) {
	for seed := range uint64(10) {
		simulate(t, int64(seed), func(t *testing.T, n *Network) {
			n.SetDefault(Conditions{Duplicate: 0.5, Delay: Uniform(ms, 200*ms)})
			r, l, due := rand.New(rand.NewPCG(seed, 1)), observe(n), map[flightID]time.Time{}
			flights := func() map[flightID]time.Time {
				all := map[flightID]time.Time{}
				for _, e := range n.InFlight() {
					assert.Equal(t, e.Reply, e.Kind == Replied)
					all[idOf(e)] = e.Due
				}
				return all
			}
			n.At(time.Now().Add(100*ms), "", func() {
				all, want := n.InFlight(), flights()
				assert.True(t, slices.IsSortedFunc(all, func(a, b Event) int {
					return cmp.Or(cmp.Compare(a.From+a.To, b.From+b.To), cmp.Compare(a.N, b.N),
						cmp.Compare(a.Copy, b.Copy))
				}))
				for _, i := range r.Perm(len(all))[:10] {
					e, v := all[i], []Verdict{{}, {Drop: true}, {Delay: 30 * ms}}[r.IntN(3)]
					id, opposite := idOf(e), e
					opposite.Reply = !e.Reply
					_, exists := want[idOf(opposite)]
					assert.Equal(t, exists, n.Intercept(opposite, Verdict{}))
					assert.True(t, n.Intercept(e, v))
					if want[id] = e.Due.Add(v.Delay); v.Drop {
						delete(want, id)
						assert.False(t, n.Intercept(e, v), "%+v", id)
					}
					due[id] = e.Due.Add(v.Delay)
					assert.Equal(t, want, flights(), "%+v on %+v", v, id)
				}
			})
			crisscross(n)()
			wait(n, 0)
			checkFlights(t, l, due)
		})
	}
}

func TestCopyThatInterceptMakesCanEndTheCall(t *testing.T) {
	simulate(t, 1, func(t *testing.T, n *Network) {
		n.SetDefault(Conditions{Delay: Constant(time.Second)})
		e, _, l := pair(n)
		n.At(time.Now().Add(ms), "", func() {
			n.Intercept(n.InFlight()[0], Verdict{Duplicates: 2, Drop: true})
			assert.Len(t, n.InFlight(), 2)
		})
		require.NoError(t, e.Do("counter.Add", 1, new(int)))
		wait(n, time.Minute)
		checkFlights(t, l, nil)
		require.Equal(t, 2, l.count(Delivered))
	})
}

func TestDeletedEndAndClosedNetworkSendNothing(t *testing.T) {
	for name, stop := range map[string]func(*Network, *ClientEnd){
		"Hangup": (*Network).Hangup, "Cleanup": func(n *Network, _ *ClientEnd) { n.Cleanup() },
	} {
		inBothModes(t, Options{}, func(t *testing.T, n *Network) {
			b, l, e := serveInbox(n, "b"), observe(n), n.Dial("a", "b")
			stop(n, e)
			n.Redirect(e, "b")
			e.Send("inbox.Tell", 1)
			errs := make(chan error, 1)
			e.Go("inbox.Add", 1, new(int), func(err error) { errs <- err })
			require.ErrorIs(t, <-errs, ErrClosed, name)
			require.ErrorIs(t, e.Do("inbox.Add", 1, new(int)), ErrClosed, name)
			time.Sleep(time.Minute)
			require.Empty(t, b.seen(), name)
			require.Empty(t, l.lines(), name)
			if name == "Hangup" {
				require.Zero(t, n.link("a", "b").calls.Load(), "other ends must keep their fates")
			}
		})
	}
}

// A simulation of many crashes makes and deletes many ends.
func TestNetworkForgetsADeletedEnd(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		n.SetDefault(Conditions{Delay: Constant(time.Second)})
		serve(n, "b")
		for _, calls := range []int{0, 3} {
			e, errs := courseEnd(n, "a", "b"), make(chan error, calls)
			for range calls {
				e.Go("counter.Add", 1, new(int), func(err error) { errs <- err })
			}
			time.Sleep(ms)
			n.DeleteEnd("a")
			n.Redirect(e, "b")
			for range calls {
				require.ErrorIs(t, <-errs, ErrLost)
			}
			require.Empty(t, n.allEnds())
			require.Empty(t, n.endsOf(n.host("b")))
			require.Nil(t, n.end("a"))
		}
	})
}

func TestMakeEndHasDeletedTheEarlierEndWhenItReturns(t *testing.T) {
	logged(t)
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		old, young := courseEnd(n, "a", "b"), n.MakeEnd("a")
		require.Equal(t, []*ClientEnd{young}, n.allEnds())
		require.ErrorIs(t, old.Do("counter.Add", 1, new(int)), ErrClosed)
	})
}

func TestStepKeepsNoMessagesAndOnlyLittleMemory(t *testing.T) {
	for _, size := range []int{500, 501} {
		s := step{sent: slices.Repeat([]*message{{}}, size),
			callbacks: slices.Repeat([]callback{{due: 1}}, size)}
		s.reset()
		require.Empty(t, s.sent)
		require.Empty(t, s.callbacks)
		if require.Equal(t, size == 500, cap(s.sent) > 0); size == 500 {
			require.Equal(t, []any{(*message)(nil), callback{}},
				[]any{s.sent[:1][0], s.callbacks[:1][0]})
		}
	}
}

// notes collects texts from any goroutine.
type notes struct {
	mu  sync.Mutex
	all []string
}

func (n *notes) add(what ...any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.all = append(n.all, fmt.Sprint(what...))
}

// take returns the texts since the last call.
func (n *notes) take() (all []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	all, n.all = n.all, nil
	return all
}

func TestOptionsAreToldWhatHappens(t *testing.T) {
	var got notes
	o := Options{
		Serving:       func(server string) { got.add("serving ", server) },
		Mistaken:      func(error) { got.add("mistaken") },
		Undeliverable: func(error) { got.add("undeliverable") },
		Callback:      func(done func(error), err error) { got.add("callback"); done(err) },
	}
	inBothModes(t, o, func(t *testing.T, n *Network) {
		serveInbox(n, "b")
		e, errs := n.Dial("a", "b"), make(chan error, 1)
		e.Go("inbox.Add", 1, new(int), func(err error) { errs <- err })
		require.NoError(t, <-errs)
		require.Equal(t, []string{"serving b", "callback"}, got.take())
		for range 2 {
			require.ErrorIs(t, e.Do("inbox.Nothing", 1, new(int)), ErrNoMethod)
		}
		require.Equal(t, []string{"serving b", "mistaken", "serving b"}, got.take())
		e.Send("inbox.Tell", make(chan int))
		require.Equal(t, []string{"undeliverable"}, got.take())
		e.Send("inbox.Nothing", 1)
		time.Sleep(time.Second)
		require.Equal(t, []string{"serving b", "undeliverable"}, got.take())
		n.Cleanup()
		require.ErrorIs(t, e.Do("inbox.Add", 1, new(int)), ErrClosed)
	})
}

func TestIdleFollowsTheSendsOfAnInstant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got notes
		start := time.Now()
		n := NewNetwork(Options{Settle: synctest.Wait,
			Idle: func() { got.add(time.Since(start)) }})
		defer n.Cleanup()
		n.SetDefault(Conditions{Delay: Constant(time.Second)})
		serve(n, "b")
		require.Equal(t, 3, many(n.Dial("a", "b"), 3))
		time.Sleep(time.Minute)
		require.Equal(t, []string{"0s", "1s"}, got.take())
	})
}

func TestCleanupFailsAllCallsThoughACallbackPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got notes
		n := NewNetwork(Options{Settle: synctest.Wait,
			Panicked: func(_ string, value any, _ []byte) { got.add(value) }})
		n.SetDefault(Conditions{Hold: true})
		e := n.Dial("a", "b")
		for i := range 3 {
			e.Go("counter.Add", i, new(int), func(error) { panic(i) })
		}
		time.Sleep(time.Second)
		n.Cleanup()
		e.Go("counter.Add", 3, new(int), func(error) { panic(3) })
		time.Sleep(time.Minute)
		require.Equal(t, []string{"0", "1", "2", "3"}, got.take())
	})
}

func TestBodyThatCannotBeSentLeavesTheMessageAsItWas(t *testing.T) {
	for _, body := range []any{nil, make(chan int), &Box{make(chan int)}} {
		var got notes
		o := Options{Mistaken: func(err error) { got.add(err) }}
		inBothModes(t, o, func(t *testing.T, n *Network) {
			e, c, l := pair(n)
			n.Hook(func(m *Message) Verdict { m.Body = body; return Verdict{} })
			require.NoError(t, e.Do("counter.Add", 7, new(int)))
			require.Equal(t, []int{7}, c.seen())
			require.Zero(t, l.count(Tampered))
			require.Len(t, got.take(), 1)
		})
	}
}

func TestVerdictsOfAnyTwoHooksAddUp(t *testing.T) {
	verdicts := []Verdict{{}, {Drop: true}, {Delay: ms}, {Duplicates: 1}, {Duplicates: -1}}
	for _, a := range verdicts {
		for _, b := range verdicts {
			simulate(t, 1, func(t *testing.T, n *Network) {
				e, c, _ := pair(n)
				OnRequest(n, func(*Message, *int) Verdict { return a })
				OnRequest(n, func(*Message, *int) Verdict { return b })
				var want []time.Duration
				if !a.Drop && !b.Drop {
					want = slices.Repeat([]time.Duration{a.Delay + b.Delay},
						1+max(a.Duplicates, 0)+max(b.Duplicates, 0))
				}
				require.Equal(t, want != nil, e.Call("counter.Add", 1, new(int)))
				wait(n, time.Second)
				require.Equal(t, want, c.at, "%+v and %+v", a, b)
			})
		}
	}
}

func TestEventsNameEachCause(t *testing.T) {
	set := func(c Conditions) func(*Network) { return func(n *Network) { n.SetDefault(c) } }
	for why, cause := range map[string]func(*Network){
		"drop": set(Conditions{DropReply: 1}), "cut": set(Conditions{Cut: true}),
		"queue full": set(Conditions{Bandwidth: 1, Queue: 1}),
		"reorder":    set(Conditions{Reorder: 1, ReorderBy: Constant(ms)}),
		"hook": func(n *Network) {
			n.Hook(func(*Message) Verdict { return Verdict{Drop: true} })
		},
		"unreliable":               func(n *Network) { n.Reliable(false) },
		"long reordering":          func(n *Network) { n.LongReordering(true) },
		"no server":                func(n *Network) { n.DeleteServer("b") },
		"the end is disabled":      func(n *Network) { n.Enable("a", false) },
		"the end is not connected": func(n *Network) { n.DeleteEnd("a") },
	} {
		inBothModes(t, Options{Seed: 1}, func(t *testing.T, n *Network) {
			serve(n, "b")
			e, l := courseEnd(n, "a", "b"), observe(n)
			if cause(n); n.end("a") == nil {
				e = n.MakeEnd("a")
			}
			many(e, 20)
			time.Sleep(time.Minute)
			whys := map[string]bool{}
			for _, m := range l.history() {
				if m.kind == Failed {
					require.Contains(t, m.why, "lost: "+why)
				} else if m.why != "" {
					whys[m.why] = true
				}
			}
			require.Equal(t, map[string]bool{why: true}, whys)
		})
	}
}

func TestNoCallbackRunsAfterCleanup(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		var got notes
		when := time.Now().Add(time.Second)
		n.At(when, "a", func() {
			n.Cleanup()
			n.At(when, "c", func() { got.add("later") })
			got.add("closed")
		})
		n.At(when, "b", func() { got.add("pending") })
		time.Sleep(time.Minute)
		require.Equal(t, []string{"closed"}, got.take())
	})
}

// accounts returns what a network has counted, for a server "b".
func accounts(n *Network) map[string]int {
	return map[string]int{"server": n.GetCount("b"), "calls": n.GetTotalCount(),
		"sends": n.GetSendCount(), "bytes": int(n.GetTotalBytes())}
}

func TestCallWithoutACallbackIsCountedLikeAnyOther(t *testing.T) {
	for _, observed := range []bool{false, true} {
		var want map[string]int
		for _, done := range []func(error){func(error) {}, nil} {
			inBothModes(t, Options{}, func(t *testing.T, n *Network) {
				serveInbox(n, "b")
				var events *eventLog
				if observed {
					events = observe(n)
				}
				e := n.Dial("a", "b")
				e.Go("inbox.Add", 1, new(int), done)
				e.Begin("inbox.Add", 2, new(int), done)
				time.Sleep(time.Second)
				if want == nil {
					want = accounts(n)
				}
				require.Equal(t, want, accounts(n))
				require.Empty(t, n.pending())
				if observed {
					require.Equal(t, 2, events.count(Replied))
				}
			})
		}
	}
}

func TestCallWithoutACallbackNeedsNoReply(t *testing.T) {
	var mistakes notes
	o := Options{Mistaken: func(err error) { mistakes.add(err) }}
	inBothModes(t, o, func(t *testing.T, n *Network) {
		b, e := serveInbox(n, "b"), n.Dial("a", "b")
		n.Hook(func(*Message) Verdict { return Verdict{} })
		reply := -1
		e.Go("inbox.Add", 1, &reply, nil)
		e.Go("inbox.Add", 2, nil, nil)
		e.Go("inbox.Tell", 3, nil, nil)
		time.Sleep(time.Second)
		require.ElementsMatch(t, []int{1, 2, 3}, b.seen())
		require.Equal(t, -1, reply)
		require.Empty(t, mistakes.take())
	})
}

func TestReusedReplyIsNotPassedToMistaken(t *testing.T) {
	logged(t)
	type reply struct{ Old int }
	var mistakes notes
	o := Options{Mistaken: func(err error) { mistakes.add(err) }}
	inBothModes(t, o, func(t *testing.T, n *Network) {
		s := MakeServer()
		s.AddService(MakeServiceOf("zero", []string{"Get"}, func(*int, *reply) {}))
		n.AddServer("b", s)
		require.NoError(t, n.Dial("a", "b").Do("zero.Get", 1, &reply{Old: 7}))
		require.Empty(t, mistakes.take())
	})
}
