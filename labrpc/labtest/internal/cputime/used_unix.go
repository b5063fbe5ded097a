//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// Used returns the user and system CPU time of this process, or 0 if it cannot be read.
func Used() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		return 0
	}
	return time.Duration(syscall.TimevalToNsec(usage.Utime) + syscall.TimevalToNsec(usage.Stime))
}
