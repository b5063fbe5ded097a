package mr

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

// huge is a file that is larger than any memory.
type huge struct{ memory }

func (huge) Size() int64 { return 1 << 60 }

// A process looks up its limit only once, so this test needs a process of its own.
func TestInputThatCannotFitInMemoryIsRefused(t *testing.T) {
	const limit = 1 << 50
	if os.Getenv("MR_TEST_CHILD") == "" {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "MR_TEST_CHILD=1")
		out, err := child.CombinedOutput()
		if errors.Is(err, syscall.ENOEXEC) {
			t.Skip("this program runs in an emulator")
		}
		require.NoError(t, err, "%s", out)
		return
	}
	// This fails if the limit is lower already, which is as good.
	syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: limit, Max: limit})
	if MemoryLimit() > limit {
		t.Skip("this system sets no such limit")
	}
	_, err := Piece{File: "in"}.read(huge{})
	require.ErrorContains(t, err, "memory is limited")
	require.True(t, failureOf(failed(tasks.Function, err)).TooLarge)
	_, err = Sequential(counting, []string{"in"},
		func(string) (store.Source, error) { return huge{}, nil }, io.Discard)
	require.ErrorContains(t, err, "memory is limited")
}
