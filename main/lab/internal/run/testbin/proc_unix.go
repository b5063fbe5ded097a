//go:build unix

package testbin

import (
	"fmt"
	"os/exec"
	"runtime"
	"syscall"
)

// limited returns a command that runs another one with limits on the memory that each of its
// processes allocates, in bytes, and on the size of the files that they write. A limit that can't
// be set is skipped: macOS refuses the one on memory, and no system raises a lower hard limit.
func limited(path string, args []string, memory int64) (string, []string) {
	script := fmt.Sprintf(
		`{ ulimit -c 0; ulimit -f %d; ulimit -d %d; } 2>/dev/null; exec "$0" "$@"`,
		fileLimit>>9, memory>>10)
	return "/bin/sh", append([]string{"-c", script, path}, args...)
}

// LimitsMemory reports whether this limit in [Binary.Memory] takes effect. Only Linux counts the
// mappings of Go's heap against it.
func LimitsMemory(memory int64) bool {
	return runtime.GOOS == "linux" &&
		exec.Command("/bin/sh", "-c", fmt.Sprint("ulimit -d ", memory>>10)).Run() == nil
}

// fileLimit is the largest file in bytes, well above that of any trace.
const fileLimit = 1 << 30

// quit makes a Go program print its goroutines and exit.
func quit(pid int) { _ = syscall.Kill(pid, syscall.SIGQUIT) } // it may have ended
