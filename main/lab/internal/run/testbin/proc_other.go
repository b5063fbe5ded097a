//go:build !unix

package testbin

import "os"

// limited returns the command as it is: limits need Unix.
func limited(path string, args []string, _ int64) (string, []string) { return path, args }

// LimitsMemory reports whether this limit in [Binary.Memory] takes effect.
func LimitsMemory(int64) bool { return false }

func quit(pid int) {
	if p, err := os.FindProcess(pid); err == nil {
		_ = p.Kill() // it may have ended
	}
}
