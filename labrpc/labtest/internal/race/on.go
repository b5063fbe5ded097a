//go:build race

package race

import "runtime"

// Enabled reports whether this binary has the race detector.
const Enabled = true

// Errors returns the number of data races that have been reported.
func Errors() int { return runtime.RaceErrors() }
