//go:build !unix && !windows

package cputime

import (
	"runtime"
	"time"
)

var began = time.Now()

// Used is what an idle machine would have given to this process.
func Used() time.Duration { return time.Duration(runtime.NumCPU()) * time.Since(began) }
