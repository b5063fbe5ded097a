package testnames

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var (
	ofModule Names    // what Main was given
	partOf   sync.Map // maps a test that [Part] runs to the pattern of its scenarios
)

// Part runs the scenarios of one part of the assignment, such as "3A", as subtests of t. all is
// the test that runs the whole suite. So that "go test" runs no scenario twice, t is skipped
// unless -run spells out its name, as an editor's button does.
func Part(t *testing.T, part string, all func(*testing.T)) {
	names := strings.FieldsFunc(flag.Lookup("test.run").Value.String(),
		func(r rune) bool { return strings.ContainsRune("|()^$/", r) })
	if !slices.Contains(names, t.Name()) {
		t.Skipf("%s includes it; -run %s runs it alone", ofModule.Test, t.Name())
	}
	partOf.Store(t, regexp.MustCompile(ofModule.withFormerNumber(ofModule.Means[part])))
	all(t)
}

// Includes reports whether a scenario belongs to the test t. All do, unless [Part] runs t.
func Includes(t *testing.T, scenario string) bool {
	pattern, _ := partOf.Load(t)
	part, isPart := pattern.(*regexp.Regexp)
	return !isPart || part.MatchString(scenario)
}
