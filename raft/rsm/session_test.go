package rsm

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A table behaves like a list of sessions in the order of their last use. So do a copy of it, and
// a table that was loaded from it.
func TestSessions(t *testing.T) {
	const most = 3
	r := rand.New(rand.NewPCG(1, 2))
	ss := NewSessions[int](most)
	type client struct{ id, seq int64 }
	var model []client // the least recently used first
	given := []int64{0}
	for step := range 5000 {
		id := given[max(0, len(given)-1-r.IntN(8))]
		at := slices.IndexFunc(model, func(c client) bool { return c.id == id })
		if r.IntN(3) == 0 {
			opened := ss.Open(id)
			require.NotContains(t, given, opened, "IDs are unique")
			given = append(given, opened)
			if at >= 0 {
				model = slices.Delete(model, at, at+1)
			}
			model = append(model, client{id: opened})
			model = model[max(0, len(model)-most):]
		} else {
			seq, applied := int64(1+r.IntN(5)), false
			recalled, refusal := ss.Recall(Request{id, seq}, ErrTooLarge)
			got, err := ss.Do(Request{id, seq}, func() int { applied = true; return step })
			if applied {
				require.ErrorIs(t, refusal, ErrTooLarge)
			} else {
				require.ErrorIs(t, err, refusal, "Recall answers as Do does")
				require.Equal(t, got, recalled)
			}
			switch {
			case at < 0:
				require.ErrorIs(t, err, ErrSessionExpired)
			case seq < model[at].seq:
				require.ErrorIs(t, err, ErrStale)
			default:
				require.NoError(t, err)
				require.Equal(t, seq > model[at].seq, applied)
				if applied {
					require.Equal(t, step, got)
				}
				model = append(slices.Delete(model, at, at+1), client{id, seq})
			}
		}
		var have []client
		for s := range ss.Since(0) {
			have = append(have, client{s.ID, s.Seq})
		}
		require.Equal(t, model, have)
		require.Equal(t, len(model), ss.Len())
		switch r.IntN(10) {
		case 0:
			old := ss
			ss = ss.Copy()
			old.Open(0)
		case 1:
			again := NewSessions[int](most)
			for s := range ss.Since(0) {
				require.NoError(t, again.Load(s))
				require.Error(t, again.Load(s))
			}
			ss = again
		}
	}
}

// A client may repeat a request in a new session only if the table is sure that it was not
// executed. That knowledge is bounded.
func TestDroppedSessionsAreRememberedUpToABound(t *testing.T) {
	ss := NewSessions[int](1)
	first := ss.Open(0)
	errOf := func(seq int64) error {
		_, err := ss.Do(Request{first, seq}, func() int { return 0 })
		return err
	}
	require.NoError(t, errOf(1))
	for range maxDropped {
		ss.Open(0)
	}
	require.Equal(t, ErrSessionExpired, errOf(1))
	require.Equal(t, ErrSessionDropped, errOf(2))
	ss.Open(0)
	require.Equal(t, ErrSessionExpired, errOf(2))
}

func TestNonceSkipsIDsUntilTheyWouldOverflow(t *testing.T) {
	for used, skipped := range map[int64]int64{1: 5, 1<<62 - 2: 5, 1<<62 - 1: 0} {
		ss := NewSessions[int](Unlimited)
		require.NoError(t, ss.Load(Session[int]{ID: 1, Used: used}))
		require.Equal(t, used+1+skipped, ss.Admit(Opening{Closes: 1, Nonce: 1<<24 + 5}))
		require.Equal(t, 1, ss.Len())
	}
}

func TestOnlyASessionThatFitsTheOrderIsLoaded(t *testing.T) {
	for id := int64(-1); id <= 6; id++ {
		for used := int64(3); used <= 6; used++ {
			ss := NewSessions[int](1)
			require.NoError(t, ss.Load(Session[int]{ID: 2, Used: 4}))
			err := ss.Load(Session[int]{ID: id, Used: used})
			require.Equal(t, id > 0 && id != 2 && id <= used && used > 4, err == nil, "%d %d", id,
				used)
			require.Equal(t, 1, ss.Len(), "the limit holds")
		}
	}
}

// Replicas compute the next ID from the times of use, so those must never change their meaning.
func TestClockAdvancesOnlyWhenTheOrderChanges(t *testing.T) {
	ss := NewSessions[int](Unlimited)
	a, b := ss.Open(0), ss.Open(0)
	for i, id := range []int64{b, a, a, b} {
		_, err := ss.Do(Request{id, 1}, func() int { return 0 })
		require.NoError(t, err)
		require.Equal(t, []int64{2, 3, 3, 4}[i], ss.now())
	}
	require.Len(t, slices.Collect(ss.Since(4)), 1)
	ss.Trim(-1)
	require.Equal(t, int64(5), ss.Open(0), "the last session is never dropped")
	_, err := ss.Do(Request{a, 2}, nil)
	require.Equal(t, ErrSessionDropped, err)
	_, err = ss.Do(Request{77, 2}, nil)
	require.Equal(t, ErrSessionExpired, err, "nothing is known of it")
}
