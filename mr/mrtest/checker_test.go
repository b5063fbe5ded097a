//go:build !js

package mrtest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func failedStage(outputs ...string) *stage {
	s := &stage{complaint: "the output is wrong"}
	for _, text := range outputs {
		p := &process{name: "a worker"}
		p.output.WriteString(text)
		s.processes = append(s.processes, p)
	}
	return s
}

func TestResultQuotesEachLineOnceAndAsText(t *testing.T) {
	result := failedStage("\x1b[31mred\nno such file\n", "no such file\n").result("wc")
	require.Equal(t, "the output is wrong\n[31mred\nno such file", result.Report.What.String())
	require.NotContains(t, result.Report.In(nil), "\x1b")
	require.Equal(t, contract.Violation, result.Class)
}

func TestResultQuotesALateCrash(t *testing.T) {
	chatter := strings.Repeat("asking for a task\n", outputLimit)
	s := failedStage("started", chatter+"panic: dial unix\n\t/mr/worker.go:42\n")
	s.processes[1].disturbed = true
	result := s.result("wc")
	require.Equal(t, "the output is wrong\npanic: dial unix\n/mr/worker.go:42",
		result.Report.What.String())
	require.Equal(t, contract.Killed, result.Class)
	require.Less(t, len(result.Report.In(nil)), 2*outputLimit)
}

func TestResultHasOnlyTheBeginningOfALongComplaint(t *testing.T) {
	s := &stage{complaint: "in " + strings.Repeat("/dir", 100) + "\n" + Text(1, 1<<20)}
	what := s.result("wc").Report.What.String()
	require.Less(t, len(what), 6000)
	require.True(t, strings.HasPrefix(what, "in …\n"), what)
}
