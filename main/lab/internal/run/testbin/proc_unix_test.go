//go:build unix

package testbin

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

// No shell accepts a negative limit, not even root's.
func TestLimitThatCannotBeSetIsSkipped(t *testing.T) {
	const refused = -1 << 20
	path, args := withResourceLimits("/bin/sh", []string{"-c", "ulimit -c"}, refused)
	out, err := exec.Command(path, args...).CombinedOutput()
	require.NoError(t, err)
	require.Equal(t, "0\n", string(out), "the other limits hold, and nothing else is printed")
	require.False(t, LimitsMemory(refused))
}
