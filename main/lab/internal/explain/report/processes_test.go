package report

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/testbin"
)

func failedProcesses(name string) testbin.Result {
	report := &contract.Report{Title: contract.Verbatim("mr/" + name),
		Failure: contract.Failure{What: contract.Verbatim("the coordinator: exit status 1")}}
	report.Add(contract.NoteField, contract.Verbatim("a worker wrote:\nno such file"))
	return testbin.Result{Scenario: name, Report: report}
}

func TestRealProcessesReportOnlyTheFirstFailure(t *testing.T) {
	dir := t.TempDir()
	v := ProcessVerdict{Short: true, Command: "lab run mr", Results: []testbin.Result{
		failedProcesses("wc"), {Scenario: "job count", OK: true}, failedProcesses("crash")}}
	require.Equal(t, `FAIL mr/wc
  what    the coordinator: exit status 1
  again   lab run mr
  also    crash
  more    `+filepath.Join(dir, "mr.log")+`
FAIL: of the course's tests, 1 passed and 2 failed as real processes
`, Capture(out, func(out screen.Screen) { v.Print(out, dir) }))

	saved, err := os.ReadFile(filepath.Join(dir, "mr.log"))
	require.NoError(t, err)
	require.Regexp(t, `(?s)mr/wc.*no such file.*mr/crash.*no such file`, string(saved))
}

func TestRealProcessesThatEndEarlyDoNotPass(t *testing.T) {
	for _, exit := range []error{nil, errors.New("exit status 2")} {
		v := ProcessVerdict{Results: []testbin.Result{{OK: true}}, Command: "lab run mr",
			Outcome: testbin.Outcome{ExitErr: exit, Output: "last words"}}
		require.False(t, v.OK())
		require.Regexp(t,
			`(?s)^the tests could not finish: .*last words\n  again   lab run mr\nFAIL: `,
			Capture(out, func(out screen.Screen) { v.Print(out, t.TempDir()) }))
	}
}
