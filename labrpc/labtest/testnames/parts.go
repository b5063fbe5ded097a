package testnames

import (
	"regexp"
	"strings"
	"sync"
	"testing"
)

var (
	ofModule     Names    // what Main was given
	typedPattern string   // the value of -run before Main has rewritten it
	partOf       sync.Map // maps a test that [Part] runs to the pattern of its scenarios
)

// Part runs the scenarios of one part of the assignment, such as "3A", as subtests of t, which has
// a name such as TestPart3A. all is the test that runs the whole suite. So that "go test" runs no
// scenario twice, t is skipped unless -run says "Part", as an editor's button does.
func Part(t *testing.T, part string, all func(*testing.T)) {
	if !strings.Contains(typedPattern, "Part") {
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
