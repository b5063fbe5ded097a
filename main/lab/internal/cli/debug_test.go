package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// The bug needs a stall, in which Start waits at raft.go:342 while its server is deposed.
func TestDebuggerStopsBeforeTheFailure(t *testing.T) {
	tier.Long(t, buildsCode)
	if _, err := exec.LookPath("dlv"); err != nil {
		t.Skip(err)
	}
	dir := withBug(t, "interleavings", "start-relocks")
	out, _ := onCode(t, command.Failure, dir, "run", "raft/Stalls", "-failures=1", "-jobs=1")
	again := regexp.MustCompile(`again +lab replay (\S+)`).FindStringSubmatch(out)
	require.NotNil(t, again, out)

	commands := filepath.Join(t.TempDir(), "commands")
	require.NoError(t, os.WriteFile(commands, []byte(`break raft.go:344
continue
print rf.role == leader
args
clearall
continue
exit
`), 0o644))
	typed, err := os.Open(commands)
	require.NoError(t, err)
	defer typed.Close()
	defer func(stdin *os.File) { os.Stdin = stdin }(os.Stdin)
	os.Stdin = typed

	out, _ = onCode(t, command.Failure, "", "replay", again[1], "-debug")
	require.Contains(t, out, `"mode": "exec"`)
	require.Regexp(t,
		`(?s)Breakpoint 1\] your.code/raft.\(\*Raft\).Start.*false\n.*command = `, out)
	require.Equal(t, 2, strings.Count(out, "this is the same history"), out)
}

func TestFailureThatIsNotShrunkHasACase(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := withBug(t, "interleavings", "start-relocks")
	out, _ := onCode(t, command.Failure, dir, "run", "raft/Stalls", "-failures=1", "-jobs=1",
		"-shrink=false")
	saved := regexp.MustCompile(`debug +lab replay (\S+) -debug`).FindStringSubmatch(out)
	require.NotNil(t, saved, out)

	out, _ = onCode(t, command.Failure, "", "replay", saved[1])
	require.Contains(t, out, "the whole seed")
	require.Contains(t, out, "this is the same history")
}

func TestAtNeedsDebug(t *testing.T) {
	_, errOut := lab(t, command.CannotRun, "replay", "x.case", "-at", "3")
	require.Contains(t, errOut, "-at needs -debug")
}
