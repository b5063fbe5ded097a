package compat

import "testing"

// The tests in testdata/first use the names of the first release. They must pass with that release
// and, unchanged, with the working tree.
func TestDeprecatedNamesBehave(t *testing.T) {
	for _, source := range []string{checkout(t, first), workTree} {
		goTool(t, userModule(t, source), "test", "-vet=off", "./first")
	}
}
