// Package gotest makes the commands that run a test of the calling package again. It relies on
// go test, which runs a test binary in its package's directory.
package gotest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"

	"testing"

	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/shell"
)

// dir is the package's directory. Tests may leave it later.
var dir, _ = os.Getwd()

// Package returns the pattern of the package, relative to its module's root.
func Package() string {
	rel, err := filepath.Rel(moduleOf(dir), dir)
	if err != nil || rel == "." {
		return "."
	}
	return "./" + filepath.ToSlash(rel)
}

// FromRoot returns a file's path from the module's root, or unchanged if the file lies elsewhere.
func FromRoot(file string) string {
	if rel, err := filepath.Rel(moduleOf(dir), file); err == nil && filepath.IsLocal(rel) {
		return filepath.ToSlash(rel)
	}
	return file
}

// Command returns go test for the package, with some arguments, to be typed in the module's root.
// The command for a nested module works in any directory.
func Command(args ...string) string {
	command := "go test "
	if root := moduleOf(dir); root != "" && moduleOf(filepath.Dir(root)) != "" {
		command += "-C " + shell.Path(root) + " "
	}
	words := []string{Package()}
	if race.Enabled {
		words = append(words, "-race")
	}
	return command + shell.Join(append(words, args...)...)
}

// Only returns the argument of -run that selects exactly one test.
func Only(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}

// moduleOf returns the root of the module that has a directory, "" if there is none.
func moduleOf(dir string) string {
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
		return dir
	} else if dir == filepath.Dir(dir) {
		return ""
	}
	return moduleOf(filepath.Dir(dir))
}

// TierVariable is the environment variable that chooses the tiers.
const TierVariable = "LAB_TIER"

// BothTiers is [Command] for both tiers.
func BothTiers(args ...string) string {
	if runtime.GOOS == "windows" { // whose shells each set variables in their own way
		return "set the variable " + TierVariable + " to full, and run " + Command(args...)
	}
	return TierVariable + "=full " + Command(args...)
}

var noted sync.Once

// NoteLongTier says how to run the long tier of the chosen tests, once, and only with -v.
func NoteLongTier(t testing.TB) {
	if !testing.Verbose() {
		return
	}
	noted.Do(func() {
		var args []string
		if run := flag.Lookup("test.run").Value.String(); run != "" {
			args = []string{"-run", run}
		}
		fmt.Fprintln(t.Output(), "more seeds and tests are in the long tier; to run them:",
			BothTiers(args...))
	})
}
