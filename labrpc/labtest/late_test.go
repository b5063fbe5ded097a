package labtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

func TestLateMessageLongBeforeTheWrongAnswerIsNotCalledItsCause(t *testing.T) {
	l := &latecomers{answered: map[string][]time.Duration{linear.ClientName(0): {50}}}
	for at := range time.Duration(100) {
		l.answered["client/1"] = append(l.answered["client/1"], at)
	}
	var wrong linear.Operation
	wrong.Call.At, wrong.Return.At = 45, 90
	for arrived, want := range map[time.Duration]string{
		30: "a late message (20 answers before the wrong answer):",
		31: "a late message, a possible cause:",
	} {
		m := &latecomer{arrived: arrived}
		require.Contains(t, m.line(l.repliesBetween(m, &wrong), true).Text, want)
	}
}

func TestLateMessageIsMarkedOnlyWithASignOfHarm(t *testing.T) {
	acted, ignored := &latecomer{acted: true}, new(latecomer)
	l := &latecomers{all: []*latecomer{acted, ignored}}
	wrong := new(linear.Operation)
	wrong.Return.At = 1
	m, suspect := l.before(wrong, false)
	require.Same(t, acted, m)
	require.True(t, m.line(0, suspect).Blamed)

	l.answered = map[string][]time.Duration{"client/1": make([]time.Duration, manyReplies)}
	m, suspect = l.before(wrong, false)
	require.Same(t, ignored, m)
	require.False(t, m.line(0, suspect).Blamed)
	require.Contains(t, m.line(0, suspect).Text, "perhaps harmless")
}

func TestReplyThatARequestOvertakesIsLate(t *testing.T) {
	l := &latecomers{sent: map[message]time.Duration{}, newest: map[route]time.Duration{}}
	for at, e := range []labrpc.Event{
		{Kind: labrpc.Replied, From: "cache", To: "home", Method: "Fetch", Reply: true},
		{Kind: labrpc.Sent, From: "home", To: "cache", Method: "Invalidate"},
		{Kind: labrpc.Delivered, From: "home", To: "cache", Method: "Invalidate"},
		{Kind: labrpc.Returned, From: "cache", To: "home", Method: "Fetch", Reply: true},
	} {
		l.carried(&e, time.Duration(at))
	}
	require.Len(t, l.all, 1)
	require.Equal(t, "Fetch", l.all[0].Method)
}

func TestCrashThatLosesOnlyMemoryIsMarked(t *testing.T) {
	s := newStory(nil, false)
	for i := range 3 {
		s.see(sim.Event{Kind: "crash", Node: "a", Seq: i + 1, At: time.Duration(i)})
	}
	require.False(t, s.losses.blame(s.lines, 1))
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
		require.Equal(t, want, carries(body, answer), answer)
	}
}
