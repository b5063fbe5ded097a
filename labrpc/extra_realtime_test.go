package labrpc

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Conditions also work in real time.
func TestConditionsInRealTime(t *testing.T) {
	n := NewNetwork(Options{Seed: 1})
	defer n.Cleanup()
	e, c, l := pair(n)
	start := time.Now()
	n.SetLink("a", "b", Conditions{Delay: Constant(20 * ms), DropRequest: 0.2, Duplicate: 0.2})
	n.SetLink("b", "a", Conditions{Delay: Constant(20 * ms), DropReply: 0.2})
	ok := many(e, 1000)
	require.Equal(t, ok, l.count(Returned))
	require.Greater(t, time.Since(start), 40*ms)
	require.InDelta(t, 690, ok, 80)
	require.InDelta(t, 960, len(c.seen()), 80)
	n.SetDefault(Conditions{Hold: true})
	n.ClearLink("a", "b")
	n.ClearLink("b", "a")
	done := make(chan error)
	e.Go("counter.Add", 1, new(int), func(err error) { done <- err })
	select {
	case <-done:
		t.Fatal("the link is on hold")
	case <-time.After(30 * ms):
	}
	n.SetDefault(Conditions{})
	require.NoError(t, <-done)
}

// In real time, a network without conditions, hooks and observers takes a fast path. Each of them
// disables it.
func TestFastPath(t *testing.T) {
	for name, ask := range map[string]func(n *Network){
		"default":   func(n *Network) { n.SetDefault(Conditions{DropReply: 1}) },
		"link":      func(n *Network) { n.SetLink("b", "a", Conditions{DropReply: 1}) },
		"partition": func(n *Network) { n.Partition([]any{"b"}, []any{"a"}) },
		"hook": func(n *Network) {
			n.Hook(func(*Message) Verdict { return Verdict{Drop: true} })
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := MakeNetwork()
			defer n.Cleanup()
			serve(n, "b")
			e := n.Dial("a", "b")
			require.True(t, n.policy.Load().perfect())
			require.True(t, e.Call("counter.Add", 1, new(int)))
			ask(n)
			require.False(t, e.Call("counter.Add", 1, new(int)))
		})
	}
	n := MakeNetwork()
	defer n.Cleanup()
	n.SetLink("a", "b", Conditions{Cut: true})
	n.SetLink("a", "b", Conditions{Hold: true})
	n.ClearLink("a", "b")
	n.ClearLink("a", "b")
	n.Partition([]any{"a"}, []any{"b"})
	n.Heal()
	n.Reliable(false)
	n.Reliable(true)
	n.LongReordering(true)
	n.LongReordering(false)
	n.SetDefault(Conditions{Cut: true})
	n.SetDefault(Conditions{})
	n.Hook(func(*Message) Verdict { return Verdict{} })()
	n.Observe(func(Event) {})
	n.Observe(nil)
	require.True(t, n.policy.Load().perfect(), "it is enabled again")
}

func TestFastPathRefusesWhatTheSlowOneRefuses(t *testing.T) {
	inBothModes(t, Options{Mistaken: func(error) {}}, func(t *testing.T, n *Network) {
		n.AddServer("wrong", serverOf(Wrong{}))
		for _, w := range wrongCalls {
			err := n.Dial("a", "wrong").Do(w.method, w.args, w.reply)
			require.ErrorIs(t, err, w.is, w.text)
		}
		b := serveInbox(n, "b")
		unconnected, disabled := n.MakeEnd("x"), courseEnd(n, "y", "b")
		n.Enable("x", true)
		n.Enable("y", false)
		for _, e := range []*ClientEnd{unconnected, disabled, n.Dial("a", "nobody")} {
			e.Send("inbox.Tell", 1)
			require.ErrorIs(t, e.Do("inbox.Add", 1, new(int)), ErrLost)
			require.True(t, slices.Contains(n.allEnds(), e), "Cleanup must find its calls")
		}
		require.Empty(t, b.seen())
	})
}

// Fingerprints take time, so only an observed network computes them.
func TestCallThatBeginsUnobservedEndsLikeAnyOther(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		n.AddServer("b", serverOf(sleepy{}))
		e := n.Dial("a", "b")
		e.Go("sleepy.Sleep", time.Second, new(int), func(error) {})
		time.Sleep(ms)
		n.SetDefault(Conditions{Duplicate: 1})
		l := observe(n)
		time.Sleep(time.Minute)
		require.ElementsMatch(t, []string{"replied", "duplicated", "returned", "ignored"},
			l.kinds(1))
		require.Equal(t, 1, l.last().Copy)

		n.Observe(nil)
		c := newCall(e, "sleepy.Sleep", time.Second, new(int))
		require.Zero(t, c.request.sum)
		n.SetDefault(Conditions{})
		OnRequest(n, func(_ *Message, d *time.Duration) Verdict { *d++; return Verdict{} })
		n.driver.postRequest(c)
		<-c.ready
		require.Zero(t, c.request.sum|c.firstReply.sum)
	})
}

func TestCallerReportsItsOwnMistakesInRealTime(t *testing.T) {
	var reporters notes
	n := NewNetwork(Options{Mistaken: func(error) { reporters.add(goroutine()) }})
	defer n.Cleanup()
	serve(n, "b")
	e := n.Dial("a", "b")
	e.Send("counter.Add", nil)
	require.ErrorIs(t, e.Do("counter.None", 1, new(int)), ErrNoMethod)
	require.Equal(t, []string{goroutine(), goroutine()}, reporters.take())
}
