//go:build !lab_notests

package labtest

// runsTests reports whether a suite can run as a test. The build tag lab_notests makes it false, so
// that the linker drops the runner from the playground. It would otherwise keep every method of
// [Suite], since labrpc calls methods by reflection.
const runsTests = true
