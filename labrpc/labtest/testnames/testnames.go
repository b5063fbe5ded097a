// Package testnames is for suites in a learner's module: it lets go test -run select scenarios by
// the names in the assignment. Scenarios are subtests, so without it -run 3A would select nothing,
// and pass.
package testnames

import (
	"flag"
	"fmt"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"6.824/labrpc/labtest/contract"
)

// Names describes the names in an assignment.
type Names struct {
	Test string // the test function whose subtests are the scenarios
	// Number is the lab's number in the assignment, and Was the one in the names of its scenarios.
	// Both are "" if they are the same.
	Number, Was string
	// Means has a pattern of -run for each name that is not part of its subtests' names.
	Means map[string]string
	// OnlyLab has the names, or patterns of [path.Match], that go test can't run.
	OnlyLab []string
}

// Main runs the tests, and is to be called by TestMain. A -run without a slash then also selects
// the scenarios that match it. Asking for a name of OnlyLab is an error.
func Main(m *testing.M, n Names) {
	flag.Parse()
	if os.Getenv(contract.ExactVariable) == "" {
		run := flag.Lookup("test.run").Value
		pattern, err := n.translate(run.String())
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		_ = run.Set(pattern) // it takes any string
		if n.Number != "" {
			_ = os.Setenv(contract.NumberVariable, n.Number) // only for the names in reports
		}
		_ = os.Setenv(contract.ExactVariable, "1") // for the processes of -lab.apart
	}
	os.Exit(m.Run())
}

var (
	word     = regexp.MustCompile(`[^|()^$]+`) // an alternative of a pattern
	numbered = regexp.MustCompile(`^\d[a-d]$`) // a part in lower case, which lab takes too
)

// translate returns the pattern of -run that selects the tests which the user's pattern means.
func (n Names) translate(pattern string) (string, error) {
	parent, sub, nested := strings.Cut(pattern, "/")
	if !nested {
		sub = pattern
	}
	if strings.Trim(sub, "^$") == "" {
		return pattern, nil
	}
	var err error
	sub = word.ReplaceAllStringFunc(sub, func(name string) string {
		if numbered.MatchString(name) {
			name = strings.ToUpper(name)
		}
		for _, test := range []string{name, "Test" + name} {
			for _, only := range n.OnlyLab {
				if ok, _ := path.Match(only, test); ok {
					err = fmt.Errorf("go test can't run %s, but lab run can", test)
				}
			}
			if means, ok := n.Means[test]; ok {
				return "(" + means + ")"
			}
		}
		return name
	})
	if err != nil {
		return "", err
	}
	if n.Number != "" {
		sub = regexp.MustCompile(n.Number+`([A-D[(])`).ReplaceAllString(sub, n.Was+"${1}")
	}
	if nested {
		return parent + "/" + sub, nil
	}
	return fmt.Sprintf("%s|^%s$/(%s)", pattern, n.Test, sub), nil
}
