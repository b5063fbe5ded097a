package runner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func numbered(label, format string, n int) string {
	var lines []string
	for i := range n {
		lines = append(lines, fmt.Sprintf(format, i))
	}
	return field{label, lines}.format(n)
}

func TestBriefKeepsTheCauseAndTheEndOfTheStory(t *testing.T) {
	f := &Failure{Check: "agreement", Text: "raft/TestX seed=1 failed\n  check   a rule\n" +
		numbered("what", "observation %d "+strings.Repeat("long ", 30), 20) +
		numbered("code", "raft.go:%d  x++", 2) + "  then    agreement: none\n" +
		numbered("stall", "stall %d", 30) + "  again   lab replay x.case\n" +
		"  shrunk  the time ran out\n" +
		numbered("story", "   step %d "+strings.Repeat("x", 200), 40)}
	require.Equal(t, "a rule", f.Rule())
	for _, rows := range []int{12, 24, 37} {
		text, cut := f.Brief(rows)
		require.True(t, cut)
		require.Equal(t, rows, Rows(text), text)
		require.Equal(t, rows, strings.Count(text, "\n"), "no line is too wide")
		require.Regexp(t, `^  check   a rule\n  what    observation 0 (.*\n)+`+
			`  code    raft.go:0  x\+\+\n +raft.go:1  x\+\+\n  then    agreement: none\n`, text)
		require.Contains(t, text, "\n  again   lab replay x.case\n  shrunk  the time ran out\n")
		require.Equal(t, rows > 12, strings.Contains(text, "step 39"), text)
		require.NotContains(t, text, "step 0")
	}
	require.Regexp(t,
		`^  check   a rule: observation 0 long.{60,}…\n  again   lab replay x.case\n$`, f.Gist())

	const small = "  check   a rule\n  what    it broke\n  again   lab replay x.case\n"
	text, cut := (&Failure{Text: "raft/TestX seed=1 failed\n" + small}).Brief(10)
	require.Equal(t, small, text)
	require.False(t, cut)
}

func TestBriefOfADeathHasTheCallsOfTheCode(t *testing.T) {
	f := &Failure{Command: "lab run raft/TestX -seed 3",
		Text: `TestX seed=3: the process died (exit status 66)
WARNING: DATA RACE
Write at 0x00c0 by goroutine 9:
  runtime.mapassign()
      /go/src/runtime/map.go:1 +0x0
  your.code/raft.(*Raft).Start()
      /my labs/raft/raft.go:42 +0x64

goroutine 7 [running]:
your.code/raft.(*Raft).ticker(0xc000, {0x1, 0x2})
	/my labs/raft/raft.go:77 +0x1c
created by your.code/raft.Make in goroutine 6
	/my labs/raft/raft.go:99 +0x2
  trace   x.jsonl`}
	text, _ := f.Brief(20)
	require.Equal(t, `  what    the process died (exit status 66)
          WARNING: DATA RACE
          Write at 0x00c0 by goroutine 9:
            raft.go:42  raft.(*Raft).Start
          goroutine 7 [running]:
            raft.go:77  raft.(*Raft).ticker
            raft.go:99  created by raft.Make
  trace   x.jsonl
  again   lab run raft/TestX -seed 3
`, text)
}
