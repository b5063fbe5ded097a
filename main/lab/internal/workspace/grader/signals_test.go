//go:build unix

package grader

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestASignalCostsNoPoints(t *testing.T) {
	c := newClassroom(t)
	c.submit("ann", "")
	c.plan.Deaths = []fakebin.Death{{Seed: 1, Signal: syscall.SIGQUIT, Times: 1}}
	book := c.run()
	require.Empty(t, book.Missing)
	require.Equal(t, 10.0, book.Reports[0].Points)
}

func TestWhichCodeSendsSignals(t *testing.T) {
	for body, want := range map[string]bool{
		"if err := syscall.Kill(pid, 0); errors.Is(err, syscall.ESRCH) {}": false,
		"syscall.Kill(pid, syscall.Signal(0))":                             false,
		"/*\nsyscall.Kill(pid, 9) */ rf.Kill(); os.Exit(1)":                false,
		"if n > len(p)/2 { syscall.Kill(pid,\n9) }":                        true,
		"os.Exit(137)": true,
	} {
		require.Equal(t, want, sendsSignal([]byte("package p; func f() {"+body+"}")), body)
	}
}

func TestOnlyCodeThatCanKillItselfIsBlamedForThat(t *testing.T) {
	tier.Long(t, "the pauses between the attempts take eight seconds")
	c := newClassroom(t)
	c.submit("ann", `import "syscall"
		func exists(pid int) bool { return syscall.Kill(pid, 0) == nil }
		// syscall.Kill(pid, 9)`)
	c.submit("bob", `import "syscall"; func die() { syscall.Kill(syscall.Getpid(), 9) }`)
	c.plan.Deaths = []fakebin.Death{{Seed: 1, Signal: syscall.SIGQUIT, Times: 100}}
	book := c.run()
	require.Len(t, book.Missing, 1)
	require.Contains(t, book.Missing[0].Name, "ann")
	require.Contains(t, book.Missing[0].Reason, "the machine failed in TestA")
	require.Len(t, book.Reports, 1)
	require.Zero(t, book.Reports[0].Points)
}
