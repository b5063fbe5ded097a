package admit

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

func roomy() *Control { return New(Limits{1 << 14, 64 << 20, 2 << 20}) }

// within returns the ticket of a caller with some patience; 0 stands for no deadline.
func within(patience time.Duration) *Ticket {
	if patience == 0 {
		return &Ticket{}
	}
	return &Ticket{deadline: time.Now().Add(patience)}
}

// admitted returns how many of 1000 operations at once are admitted without a pause.
func (c *Control) admitted(kind Kind, size int, patience time.Duration) (n int) {
	for range 1000 {
		if c.try(within(patience), kind, size) == nil {
			n++
		}
	}
	return n
}

// forBothKinds runs f in virtual time, for writes and for reads.
func forBothKinds(t *testing.T, f func(*testing.T, Kind)) {
	for _, kind := range []Kind{Write, Read} {
		synctest.Test(t, func(t *testing.T) { f(t, kind) })
	}
}

func TestOverloadKeepsTheQueueToAThirdOfTheTime(t *testing.T) {
	forBothKinds(t, func(t *testing.T, kind Kind) {
		for patience, want := range map[time.Duration]int{
			time.Second: 34, time.Millisecond: 1, 0: 1000,
		} {
			c := roomy()
			l := &c.lanes[kind]
			l.pace.gap, l.pausing.calls = float64(10*time.Millisecond), 1000
			l.refused(time.Second)
			require.Equal(t, want, c.admitted(kind, 0, patience), "within %v", patience)
		}
	})
}

func TestWhatHoldsUpABurst(t *testing.T) {
	forBothKinds(t, func(t *testing.T, kind Kind) {
		var c *Control
		idle := func() *lane {
			c = roomy()
			c.lanes[kind].pace = pace{gap: 1e6, size: 100, least: time.Millisecond}
			return &c.lanes[kind]
		}
		admitted := func(size int, patience time.Duration) int {
			return c.admitted(kind, size, patience)
		}
		idle()
		require.Equal(t, 1000, admitted(100, time.Millisecond/2),
			"a deadline that no answer can meet: a retry will share the first attempt")

		idle().pace.worked(time.Minute)
		require.Equal(t, 1000, admitted(100, time.Second), "after one slow operation")

		idle().pace.latest = time.Minute
		require.Equal(t, 1000, admitted(100, time.Second/2), "after an earlier slow answer")

		for latest, want := range map[time.Duration]int{ // the answer took that long
			150 * time.Millisecond: 1000,
			200 * time.Millisecond: 199,
		} {
			l := idle()
			require.NoError(t, c.try(within(0), kind, 0))
			l.pace.latest = latest
			require.InDelta(t, want, admitted(100, 200*time.Millisecond), 2, "after %v", latest)
		}

		idle().refused(time.Millisecond)
		require.Equal(t, 1000, admitted(100, time.Second/2), "after a more impatient caller")
		idle().refused(time.Second / 2)
		require.Equal(t, 500, admitted(100, time.Second/2), "after an equally patient one")

		idle().pace = pace{work: 10 * time.Millisecond}
		c.beginPausing(kind, 0)
		require.Equal(t, 100, admitted(100, time.Second), "at a leader that has answered nobody")

		idle()
		c.limits.Backlog = 1000
		require.Equal(t, 500, admitted(100, time.Second/2), "more than Raft takes at a time")

		idle()
		require.Equal(t, 16, admitted(64<<10, time.Second), "large commands on an unknown link")
		require.Equal(t, 1000, admitted(100, time.Second/2), "small commands behind them")
	})
}

func TestReadsAndWritesShareOnlyTheMachine(t *testing.T) {
	forBothKinds(t, func(t *testing.T, kind Kind) {
		c, other := roomy(), 1-kind
		c.lanes[other].pace = pace{work: 600 * time.Microsecond, gap: float64(time.Second)}
		c.lanes[other].refused(time.Second)
		c.admitted(other, 0, 0)
		c.lanes[kind].pace.work = 10 * time.Millisecond
		require.Equal(t, 41, c.admitted(kind, 0, time.Second))
	})
}

// Each answer takes more than half of the deadline, but not because of the other requests.
func TestLongLinkIsNoOverload(t *testing.T) {
	forBothKinds(t, func(t *testing.T, kind Kind) {
		c := roomy()
		c.lanes[kind].refused(time.Hour)
		tickets := make([]*Ticket, 10_000)
		for i := range tickets {
			tickets[i] = within(100 * time.Millisecond)
			err := c.try(tickets[i], kind, 0)
			require.True(t, err == nil || i <= 5000, "operation %d", i)
			if i >= 60 {
				c.Leave(tickets[i-60], true)
			}
			time.Sleep(time.Millisecond)
		}
	})
}

func TestLimitsAreExact(t *testing.T) {
	c := New(Limits{Calls: 4, Bytes: 10})
	var tickets []*Ticket
	admit := func(kind Kind, size int) error {
		tickets = append(tickets, &Ticket{})
		return c.Admit(t.Context(), tickets[len(tickets)-1], kind, size, nil)
	}
	require.NoError(t, admit(Write, 11), "a single operation may have any size")
	require.NoError(t, admit(Read, 0))
	c.Leave(tickets[0], true)
	require.NoError(t, admit(Write, 1))
	require.ErrorIs(t, admit(Write, 10), raft.ErrBusy)
	require.NoError(t, admit(Write, 9))
	require.NoError(t, admit(Write, 0))
	require.ErrorIs(t, admit(Read, 0), raft.ErrBusy)
	require.ErrorIs(t, admit(Write, 0), raft.ErrBusy)
	require.False(t, c.Idle())
	for _, ticket := range tickets { // also those that have left, or were refused
		c.Leave(ticket, false)
	}
	require.True(t, c.Idle())
}

func TestOperationThatHasLeftIsNotAdmitted(t *testing.T) {
	c, ticket := roomy(), &Ticket{}
	c.Leave(ticket, true)
	require.Equal(t, ErrEnded, c.Admit(t.Context(), ticket, Write, 1, nil))
	require.True(t, c.Idle())
}

func TestHowAPauseEnds(t *testing.T) {
	type call struct {
		*Control
		ahead  Ticket
		cancel func()
		ended  chan struct{}
	}
	const then = 100 * time.Millisecond
	for name, tc := range map[string]struct {
		do       func(*call)
		want     error
		from, to time.Duration
	}{
		"room":     {func(c *call) { c.Leave(&c.ahead, false) }, nil, then, 2 * then},
		"no room":  {func(*call) {}, raft.ErrBusy, 800 * time.Millisecond, 875 * time.Millisecond},
		"canceled": {func(c *call) { c.cancel() }, context.Canceled, then, then},
		"ended":    {func(c *call) { close(c.ended) }, ErrEnded, then, then},
	} {
		forBothKinds(t, func(t *testing.T, kind Kind) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			c := &call{Control: roomy(), cancel: cancel, ended: make(chan struct{})}
			c.lanes[kind].pace.work = time.Minute
			require.NoError(t, c.try(&c.ahead, kind, 0))
			time.AfterFunc(then, func() { tc.do(c) })
			began, ticket := time.Now(), &Ticket{}
			require.ErrorIs(t, c.Admit(ctx, ticket, kind, 0, c.ended), tc.want, name)
			require.WithinRange(t, time.Now(), began.Add(tc.from), began.Add(tc.to), name)
			c.Leave(ticket, false)
			c.Leave(&c.ahead, false)
			require.True(t, c.Idle(), name)
		})
	}
}
