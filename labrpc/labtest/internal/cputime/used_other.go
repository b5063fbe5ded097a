//go:build !unix && !windows

package cputime

import (
	"runtime"
	"time"
)

var startTime = time.Now()

// Used returns an upper bound on the CPU time that this process has used. This platform cannot
// measure CPU time, so Used assumes that the process has kept all processors busy since it started.
func Used() time.Duration { return time.Duration(runtime.NumCPU()) * time.Since(startTime) }
