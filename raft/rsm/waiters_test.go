package rsm

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// Attempts at one request may end in any order. Each gets one answer, and leaves nothing behind.
func TestEachWaiterIsAnsweredOnce(t *testing.T) {
	r, ws := rand.New(rand.NewPCG(1, 2)), newWaiters[int]()
	var pending []*waiter[int]
	for step := range 3000 {
		request, out := Request{1, r.Int64N(3)}, outcome[int]{result: step}
		chosen := func(*waiter[int]) bool { return false }
		switch n := r.IntN(20); {
		case n < 12 || len(pending) == 0:
			w := ws.add(request, 1+r.IntN(9))
			ws.place(w, 1+step, r.IntN(4))
			pending = append(pending, w)
		case n < 18: // its context has ended
			one := pending[r.IntN(len(pending))]
			chosen = func(w *waiter[int]) bool { return w == one }
			ws.answer(one, out)
			ws.answer(one, outcome[int]{err: ErrStopped})
		case n == 18: // its term is over
			chosen = func(w *waiter[int]) bool { return w.term == 0 }
			ws.answerIf(chosen, out)
		default:
			chosen = func(w *waiter[int]) bool { return w.request == request }
			ws.answerRequest(request, out)
		}
		bytes, requests := 0, map[Request]bool{}
		pending = slices.DeleteFunc(pending, func(w *waiter[int]) bool {
			if !chosen(w) {
				require.Empty(t, w.done)
				require.Same(t, w, ws.byIndex[w.index])
				bytes, requests[w.request] = bytes+w.size, true
				return false
			}
			require.Len(t, w.done, 1)
			require.Equal(t, out, w.out)
			<-w.done
			ws.recycle(w)
			return true
		})
		require.Equal(t, []int{len(pending), len(pending), len(requests), bytes},
			[]int{ws.count, len(ws.byIndex), len(ws.byRequest), ws.bytes})
	}
}

// A deposed leader may apply its successor's entry before it has failed its own waiters.
func TestOutcomeGoesToTheRequestAndNotToTheIndex(t *testing.T) {
	s := &Server[string, int]{waiters: newWaiters[int]()}
	replaced, moved := s.waiters.add(Request{1, 1}, 1), s.waiters.add(Request{2, 1}, 1)
	s.waiters.place(replaced, 5, 1)
	s.waiters.place(moved, 6, 1)
	s.advance(5, moved.request, outcome[int]{result: 7})
	require.Equal(t, outcome[int]{err: ErrWrongLeader}, replaced.out)
	require.Equal(t, outcome[int]{result: 7}, moved.out)
}
