package cputime

import (
	"syscall"
	"time"
)

// Used returns the user and kernel CPU time of this process, or 0 if it cannot be read.
func Used() time.Duration {
	process, _ := syscall.GetCurrentProcess() // This returns a constant handle and cannot fail.
	var creation, exit, kernel, user syscall.Filetime
	if err := syscall.GetProcessTimes(process, &creation, &exit, &kernel, &user); err != nil {
		return 0
	}
	return toDuration(kernel) + toDuration(user)
}

// toDuration converts a Filetime that holds an amount of time, in ticks of 100 nanoseconds.
func toDuration(t syscall.Filetime) time.Duration {
	ticks := int64(t.HighDateTime)<<32 | int64(t.LowDateTime)
	return time.Duration(ticks) * 100 * time.Nanosecond
}
