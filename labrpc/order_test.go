package labrpc

import (
	"cmp"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestMessagesOfAStepHaveOneOrder(t *testing.T) {
	n := MakeNetwork()
	defer n.Cleanup()
	first, second, back, other := n.Dial("a", "b"), n.Dial("a", "b"), n.Dial("b", "a"),
		n.Dial("a", "c")
	request := func(e *ClientEnd, turn uint64, method, payload string, err error) *message {
		c := &call{end: e, rank: rank{turn: turn}, method: method}
		c.setRoute()
		return &message{call: c, body: body{payload: []byte(payload), err: err}}
	}
	reply := func(number uint64, copy int) *message {
		m := request(back, 0, "", "", nil)
		m.isReply, m.call.number, m.copy = true, number, copy
		return m
	}
	sorted := []*message{
		request(first, 1, "z", "z", nil), request(first, 2, "y", "y", nil),
		request(second, 1, "x", "x", nil),
		request(second, 0, "a", "z", nil),
		request(second, 0, "b", "", errors.New("a")), request(first, 0, "b", "", errors.New("b")),
		request(second, 0, "b", "a", nil),
		request(first, 0, "b", "b", nil), request(second, 0, "b", "b", nil),
		request(first, 0, "c", "b", nil),
		reply(1, 1), reply(1, 2), reply(2, 0),
		request(other, 1, "a", "a", nil), request(back, 1, "a", "a", nil),
	}
	for i, a := range sorted {
		for j, b := range sorted {
			require.Equal(t, cmp.Compare(i, j), compareSent(a, b), "messages %d and %d", i, j)
			if !a.isReply {
				require.Equal(t, i == j && a.call.turn == 0, a.sameAs(b), "%d and %d", i, j)
			}
		}
	}
	do, async := request(first, 0, "a", "a", nil), request(first, 1, "a", "a", nil)
	require.False(t, do.sameAs(async) || async.sameAs(do))
}

// No goroutine runs between the ends of identical calls, and all run between those of others.
func TestOnlyIdenticalCallsEndInOneStep(t *testing.T) {
	for _, c := range []Conditions{{}, {DropRequest: 1}} {
		synctest.Test(t, func(t *testing.T) {
			var step atomic.Int64
			n := NewNetwork(Options{Settle: func() { synctest.Wait(); step.Add(1) }})
			defer n.Cleanup()
			c.Delay = Constant(time.Second)
			n.SetDefault(c)
			serve(n, "b")
			type ending struct{ args, step int64 }
			e, ended := n.Dial("a", "b"), make(chan ending, 6)
			for _, args := range []int64{1, 2, 1, 3, 2, 1} {
				e.Begin("counter.Add", int(args), new(int),
					func(error) { ended <- ending{args, step.Load()} })
			}
			var all []ending
			for range cap(ended) {
				a := <-ended
				for _, b := range all {
					require.Equal(t, a.args == b.args, a.step == b.step, "%v and %v", a, b)
				}
				all = append(all, a)
			}
		})
	}
}

func TestMessagesOfAStepMeetTheSameSettings(t *testing.T) {
	simulate(t, 1, func(t *testing.T, n *Network) {
		e, c, _ := pair(n)
		n.Hook(func(*Message) Verdict {
			n.SetDefault(Conditions{DropRequest: 1})
			return Verdict{}
		})
		n.At(time.Now(), "", func() {
			e.Send("counter.Add", 1)
			e.Send("counter.Add", 2)
		})
		wait(n, time.Second)
		require.Len(t, c.seen(), 2)
	})
}
