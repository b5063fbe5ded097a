package flow

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// terms is a log with these terms, from index 0.
type terms []int

func (l terms) Has(index, term int) bool { return index < len(l) && l[index] == term }

// holder is a receiver with room for 100 bytes. Its messages are their descriptions.
type holder struct {
	Receiver[Append]
	now     time.Duration
	matched int
}

func newHolder() *holder {
	cfg := testConfig
	cfg.MaxInflightBytes, cfg.MaxTransferBytes = 100, 200
	return &holder{Receiver: NewReceiver[Append](cfg)}
}

func (h *holder) hold(a Append) bool { return h.Hold(h.now, a, a, h.matched) }

func whole(prev, last, size int) Append {
	return Append{PrevLogIndex: prev, PrevLogTerm: 1, LastIndex: last, LastTerm: 1, Size: size}
}

func part(prev, offset, size int, last bool) Append {
	a := whole(prev, prev+1, EntryOverhead+size)
	a.Part = &Fragment{offset, make([]byte, size), last}
	return a
}

func TestHeldAppendIsDeliveredKeptOrDropped(t *testing.T) {
	const delivered, kept, dropped = "delivered", "kept", "dropped"
	for name, tc := range map[string]struct {
		log            terms
		matched        int
		whole, partial string
	}{
		"after a gap":             {terms{0, 1}, 1, kept, kept},
		"after an unmatched term": {terms{0, 1, 2}, 1, kept, kept},
		"against a matched term":  {terms{0, 1, 2}, 2, dropped, dropped},
		"after an unmatched end":  {terms{0, 1, 1}, 1, delivered, kept},
		"after the matched end":   {terms{0, 1, 1}, 2, delivered, kept},
		"instead of a match":      {terms{0, 1, 1, 2}, 3, delivered, dropped},
		"in the log":              {terms{0, 1, 1, 1}, 0, dropped, dropped},
	} {
		for want, a := range map[*string]Append{
			&tc.whole: whole(2, 3, 10), &tc.partial: part(2, 0, 5, false),
		} {
			h, got := newHolder(), dropped
			require.True(t, h.hold(a))
			if _, _, ok := h.Next(tc.log, tc.matched); ok {
				got = delivered
			} else if len(h.list) > 0 {
				got = kept
			}
			require.Equal(t, *want, got, "%s: %+v", name, a)
			require.Equal(t, got == kept, h.bytes != 0, name)
		}
	}
}

func TestHeldAppendsAreDeliveredInOrder(t *testing.T) {
	h, log := newHolder(), terms{0, 1}
	for _, a := range []Append{whole(4, 5, 1), part(2, 3, 2, true), whole(1, 2, 1), whole(3, 4, 1),
		part(2, 0, 3, false)} {
		require.True(t, h.hold(a))
	}
	for prev := 1; prev <= 4; prev++ {
		a, parts, ok := h.Next(log, prev)
		data := bytes.Join(parts, nil)
		require.True(t, ok)
		require.Equal(t, prev, a.PrevLogIndex)
		require.Equal(t, prev == 2, len(data) == 5)
		log = append(log, 1)
	}
	require.Zero(t, h.bytes)
}

func TestHeldBytesAreCountedExactly(t *testing.T) {
	h := newHolder()
	other := part(5, 0, 3, false)
	other.LastTerm = 2
	for i, step := range []struct {
		Append
		held  bool
		bytes int
	}{
		{whole(2, 4, 20), true, 20},
		{whole(2, 4, 20), true, 20},      // a duplicate
		{whole(2, 3, 10), true, 20},      // a prefix
		{part(2, 0, 1, false), true, 20}, // a part of it
		{whole(2, 5, 30), true, 50},      // more
		{part(5, 0, 4, false), true, 62},
		{part(5, 4, 2, false), true, 64},
		{other, true, 61},                     // replaces those parts
		{part(5, 0, 2, false), true, 60},      // and so does this
		{whole(5, 6, 10), true, 70},           // is held beside them
		{part(0, 0, 150, false), true, 228},   // the next entry has a limit of its own
		{part(0, 150, 51, false), false, 228}, // which this exceeds
		{part(0, 150, 50, false), true, 278},
		{whole(0, 1, 31), false, 278},
		{whole(8, 9, 30), true, 308},
		{part(9, 0, 0, false), false, 308},
	} {
		require.Equal(t, step.held, h.hold(step.Append), "step %d", i)
		require.Equal(t, step.bytes, h.bytes, "step %d", i)
	}
	for index, want := range []int{200, 0, 0, 0, 0, 2, 0} {
		require.Equal(t, want, h.Offset(index), "after entry %d", index)
	}
	h.Reset()
	appends, _ := h.Memory()
	require.Zero(t, appends+len(h.list))
}

// Old appends make room only if there is none, and the parts of the next entry never do.
func TestAppendsMakeRoomAfterAnElectionTimeout(t *testing.T) {
	for _, matched := range []int{0, 9} {
		h := newHolder()
		h.matched = matched
		require.True(t, h.hold(part(matched, 0, 2, false)))
		require.True(t, h.hold(whole(2, 3, 40)))
		require.True(t, h.hold(whole(12, 13, 40)))
		h.now = testConfig.ElectionTimeout
		require.False(t, h.hold(whole(4, 5, 21)))
		h.now++
		require.True(t, h.hold(whole(4, 5, 20)))
		require.Equal(t, 110, h.bytes)
		require.True(t, h.hold(whole(6, 7, 1)))
		require.Equal(t, 31, h.bytes)
		require.Equal(t, 2, h.Offset(matched))
	}
}

func TestChunksOfOneSnapshotAreHeld(t *testing.T) {
	const timeout = 300 * ms
	for name, tc := range map[string]struct {
		after             time.Duration
		index, term, size int
		held              bool
		missing           int
	}{
		"the same":            {0, 5, 2, 1, true, 11},
		"up to the limit":     {0, 5, 2, 90, true, 100},
		"beyond the limit":    {0, 5, 2, 91, false, 0},
		"newer":               {0, 6, 2, 1, true, 0},
		"of a later term":     {0, 5, 3, 1, true, 0},
		"of an earlier term":  {0, 5, 1, 1, true, 0},
		"older":               {timeout, 4, 2, 1, false, 0},
		"older, after a wait": {timeout + 1, 4, 2, 1, true, 0},
	} {
		h := newHolder()
		h.HoldChunk(time.Minute, 5, 2, Fragment{Data: make([]byte, 10)})
		held, missing := h.HoldChunk(time.Minute+tc.after, tc.index, tc.term,
			Fragment{Offset: 10, Data: make([]byte, tc.size)})
		require.Equal(t, []any{tc.held, tc.missing}, []any{held, missing}, name)
	}
}

func TestChunksAreKeptUntilTheyAreTakenOrUseless(t *testing.T) {
	for i, end := range []func(*holder){
		func(h *holder) { h.TakeSnapshot() }, func(h *holder) { h.TakeParts() },
		func(h *holder) { h.Committed(5) }, (*holder).Reset,
	} {
		h := newHolder()
		h.HoldChunk(0, 5, 1, Fragment{Data: []byte("ab")})
		_, joined := h.TakeSnapshot()
		_, taken := h.TakeParts()
		require.False(t, joined || taken)
		h.Committed(4)
		_, have := h.HoldChunk(0, 5, 1, Fragment{Offset: 2, Last: true})
		require.Equal(t, 2, have)
		end(h)
		require.Zero(t, h.snapshot, "case %d", i)
	}
}
