package cputime

import (
	"syscall"
	"time"
)

// Used returns the processor time that this process has used.
func Used() time.Duration {
	var used syscall.Rusage
	self, _ := syscall.GetCurrentProcess() // a constant
	if syscall.GetProcessTimes(self, &used.CreationTime, &used.ExitTime, &used.KernelTime,
		&used.UserTime) != nil {
		return 0
	}
	ticks := func(t syscall.Filetime) time.Duration {
		return time.Duration(t.HighDateTime)<<32 | time.Duration(t.LowDateTime)
	}
	return (ticks(used.KernelTime) + ticks(used.UserTime)) * 100 * time.Nanosecond
}
