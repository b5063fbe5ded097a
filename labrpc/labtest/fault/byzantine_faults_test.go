package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
)

type vote struct {
	Ballot uint64
	Yes    bool
	Log    []entry
	Digest [2]byte
	secret int
}

type entry struct {
	Value string
	By    *int
}

func TestLie(t *testing.T) {
	said := func() *vote {
		by := 7
		return &vote{3, true, []entry{{"a", &by}}, [2]byte{1, 2}, 5}
	}
	earlier := []any{&vote{Ballot: 2, Log: []entry{{Value: "old"}}}, &vote{Ballot: 3}}
	for n, want := range map[int]string{
		1: "Ballot is 4, not 3", 2: "Ballot is 2, not 3", 3: "Ballot is 2, not 3",
		4: "Yes is false, not true", 5: "Yes is false, not true",
		7:  `Log[0].Value is "old", not "a"`,
		10: "Log[0].By is 8, not 7", 11: "Log[0].By is 6, not 7", 12: "",
		13: "Log is 0 long, not 1 long",
		16: "Digest is 0000, not 0102",
		19: "Ballot is 4, not 3", // from the start again
	} {
		require.Equal(t, want, falsify(said(), n, earlier), n)
	}
	require.Empty(t, falsify(new(struct{}), 1, nil))
	require.Empty(t, falsify(&vote{}, 10, nil), "it has never said anything else")
}

func TestLiesAreForSome(t *testing.T) {
	s := newFakeStage("a", "b", "c")
	end := s.begin(Fault{Kind: "lie", From: on("a"), To: on("b"), N: 1})
	tell := func(from, to string, reply bool) *vote {
		v := &vote{Ballot: 1}
		s.a.Lie(&labrpc.Message{From: from, To: to, Reply: reply, Body: v})
		return v
	}
	require.EqualValues(t, 2, tell("a", "b", false).Ballot)
	require.EqualValues(t, 2, tell("b", "a", true).Ballot, "the caller is first")
	require.EqualValues(t, 1, tell("a", "b", true).Ballot)
	require.EqualValues(t, 1, tell("a", "c", false).Ballot)
	end()
	require.EqualValues(t, 1, tell("a", "b", false).Ballot)
}

func TestTwinsOverlap(t *testing.T) {
	s := newFakeStage("a", "b")
	first := s.begin(Fault{Kind: "twin", Nodes: on("a"), For: time.Second})
	second := s.begin(Fault{Kind: "twin", Nodes: on("a")})
	first()
	require.Equal(t, map[string]bool{"a": true}, s.twins)
	second()
	require.Equal(t, map[string]bool{"a": false}, s.twins)
	f := Fault{Kind: "twin", Nodes: on("a")}
	require.True(t, f.Liar("a'"))
	require.False(t, f.Liar("b"))
	require.False(t, (&Fault{Kind: "cut", From: on("a"), To: on("b")}).Liar("a"))
}
