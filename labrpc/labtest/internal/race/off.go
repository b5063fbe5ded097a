//go:build !race

// Package race says whether the race detector is on.
package race

// Enabled reports whether this binary has the race detector.
const Enabled = false

// Errors returns the number of data races that have been reported.
func Errors() int { return 0 }
