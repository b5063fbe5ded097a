package labtest

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/gotest"
	"6.824/labrpc/labtest/syllabus"
)

// The course has renumbered its labs, but our tests keep their names. This file lets
// "go test ./raft -run 3A" select the tests of part 2A, where it would otherwise select nothing.
// Package testnames does the same for a learner's module, whose scenarios are subtests.

// acceptCourseNames translates the patterns of -run and -list. It translates -skip only together
// with -run: by itself, -skip may be meant for another package, and would hide failures here.
func (s *Suite) acceptCourseNames(m *testing.M) {
	isRenumbered := len(syllabus.Of(s.Name).Renumberings()) > 0
	if !isRenumbered || os.Getenv(contract.ExactVariable) != "" {
		return
	}
	tests := testFunctions(m)
	s.translateFlag("list", tests)

	typed := flag.Lookup("test.run").Value.String()
	isTranslated := s.translateFlag("run", tests)
	if isTranslated {
		gotest.TypedPattern = typed
		s.translateFlag("skip", tests)
	}
}

// testFunctions returns the names of all functions that -run or -list can select. Package testing
// has no API for that. If its fields change, the result is empty, and no pattern is translated.
func testFunctions(m *testing.M) []string {
	var names []string
	for _, field := range []string{"tests", "examples", "fuzzTargets", "benchmarks"} {
		functions := reflect.ValueOf(m).Elem().FieldByName(field)
		if functions.Kind() != reflect.Slice {
			return nil
		}
		for _, function := range functions.Seq2() {
			names = append(names, function.FieldByName("Name").String())
		}
	}
	return names
}

// translateFlag translates the pattern of one of go test's flags, and tells the user. It reports
// whether it has changed the flag.
func (s *Suite) translateFlag(name string, tests []string) bool {
	value := flag.Lookup("test." + name).Value
	pattern, parts := s.translatePattern(value.String(), tests)
	if len(parts) == 0 {
		return false
	}
	fmt.Fprintf(os.Stderr, "-%s %s matches no test's name, so it selects tests of part %s.\n",
		name, value, strings.Join(parts, " and "))
	_ = value.Set(pattern) // The flag accepts any string.
	return true
}

// translatePattern returns a pattern for those tests whose names in the course match typed. It
// also describes their parts, as in "2A (3A in the course of 2024)". There are no parts if typed
// needs no translation or has none.
func (s *Suite) translatePattern(typed string, tests []string) (pattern string, parts []string) {
	head, subtests, _ := strings.Cut(typed, "/")
	wanted, err := regexp.Compile(head)
	hasLaterAlternative := strings.Contains(subtests, "|") // It may match a test as it is.
	if err != nil || hasLaterAlternative || slices.ContainsFunc(tests, wanted.MatchString) {
		return typed, nil
	}

	var selected []string
	lab := syllabus.Of(s.Name)
	for _, test := range tests {
		part := s.partOf(test)
		if part == "" {
			continue
		}
		for _, edition := range lab.Renumberings() {
			number := lab.NumberIn(edition.Year)
			newPart := syllabus.Renumbered(part, number)
			if letter, ok := lab.OtherParts[test]; ok && wanted.MatchString(test+number+letter) {
				newPart = number + letter
			}
			stem := strings.TrimSuffix(test, part)
			// The course writes TestJoinLeave5B, but TestConcurrent1_5B.
			courseNames := []string{stem + part, stem + newPart, stem + "_" + newPart}
			if slices.ContainsFunc(courseNames, wanted.MatchString) {
				selected = append(selected, test)
				parts = append(parts,
					fmt.Sprintf("%s (%s in the course of %d)", part, newPart, edition.Year))
				break
			}
		}
	}
	slices.Sort(parts)
	pattern = "^(" + strings.Join(selected, "|") + ")$" + strings.TrimPrefix(typed, head)
	return pattern, slices.Compact(parts)
}

// partOf returns the part of the lab to which a test belongs, such as "2B", or "" if it has none.
// In the labs on shards, the names don't say so, and only the course's tests belong to a part.
func (s *Suite) partOf(test string) string {
	if part := syllabus.PartOf(test); part != "" {
		return part
	}
	i := s.indexOf(test)
	if i < 0 || !s.Scenarios[i].Course {
		return ""
	}
	return syllabus.PartOf(s.firstSufficientStage(s.Scenarios[i]))
}
