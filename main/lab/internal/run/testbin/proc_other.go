//go:build !unix

package testbin

import "os"

// withResourceLimits returns the command line unchanged, because resource limits need Unix.
func withResourceLimits(program string, args []string, _ int64) (string, []string) {
	return program, args
}

// LimitsMemory reports whether [Binary.MemoryLimit] can be enforced, which it cannot on this
// system.
func LimitsMemory(int64) bool { return false }

// quitProcess kills a process. Unlike on Unix, the process cannot be made to print its stacks.
func quitProcess(pid int) {
	if process, err := os.FindProcess(pid); err == nil {
		_ = process.Kill() // The process may have exited already.
	}
}
