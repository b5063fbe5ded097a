package gotest

import (
	"flag"
	"fmt"
	"runtime"
	"sync"
	"testing"
)

// TierVariable is the environment variable that selects the quick tests, the long tests or both.
// See package [6.824/labrpc/labtest/tier].
const TierVariable = "LAB_TIER"

// BothTiers is like [Command], but the command runs both the quick and the long tier. On Windows,
// where each shell sets variables differently, the result is an instruction in words.
func BothTiers(args ...string) string {
	if runtime.GOOS == "windows" {
		return "set the variable " + TierVariable + " to full, and run " + Command(args...)
	}
	return TierVariable + "=full " + Command(args...)
}

var longTierNoteOnce sync.Once

// NoteLongTier prints the command that reruns the selected tests with the long tier included. It
// prints at most once per process, and only with -v.
func NoteLongTier(t testing.TB) {
	if !testing.Verbose() {
		return
	}
	longTierNoteOnce.Do(func() {
		var args []string
		if pattern := flag.Lookup("test.run").Value.String(); pattern != "" {
			args = []string{"-run", pattern}
		}
		fmt.Fprintln(t.Output(), "more seeds and tests are in the long tier; to run them:",
			BothTiers(args...))
	})
}
