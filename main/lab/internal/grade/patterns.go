package grade

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/suggest"
)

// This file matches tests against the names and patterns in [Part.Tests].

// PartOf returns the part of lab that test belongs to, and whether that part is selected for
// grading. It returns the zero Part if the test belongs to none.
func (s Scheme) PartOf(lab, test string) (part Part, selected bool) {
	i := s.indexOfPart(lab, test)
	if i < 0 {
		return Part{}, false
	}
	return s[lab][i], !s[lab][i].deselected
}

// PartOf returns the name of the part that test belongs to in the default scheme, or "".
func PartOf(lab, test string) string {
	part, _ := defaultScheme().PartOf(lab, test)
	return part.Name
}

// TestsOf returns the test names and patterns of a part in the default scheme.
func TestsOf(lab, part string) []string {
	for _, p := range defaultScheme()[lab] {
		if p.Name == part {
			return p.Tests
		}
	}
	return nil
}

// indexOfPart returns the index of the part of lab that test belongs to, or -1. Normally that is
// the first part with a matching pattern.
func (s Scheme) indexOfPart(lab, test string) int {
	parts := s[lab]
	index := slices.IndexFunc(parts, func(part Part) bool {
		return slices.ContainsFunc(part.Tests, func(pattern string) bool {
			return matchesTest(lab, pattern, test)
		})
	})

	// Data race tests are an exception. The scheme cannot list them, because they exist only with
	// -race, so they match the catch-all part "beyond", which is for tests that go beyond the MIT
	// course. But the course forbids data races, so they are moved to a regular part. This does
	// not apply to a lab that the course does not have.
	suffix, isRaceTest := strings.CutPrefix(test, "TestDataRaces")
	isInBeyond := index > 0 && parts[index].Name == beyondPart
	if !isRaceTest || !isInBeyond || syllabus.Of(lab).From == 0 {
		return index
	}
	placedByTeacher := slices.ContainsFunc(parts[index].Tests, func(pattern string) bool {
		return !isDefaultPattern(lab, pattern) && matchesTest(lab, pattern, test)
	})
	if placedByTeacher {
		return index
	}

	// Use the part named by the suffix, such as "unreliable" for TestDataRacesUnreliable. If there
	// is none, use the first part.
	for i, part := range parts {
		if strings.EqualFold(part.Name, suffix) {
			return i
		}
	}
	return 0
}

// matchesTest reports whether pattern matches test. The prefix "Test" is optional, so "*2A" and
// "ReElection2A" both match TestReElection2A.
func matchesTest(lab, pattern, test string) bool {
	names := []string{test, strings.TrimPrefix(test, "Test")}
	if isMapReduce(lab) {
		aliases := mapReduceAliases(test)
		if aliases != nil {
			names = aliases
		} else if pattern == "*" {
			// In MapReduce, "*" stands for the course's tests only. Our additional tests
			// affect the points only if the scheme asks for them.
			return false
		}
	}
	return slices.ContainsFunc(names, func(name string) bool {
		matched, _ := path.Match(pattern, name) // Parse has validated the pattern.
		return matched
	})
}

// matchesAnyTest reports whether pattern matches at least one of tests.
func matchesAnyTest(lab, pattern string, tests []string) bool {
	return slices.ContainsFunc(tests, func(test string) bool {
		return matchesTest(lab, pattern, test)
	})
}

// hasWildcard reports whether pattern contains a character that is special to [path.Match].
func hasWildcard(pattern string) bool { return strings.ContainsAny(pattern, `*?[\`) }

// isDefaultPattern reports whether the default scheme lists pattern in some part of lab.
func isDefaultPattern(lab, pattern string) bool {
	return slices.ContainsFunc(defaultScheme()[lab],
		func(p Part) bool { return slices.Contains(p.Tests, pattern) })
}

// CheckTests returns an error if a pattern in the parts of lab matches none of tests. A misspelled
// name would otherwise silently give its points to the other tests of the part. The default
// patterns are exempt, because some of their tests exist only in some years or for some code.
func (s Scheme) CheckTests(lab string, tests []string) error {
	for _, part := range s[lab] {
		for _, pattern := range part.Tests {
			if isDefaultPattern(lab, pattern) || matchesAnyTest(lab, pattern, tests) {
				continue
			}
			unknown := &suggest.UnknownError{
				What:  "test",
				Name:  pattern,
				Near:  words.Near(pattern, tests),
				Known: []string{"see lab list " + lab + " -code DIR"},
			}
			return fmt.Errorf("%s, part %q: %w", lab, part.Name, unknown)
		}
	}
	return nil
}

// NamesExplicitly reports whether a teacher has added test to the scheme by its exact name.
func (s Scheme) NamesExplicitly(lab, test string) bool {
	part, _ := s.PartOf(lab, test)
	return slices.ContainsFunc(part.Tests, func(name string) bool {
		return !hasWildcard(name) && matchesTest(lab, name, test) && !isDefaultPattern(lab, name)
	})
}
