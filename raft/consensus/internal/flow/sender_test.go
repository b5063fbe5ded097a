package flow

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The sender goes on with the first byte that a reply shows to be missing, without a timeout.
func TestSenderResumesWhereAReplySays(t *testing.T) {
	at := func(offset int) Position { return Position{Index: 1, Offset: offset} }
	for name, tc := range map[string]struct {
		held          bool
		missing, want int
	}{
		"the peer has both fragments":     {true, 20, 20},
		"it had no room for the second":   {false, 10, 10},
		"it has lost the first, by crash": {true, 0, 0},
	} {
		s := NewSender(Config{Heartbeat: time.Second, ElectionTimeout: time.Minute,
			MaxInflight: 8, MaxInflightBytes: 1 << 20}, 0, 0)
		s.StartLog(1)
		s.Delivered(s.Answered(2, s.Send(1, Span{at(0), at(10)}, 10)), true, at(10))
		s.Delivered(s.Answered(4, s.Send(3, Span{at(10), at(20)}, 10)), tc.held, at(tc.missing))
		require.Equal(t, at(tc.want), s.First(), name)
		require.NoError(t, s.Check(), name)
	}
}

var testConfig = Config{Heartbeat: 100 * ms, ElectionTimeout: 300 * ms, MaxInflight: 4,
	MaxInflightBytes: 1 << 20, MaxTransferBytes: 100, MaxSnapshotBytes: 100, SnapshotRate: 1000}

func newLogSender() *Sender {
	s := NewSender(testConfig, 0, 0)
	s.StartLog(1)
	return &s
}

// sendEntries sends the next entries in one message. It returns 0 if the sender must wait.
func (s *Sender) sendEntries(now time.Duration, most int, mode Mode) (seq int, carries Span) {
	next, ok := s.Next(now, After(1<<20), mode)
	if !ok {
		return 0, Span{}
	}
	next.To = earlier(next.To, Position{Index: next.From.Index + most})
	return s.Send(now, next, 10), next
}

// A sender sends the first entry that the peer lacks and that is not on its way, and no other.
func TestOnlyWhatIsMissingIsSent(t *testing.T) {
	r, s := rand.New(rand.NewPCG(1, 1)), newLogSender()
	type message struct{ seq, from, to int }
	var inFlight []message
	has, stored := map[int]bool{}, 0
	for now := time.Duration(1); now < 4000; now++ {
		first := stored + 1
		for has[first] || slices.ContainsFunc(inFlight,
			func(m message) bool { return m.from <= first && first < m.to }) {
			first++
		}
		require.Equal(t, Position{Index: first}, s.First())
		require.NoError(t, s.Check())
		s.Resume()
		if r.IntN(2) == 0 || len(inFlight) == 0 {
			if seq, span := s.sendEntries(now, 1+r.IntN(3), Pipelined); seq > 0 {
				inFlight = append(inFlight, message{seq, span.From.Index, span.To.Index})
			}
			continue
		}
		i := r.IntN(len(inFlight))
		m, fate := inFlight[i], r.IntN(6)
		inFlight = slices.Delete(inFlight, i, i+1)
		if fate == 0 {
			s.Failed(m.seq)
			continue
		}
		taken := fate > 1 || m.from <= stored+1 // otherwise the peer has no room
		for index := m.from; taken && index < m.to; index++ {
			has[index] = true
		}
		if fate == 2 { // as if an earlier leader had sent it
			has[stored+1] = true
		}
		for has[stored+1] {
			stored++
		}
		request := s.Answered(now, m.seq)
		s.Confirm(stored)
		s.Delivered(request, taken && m.to > stored+1, After(stored))
		s.ResendDiscarded()
	}
	require.Greater(t, stored, 1000)
}

func TestWindowHasItsLimitInEachMode(t *testing.T) {
	for mode, want := range map[Mode]int{Pipelined: testConfig.MaxInflight, OneAtATime: 1} {
		s := newLogSender()
		s.Send(0, Span{}, 0) // a heartbeat takes no room
		for range 10 {
			s.sendEntries(0, 1, mode)
		}
		require.Equal(t, After(want), s.First())
		s.StartLog(1)
		_, ok := s.Next(0, After(0), mode)
		require.False(t, ok, "there is nothing to send")
		_, ok = s.Next(0, After(1), mode)
		require.True(t, ok, "a new start empties the window")
	}
}

func TestSilentPeerGetsOneSmallMessagePerHeartbeat(t *testing.T) {
	s := newLogSender()
	s.inflight.pace.window = 1 << 20
	send := func() int { seq, _ := s.sendEntries(ms, 1, Pipelined); return seq }
	answered, early := send(), send()
	s.Answered(ms+1, answered)
	s.Failed(early)
	require.True(t, s.Responsive(ms+1+testConfig.ElectionTimeout), "it has answered since")
	require.False(t, s.Responsive(ms+2+testConfig.ElectionTimeout))

	send = func() int { seq, _ := s.sendEntries(ms+1, 1, Pipelined); return seq }
	first, second := send(), send()
	s.Failed(first)
	require.False(t, s.Responsive(ms+1))
	s.Failed(second)
	for range 2 {
		require.Equal(t, minMessageSize, s.MessageSize())
		retry := send()
		require.Positive(t, retry)
		require.Zero(t, send(), "one at a time")
		s.Failed(retry)
		require.Zero(t, send(), "until the next heartbeat")
		s.Resume()
	}
	s.Failed(send())
	s.Answered(ms+2, s.Send(ms+1, Span{}, 0))
	require.Positive(t, send())
	require.Positive(t, send(), "any reply opens the window")
	require.True(t, s.Responsive(ms+2))
}

// A message that has timed out is retransmitted once, unless its data turn out to have arrived.
func TestLateNewsOfAMessageThatHasTimedOut(t *testing.T) {
	for name, tc := range map[string]struct {
		news func(s *Sender, seq int)
		want []Span
	}{
		"failed": {(*Sender).Failed, []Span{entriesSpan(1, 2), entriesSpan(2, 3),
			entriesSpan(3, 4)}},
		"refused": {func(s *Sender, seq int) {
			s.Delivered(s.Answered(never, seq), false, After(0))
		},
			[]Span{entriesSpan(1, 2), entriesSpan(2, 3), entriesSpan(3, 4)}},
		"held": {func(s *Sender, seq int) { s.Delivered(s.Answered(never, seq), true, After(0)) },
			[]Span{entriesSpan(1, 2), entriesSpan(3, 4)}},
		"stored": {func(s *Sender, seq int) {
			s.Delivered(s.Answered(never, seq), false, After(2))
		},
			[]Span{entriesSpan(1, 2), entriesSpan(3, 4)}},
	} {
		s := newLogSender()
		for range 3 {
			s.sendEntries(0, 1, Pipelined)
		}
		s.DetectLosses(s.Deadline(0))
		tc.news(s, 2)
		require.Equal(t, tc.want, s.lost, name)
	}
}

// Once all is answered, entries that the peer has not stored were discarded. The parts of the next
// entry may just be incomplete.
func TestOnlyWholeEntriesCountAsDiscarded(t *testing.T) {
	for to, want := range map[Position]Position{{1, 5}: {1, 5}, {2, 0}: {1, 0}} {
		s := newLogSender()
		seq := s.Send(0, Span{After(0), to}, 5)
		s.ResendDiscarded()
		require.Equal(t, to, s.First())
		s.Delivered(s.Answered(1, seq), true, After(0))
		s.ResendDiscarded()
		require.Equal(t, want, s.First())
	}
}

// Only chunks are paced. The rate doubles when a snapshot has been too slow to let the peer catch
// up, and goes back once the peer has.
func TestChunksAreSentAtTheirRate(t *testing.T) {
	s, now := newLogSender(), time.Duration(0)
	for _, next := range []struct {
		index, matchIndex int
		takes             time.Duration // 1000 bytes
	}{{10, 0, time.Second}, {20, 9, time.Second}, {30, 20, 500 * ms}, {40, 30, 250 * ms},
		{50, 39, 250 * ms}, {60, 51, time.Second}} {
		now += time.Minute
		s.StartSnapshot(next.index, next.matchIndex)
		require.Zero(t, s.First())
		s.Answered(now, s.Send(now, Span{To: Position{Offset: 1000}}, 1000))
		due := now + next.takes - testConfig.Heartbeat/5
		require.Equal(t, due, s.Deadline(now), "snapshot %d", next.index)
		require.Equal(t, never, s.Deadline(due))
		_, early := s.Next(due-1, After(0), Pipelined)
		_, inTime := s.Next(due, After(0), Pipelined)
		require.Equal(t, []bool{false, true}, []bool{early, inTime})

		s.StartLog(next.index + 1)
		require.Equal(t, never, s.Deadline(now))
		seq, _ := s.sendEntries(now, 1, Pipelined)
		require.Positive(t, seq)
		require.Equal(t, due, s.chunkDue)
	}
}

// Other tests rely on Check.
func TestCheckFindsEachBrokenInvariant(t *testing.T) {
	for i, spoil := range []func(*Sender){
		func(s *Sender) { s.next = After(2) },
		func(s *Sender) { s.inflight.open++ }, func(s *Sender) { s.inflight.open-- },
		func(s *Sender) { s.inflight.bytes++ }, func(s *Sender) { s.inflight.bytes-- },
		func(s *Sender) { s.lost[0].To = s.lost[0].From },
		func(s *Sender) { s.lost[1].To = After(4) },
		func(s *Sender) { slices.Reverse(s.lost) },
	} {
		s := newLogSender()
		for range 3 {
			s.sendEntries(0, 1, Pipelined)
		}
		s.Failed(2)
		s.Failed(1)
		require.NoError(t, s.Check())
		spoil(s)
		require.Error(t, s.Check(), "case %d", i)
	}
}
