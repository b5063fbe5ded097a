//go:build !race

// Package race reports whether the binary was built with the race detector.
package race

// Enabled reports whether this binary has the race detector.
const Enabled = false
