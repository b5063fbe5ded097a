package contract

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFiguresOfSeveralRunsAddUp(t *testing.T) {
	fast := Figures{Answers: "jobs done", Silence: time.Second, Own: map[string]int64{"moves": 1}}
	fast.AddLatency(time.Millisecond)
	fast.AddLatency(2 * time.Millisecond)
	fast.AddLatency(3140 * time.Microsecond)
	slow := Figures{Runs: 2, Answers: "jobs done", Silence: 1260 * time.Millisecond, Unanswered: 2,
		Own: map[string]int64{"moves": 2, "elections": 0}}
	slow.AddLatency(time.Second)
	slow.AddLatency(1260 * time.Millisecond)

	var sum Figures
	for _, run := range []Figures{fast, slow, {}} {
		stored, err := json.Marshal(run)
		require.NoError(t, err)
		var loaded Figures
		require.NoError(t, json.Unmarshal(stored, &loaded))
		sum.Add(loaded)
	}
	require.Equal(t, "lab, 2 runs together: jobs done 5, unanswered 2, median latency 3.1ms, "+
		"worst 1.3s;\n  longest time without an answer 1.3s, elections 0, moves 3",
		sum.Line("lab").String())
}

func TestFiguresSayOnlyWhatIsKnown(t *testing.T) {
	require.True(t, Figures{}.Line("lab").IsZero())

	onlyOwn := Figures{Own: map[string]int64{"moves": 1}}
	require.Equal(t, "lab: moves 1", onlyOwn.Line("lab").String())

	noAnswer := Figures{Answers: "jobs done", Unanswered: 1, Silence: time.Second}
	require.Equal(t, "lab: jobs done 0, unanswered 1;\n  longest time without an answer 1s",
		noAnswer.Line("lab").String())
}
