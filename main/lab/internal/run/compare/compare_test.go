package compare

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/figure"
	"6.824/main/internal/screen"
)

// counters returns those of a run in which each figure is 4 million, or a multiple of that.
func counters(times map[figure.Figure]int64) Counters {
	c := Counters{}
	for _, row := range raftRows {
		n, given := times[row.figure]
		if !given {
			n = 1
		}
		c["sum: "+string(row.figure)], c["samples: "+string(row.figure)] = 8e6*n, 2
	}
	return c
}

func printed(yours map[figure.Figure]int64) string {
	var out strings.Builder
	lab, _ := Lookup("raft")
	r := Result{Lab: lab, Student: counters(yours), Full: counters(nil),
		SmallDir: "/small", FullDir: "/full",
		Small: counters(map[figure.Figure]int64{figure.Written: 20})}
	r.Print(screen.Plain(&out), 1000)
	return out.String()
}

func TestLargeGapsGetAnExerciseAndSuspectOnesACause(t *testing.T) {
	text := printed(map[figure.Figure]int64{figure.Commit: 25, figure.Elect: 2,
		figure.Written: 30})
	require.Regexp(t, `time to commit a command +100 ms +4.0 ms +4.0 ms\n`, text)
	require.Contains(t, text, "time to commit a command: 25 times the better of ours. A usual ")
	require.Contains(t, text, "leader: 2.0 times the better of ours. Next exercise: draw ")
	require.Equal(t, 1, strings.Count(text, "usual cause"))
	require.Equal(t, 3, strings.Count(text, "Next exercise"))
	require.Contains(t, text, "Our small solution: /small\nOur full solution:  /full\n")

	text = printed(map[figure.Figure]int64{figure.Written: 0})
	require.Regexp(t, `written per command +not seen +80,000,000 +4,000,000\n\nNo large gap`, text)
}

func TestGapThatFollowsFromAnotherNamesIt(t *testing.T) {
	require.Contains(t, printed(map[figure.Figure]int64{figure.Elect: 3, figure.Recover: 3}),
		"with the gap in “time to elect a leader”")
	require.Contains(t, printed(map[figure.Figure]int64{figure.Recover: 3}), "the dead server")
	require.Contains(t, printed(map[figure.Figure]int64{figure.Elect: 3, figure.Recover: 9}),
		"the dead server")
}
