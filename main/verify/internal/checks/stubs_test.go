package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/main/internal/screen"
)

var update = flag.Bool("update", false, "rewrite the comments of the references' scenario tests")

// stub matches a test that only runs the scenario of its name, with the comment above it.
var stub = regexp.MustCompile(
	`(?m)\n*(?:^//.*\n)*^func (Test\w+)\(t \*testing\.T\) +\{ suite\.Test\(t\) \}$`)

// Going to the definition of suite.Test ends in a lookup by name. So each such test has a comment
// that says what its scenario does, and where the body is.
func TestStubsLeadToTheirBodies(t *testing.T) {
	for lab, s := range references() {
		files, err := filepath.Glob(filepath.Join(root, lab, "*_test.go"))
		require.NoError(t, err)
		for _, file := range files {
			source, err := os.ReadFile(file)
			require.NoError(t, err)
			got := strings.ReplaceAll(string(source), "\r\n", "\n")
			want := stub.ReplaceAllStringFunc(got, func(old string) string {
				name := stub.FindStringSubmatch(old)[1]
				i := slices.IndexFunc(s.Scenarios,
					func(sc labtest.Scenario) bool { return sc.Name == name })
				if i < 0 { // it needs -race, or its own file defines it
					return old
				}
				return fmt.Sprintf("\n\n%s\nfunc %s(t *testing.T) { suite.Test(t) }",
					commentOn(t, lab, s.Scenarios[i]), name)
			})
			if *update && got != want {
				require.NoError(t, os.WriteFile(file, []byte(want), 0o644))
				continue
			}
			require.Equal(t, want, got,
				"%s: go test ./main/verify/internal/checks -race -run Stubs -update", file)
		}
	}
}

// commentOn returns the comment above the test of a scenario.
func commentOn(t *testing.T, lab string, sc labtest.Scenario) string {
	body := reflect.ValueOf(sc).FieldByName("body").Elem()
	if !body.IsValid() {
		body = reflect.ValueOf(sc.Run)
	}
	f := runtime.FuncForPC(body.Pointer())
	file, line := f.FileLine(f.Entry())
	dir, err := filepath.Abs(filepath.Join(root, lab))
	require.NoError(t, err)
	path, err := filepath.Rel(dir, file)
	require.NoError(t, err, sc.Name)

	text := strings.ToUpper(sc.Doc[:1]) + sc.Doc[1:]
	if sc.Paper != "" {
		text += " (" + sc.Paper + ")"
	}
	return "// " + screen.Wrap(text+".", 96, "\n// ") +
		fmt.Sprintf("\n// The body is in %s: func %s.", filepath.ToSlash(path),
			declaredAt(t, file, line))
}

var declaration = regexp.MustCompile(`^func (?:\(.*?\) )?(\w+)`)

// declaredAt returns the name of the top-level function that has a line of a file.
func declaredAt(t *testing.T, file string, line int) string {
	source, err := os.ReadFile(file)
	require.NoError(t, err)
	for _, text := range slices.Backward(strings.Split(string(source), "\n")[:line]) {
		if m := declaration.FindStringSubmatch(text); m != nil {
			return m[1]
		}
	}
	t.Fatalf("%s:%d is in no function", file, line)
	return ""
}

// Tests run in parallel, so a description may be printed after that of any other scenario.
func TestDescriptionsStandAlone(t *testing.T) {
	for lab, s := range references() {
		for _, sc := range s.Scenarios {
			require.NotRegexp(t, `^the same\b`, sc.Doc, "%s/%s", lab, sc.Name)
		}
	}
}
