// Package testnames is for suites in a learner's module. It lets "go test -run" select scenarios
// by the names that the assignment uses. Scenarios are subtests of one test function, so without
// this package "-run 3A" would select no test, and go test would report success.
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

// Names maps the test names in an assignment to the scenarios of a suite.
type Names struct {
	// Test is the test function whose subtests are the scenarios, such as "TestRaft".
	Test string
	// Number is the lab's number in the current assignment. The field Was holds the lab's former
	// number, which still appears in the names of the scenarios. If Number is "3" and Was is "2",
	// -run 3A selects the scenarios of part 2A. Both are empty if the lab has not been renumbered.
	Number, Was string
	// The field Means is a table of aliases. It maps a name from the assignment to the -run
	// pattern that selects the corresponding scenarios, such as "networks" to "^TestStar$".
	Means map[string]string
	// OnlyLab lists the tests that only "lab run" can run, as patterns for [path.Match].
	OnlyLab []string
}

// Main rewrites the -run flag according to n, runs the tests, and exits. Call it from TestMain. A
// pattern without a slash then selects matching scenarios as well as matching top-level tests.
// Selecting a test in n.OnlyLab is an error.
func Main(m *testing.M, n Names) {
	flag.Parse()
	ofModule, typedPattern = n, flag.Lookup("test.run").Value.String()
	if err := n.rewriteRunFlag(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// rewriteRunFlag translates the value of -run, unless a parent process has already done so.
func (n Names) rewriteRunFlag() error {
	if os.Getenv(contract.ExactVariable) != "" {
		return nil
	}
	runFlag := flag.Lookup("test.run").Value
	pattern, err := n.translate(runFlag.String())
	if err != nil {
		return err
	}
	_ = runFlag.Set(pattern) // The flag accepts any string.

	if n.Number != "" {
		// Make reports use the assignment's numbering.
		_ = os.Setenv(contract.NumberVariable, n.Number)
	}
	// The flag -lab.apart runs tests in child processes. Their -run patterns already contain the
	// actual test names, so tell them not to translate.
	_ = os.Setenv(contract.ExactVariable, "1")
	return nil
}

// translate converts the user's -run pattern to a pattern over the actual test names. For example,
// "3A" may become "3A|^TestRaft$/(2A)".
func (n Names) translate(pattern string) (string, error) {
	parent, subtests, hasSlash := strings.Cut(pattern, "/")
	if !hasSlash {
		subtests = pattern
	}
	// A pattern that is empty or has only anchors contains no name to translate.
	if strings.Trim(subtests, "^$") == "" {
		return pattern, nil
	}

	subtests, err := n.expandAliases(subtests)
	if err != nil {
		return "", err
	}
	subtests = n.withFormerNumber(subtests)

	if hasSlash {
		return parent + "/" + subtests, nil
	}
	return fmt.Sprintf("%s|^%s$/(%s)", pattern, n.Test, subtests), nil
}

// withFormerNumber gives a pattern the lab's number that the scenarios have.
func (n Names) withFormerNumber(pattern string) string {
	if n.Number == "" {
		return pattern
	}
	// Match the number before a part's letter or a group of letters: 3A, 3[AB] or 3(A|B).
	labNumber := regexp.MustCompile(n.Number + `([A-D[(])`)
	return labNumber.ReplaceAllString(pattern, n.Was+"${1}")
}

var (
	// alternative matches each name in a pattern: "3A" and "networks" in "^(3A|networks)$".
	alternative = regexp.MustCompile(`[^|()^$]+`)
	// lowercasePart matches a part of a lab such as "3a", which is accepted for "3A".
	lowercasePart = regexp.MustCompile(`^\d[a-d]$`)
)

// expandAliases replaces each alias in pattern by its expansion from n.Means. It returns an error
// if pattern names a test that only "lab run" can run. Names may omit the prefix "Test".
func (n Names) expandAliases(pattern string) (string, error) {
	var err error
	expanded := alternative.ReplaceAllStringFunc(pattern, func(name string) string {
		if lowercasePart.MatchString(name) {
			name = strings.ToUpper(name)
		}
		for _, test := range []string{name, "Test" + name} {
			if n.needsLabRun(test) {
				err = fmt.Errorf("go test can't run %s, but lab run can", test)
			}
			if expansion, ok := n.Means[test]; ok {
				return "(" + expansion + ")"
			}
		}
		return name
	})
	return expanded, err
}

// needsLabRun reports whether test matches a pattern in n.OnlyLab.
func (n Names) needsLabRun(test string) bool {
	for _, pattern := range n.OnlyLab {
		if ok, _ := path.Match(pattern, test); ok {
			return true
		}
	}
	return false
}
