//go:build lab_notests

package labtest

// runsTests reports whether a suite can run as a test: see linked.go.
const runsTests = false
