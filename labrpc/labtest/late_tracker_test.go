package labtest

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

func TestLateMessageLongBeforeTheWrongAnswerIsNotCalledItsCause(t *testing.T) {
	l := &lateTracker{replyTimes: map[string][]time.Duration{linear.ClientName(0): {50}}}
	for at := range time.Duration(100) {
		l.replyTimes["client/1"] = append(l.replyTimes["client/1"], at)
	}
	var wrong linear.Operation
	wrong.Call.At, wrong.Return.At = 45, 90
	for arrived, want := range map[time.Duration]string{
		30: "a late message (20 answers before the wrong answer):",
		31: "a late message, a possible cause:",
	} {
		m := &lateMessage{arrivedAt: arrived}
		require.Contains(t, m.timelineLine(l.repliesBetween(m, l.replyTime(&wrong)), true).Text,
			want)
	}
}

func TestLateMessageIsMarkedOnlyWithASignOfHarm(t *testing.T) {
	acted, ignored := &lateMessage{changedReceiver: true}, new(lateMessage)
	l := &lateTracker{messages: []*lateMessage{acted, ignored}}
	m, suspect := l.causeOfAnswer(nil, 1, false)
	require.Same(t, acted, m)
	require.True(t, m.timelineLine(0, suspect).Blamed)

	l.replyTimes = map[string][]time.Duration{"client/1": make([]time.Duration, recentReplyLimit)}
	m, suspect = l.causeOfAnswer(nil, 1, false)
	require.Same(t, ignored, m)
	require.False(t, m.timelineLine(0, suspect).Blamed)
	require.Contains(t, m.timelineLine(0, suspect).Text, "perhaps harmless")
}

// requestWith returns the event of a request that carries a number.
func requestWith(t *testing.T, n int) (request labrpc.Event) {
	sim.Run(t, sim.Config{Limit: time.Hour, Patience: time.Minute}, func(w *sim.World) {
		w.AddMachine("a", func(*sim.Process) func() { return nil })
		w.OnMessage(func(e *labrpc.Event) {
			if e.Kind == labrpc.Sent {
				request = *e
			}
		})
		w.Dial("b", "a").Call("Link.Put", n, new(Reply))
	})
	require.Equal(t, &n, request.Body())
	return request
}

func TestRecentSignsOfHarmComeFirst(t *testing.T) {
	const answer, replies, given = 7, 10, 20 // what arrives up to the time of the replies is old
	same, other := requestWith(t, answer), requestWith(t, answer+1)
	ranked := []*lateMessage{
		{Event: same, arrivedAt: replies + 1},
		{Event: other, arrivedAt: replies + 2, changedReceiver: true},
		{Event: same, arrivedAt: 1},
		{Event: other, arrivedAt: replies + 3},
		{Event: other, arrivedAt: 2, changedReceiver: true},
	}
	const suspects = 3
	l := &lateTracker{replyTimes: map[string][]time.Duration{
		"client/1": slices.Repeat([]time.Duration{replies}, recentReplyLimit)}}
	for rank, want := range ranked {
		l.messages = slices.SortedFunc(slices.Values(ranked[rank:]),
			func(a, b *lateMessage) int { return cmp.Compare(a.arrivedAt, b.arrivedAt) })
		l.messages = append(l.messages,
			&lateMessage{Event: same, arrivedAt: given + 1, changedReceiver: true})
		m, suspect := l.causeOfAnswer(answer, given, false)
		require.Same(t, want, m, "rank %d", rank)
		require.Equal(t, rank < suspects, suspect, "rank %d", rank)
	}
}

func TestCrashWhileTheWrongAnswerTravelsIsNotMarked(t *testing.T) {
	s := newStory(nil, false)
	s.addEvent(sim.Event{Kind: "crash", Node: "a", Seq: 1, At: 10})
	s.addEvent(sim.Event{Kind: "crash", Node: "a", Seq: 2, At: 30})
	var wrong linear.Operation
	wrong.Return.At = 40
	v := newViolation(sim.CheckLinearizable, contract.Verbatim("wrong"))
	v.Blamed = []*linear.Operation{&wrong}
	s.markCauses(&result{violation: v,
		lateMessages: &lateTracker{
			replyTimes: map[string][]time.Duration{linear.ClientName(0): {20}}}})
	require.True(t, s.lines[0].Blamed, "the crash before the reply was sent")
	require.False(t, s.lines[1].Blamed, "the crash after the reply was sent")
}

func TestReplyThatARequestOvertakesIsLate(t *testing.T) {
	l := &lateTracker{sentAt: map[messageID]time.Duration{},
		newestSendTime: map[route]time.Duration{}}
	for at, e := range []labrpc.Event{
		{Kind: labrpc.Replied, From: "cache", To: "home", Method: "Fetch", Reply: true},
		{Kind: labrpc.Sent, From: "home", To: "cache", Method: "Invalidate"},
		{Kind: labrpc.Delivered, From: "home", To: "cache", Method: "Invalidate"},
		{Kind: labrpc.Returned, From: "cache", To: "home", Method: "Fetch", Reply: true},
	} {
		l.observeNetwork(&e, time.Duration(at))
	}
	require.Len(t, l.messages, 1)
	require.Equal(t, "Fetch", l.messages[0].Method)
}

func TestCrashThatLosesOnlyMemoryIsMarked(t *testing.T) {
	s := newStory(nil, false)
	for i := range 3 {
		s.addEvent(sim.Event{Kind: "crash", Node: "a", Seq: i + 1, At: time.Duration(i)})
	}
	require.False(t, s.crashes.markLastCrash(s.lines, 1))
	for i, line := range s.lines {
		require.Equal(t, i == 1, line.Blamed)
	}
}

func TestMessageCarriesAnAnswerOfAnotherType(t *testing.T) {
	body := &struct {
		OK      bool
		Zero    int
		Entries []map[string]any
	}{true, 0, []map[string]any{{"n": uint64(7), "text": []byte("x"), "none": nil}}}
	type pair struct{ a, b any }
	for answer, want := range map[any]bool{7: true, pair{7, "x"}: true, pair{7, "y"}: false,
		"7": false, "none": true, 0: false, true: false, nil: false} {
		require.Equal(t, want, containsValues(body, valuesOf(answer)), answer)
	}
}
