//go:build unix

package testbin

import (
	"fmt"
	"syscall"
)

// limited returns a command that runs another one with limits on the memory that each of its
// processes allocates, in bytes, and on the size of the files that they write.
func limited(path string, args []string, memory int64) (string, []string) {
	script := fmt.Sprintf(`ulimit -c 0 && ulimit -f %d && ulimit -d %d && exec "$0" "$@"`,
		fileLimit>>9, memory>>10)
	return "/bin/sh", append([]string{"-c", script, path}, args...)
}

// fileLimit is the largest file in bytes, well above that of any trace.
const fileLimit = 1 << 30

// quit makes a Go program print its goroutines and exit.
func quit(pid int) { _ = syscall.Kill(pid, syscall.SIGQUIT) } // it may have ended
