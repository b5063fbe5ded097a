//go:build unix

package testbin

import (
	"fmt"
	"os/exec"
	"runtime"
	"syscall"
)

// maxFileBytes limits the size of each file that a test writes. Traces are much smaller.
const maxFileBytes = 1 << 30

// The units of the shell's ulimit command, in bytes.
const (
	ulimitFileUnit = 512  // for -f, the file size
	ulimitDataUnit = 1024 // for -d, the data segment
)

// withResourceLimits returns a command line that runs program without core dumps, and with limits
// on file size and on the memory of each process. A limit that cannot be set is skipped: macOS
// refuses the memory limit, and no system lets a process exceed an existing hard limit.
func withResourceLimits(program string, args []string, memoryBytes int64) (string, []string) {
	script := fmt.Sprintf(
		`{ ulimit -c 0; ulimit -f %d; ulimit -d %d; } 2>/dev/null; exec "$0" "$@"`,
		maxFileBytes/ulimitFileUnit, memoryBytes/ulimitDataUnit)
	return "/bin/sh", append([]string{"-c", script, program}, args...)
}

// LimitsMemory reports whether this system can enforce a [Binary.MemoryLimit] of memoryBytes.
func LimitsMemory(memoryBytes int64) bool {
	if runtime.GOOS != "linux" { // Only Linux counts Go's heap toward the data segment.
		return false
	}
	script := fmt.Sprintf("ulimit -d %d", memoryBytes/ulimitDataUnit)
	return exec.Command("/bin/sh", "-c", script).Run() == nil
}

// quitProcess makes a Go program print the stacks of its goroutines and exit.
func quitProcess(pid int) {
	_ = syscall.Kill(pid, syscall.SIGQUIT) // The process may have exited already.
}
