//go:build !race

// Package race says whether the race detector is on.
package race

// Enabled reports whether this binary has the race detector.
const Enabled = false
