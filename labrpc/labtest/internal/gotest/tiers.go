package gotest

import (
	"cmp"
	"flag"
	"fmt"
	"runtime"
	"sync"
	"testing"
)

// TierVariable is the environment variable that selects which tiers of tests run. The quick tier
// consists of the tests that a plain "go test" runs. The long tier has the slower tests. The
// variable's value is "quick", "long", or "full" for both tiers.
const TierVariable = "LAB_TIER"

// BothTiers returns a shell command that runs go test with args, with both tiers enabled. On
// Windows, where each shell sets variables differently, the result is an instruction in words.
func BothTiers(args ...string) string {
	if runtime.GOOS == "windows" {
		return "set the variable " + TierVariable + " to full, and run " + Command(args...)
	}
	return TierVariable + "=full " + Command(args...)
}

// TypedPattern is the pattern that the user has given to -run, if the flag has since been set to
// another one. Otherwise it is empty.
var TypedPattern string

var longTierNoteOnce sync.Once

// NoteLongTier prints the command that reruns the selected tests with the long tier included. It
// prints at most once per process, and only with -v.
func NoteLongTier(t testing.TB) {
	if !testing.Verbose() {
		return
	}
	longTierNoteOnce.Do(func() {
		var args []string
		pattern := cmp.Or(TypedPattern, flag.Lookup("test.run").Value.String())
		if pattern != "" {
			args = []string{"-run", pattern}
		}
		fmt.Fprintln(t.Output(), "more seeds and tests are in the long tier; to run them:",
			BothTiers(args...))
	})
}
