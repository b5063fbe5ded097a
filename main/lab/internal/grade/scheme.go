// Package grade says what a submission's test results are worth, as a table for people and as
// JSON for scripts.
package grade

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"path"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// Default is the file with the parts of each lab and their points.
//
//go:embed parts.yaml
var Default []byte

// Scheme has the parts of each lab.
type Scheme map[string][]Part

// Part is a group of tests that earn points together.
type Part struct {
	Name   string   `yaml:"part"`
	Also   string   `yaml:"also"` // its name in other years
	What   string   `yaml:"what"`
	Points float64  `yaml:"points"`
	Tests  []string `yaml:"tests"` // names or patterns, see [path.Match]
	Seeds  int      `yaml:"seeds"` // per test
	Needs  string   `yaml:"needs"` // an earlier part, without which all tests of this one fail

	dropped bool // see [Scheme.Only]
}

// defaultSeeds is the number of seeds per test. A bug that shows in one seed of 20 escapes them in
// one submission of 13.
const defaultSeeds = 50

// Parse reads a file like [Default].
func Parse(text []byte) (Scheme, error) {
	var s Scheme
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(&s); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if more := new(any); !errors.Is(decoder.Decode(more), io.EOF) && *more != nil {
		return nil, errors.New("it goes on after a line ---; remove that line")
	}
	if len(s) == 0 {
		return nil, errors.New("no lab has parts")
	}
	for _, lab := range slices.Sorted(maps.Keys(s)) {
		seen := map[string]bool{}
		for i := range s[lab] {
			p := &s[lab][i]
			if err := p.check(); err != nil {
				return nil, fmt.Errorf("%s, part %q: %w", lab, p.Name, err)
			}
			if seen[p.Name] {
				return nil, fmt.Errorf("%s has two parts %q", lab, p.Name)
			}
			if p.Needs != "" && !seen[p.Needs] {
				return nil, fmt.Errorf("%s, part %q: needs: there is no earlier part %q", lab,
					p.Name, p.Needs)
			}
			seen[p.Name] = true
		}
	}
	return s, nil
}

// defaults returns the scheme of [Default], which must not be changed.
var defaults = sync.OnceValue(func() Scheme {
	s, err := Parse(Default)
	if err != nil {
		panic(err) // a test reads it
	}
	return s
})

// Labs lists the labs that [Default] has parts for.
func Labs() []string { return slices.Sorted(maps.Keys(defaults())) }

// check completes a part, and returns an error if it makes no sense.
func (p *Part) check() error {
	switch {
	case p.Name == "":
		return errors.New("it needs a name, as in part: 2A")
	case p.Points < 0:
		return fmt.Errorf("points: %v is negative", p.Points)
	case math.IsNaN(p.Points) || math.IsInf(p.Points, 0):
		return fmt.Errorf("points: %v is not a number", p.Points)
	case p.Seeds < 0:
		return fmt.Errorf("seeds: %d is negative", p.Seeds)
	case len(p.Tests) == 0:
		return errors.New("it needs tests")
	case p.Seeds == 0:
		p.Seeds = defaultSeeds
	}
	for _, pattern := range p.Tests {
		if _, err := path.Match(pattern, ""); err != nil {
			return fmt.Errorf("tests: %q: %w", pattern, err)
		}
	}
	return nil
}

// find returns the part of a lab that has a test, by its index; -1 if none has.
func (s Scheme) find(lab, test string) int {
	i := slices.IndexFunc(s[lab], func(p Part) bool {
		return slices.ContainsFunc(p.Tests,
			func(pattern string) bool { return matches(lab, pattern, test) })
	})
	// A race is not beyond the course. The parts can't say so, since these tests need -race.
	kind, races := strings.CutPrefix(test, "TestDataRaces")
	isOwn := func(pattern string) bool { // a teacher has put the test there
		return !isDefault(lab, pattern) && matches(lab, pattern, test)
	}
	if races && i > 0 && lab != "pow" && s[lab][i].Name == "beyond" &&
		!slices.ContainsFunc(s[lab][i].Tests, isOwn) {
		ofKind := func(p Part) bool { return strings.EqualFold(p.Name, kind) }
		return max(slices.IndexFunc(s[lab], ofKind), 0)
	}
	return i
}

// Only drops all parts but those of a name, such as 2A. In a lab, or without one in a year, the
// course's numbers mean what they do for lab run: see [Scheme.Meanings].
func (s Scheme) Only(name, lab string, year int) error {
	var known []string
	found := false
	for l, parts := range s {
		var meanings [][]Named
		if Numbered(name) && (lab == "" || l == lab) {
			meanings = s.Meanings(name, l, year)
		}
		if Numbered(name) && lab == "" && year != 0 {
			meanings = s.Meanings(name, "", year)
		}
		for i := range parts {
			p := &parts[i]
			known = append(known, p.Name)
			p.dropped = !strings.EqualFold(p.Name, name) &&
				(p.Also == "" || !strings.EqualFold(p.Also, name))
			if len(meanings) > 0 {
				p.dropped = !slices.ContainsFunc(meanings[0],
					func(n Named) bool { return n.Lab == l && n.Part == p.Name })
			}
			found = found || !p.dropped
		}
	}
	if !found {
		slices.Sort(known)
		return fmt.Errorf("unknown part %q; known: %s", name,
			strings.Join(slices.Compact(known), ", "))
	}
	return nil
}

// Rounds returns the parts of a lab that are to be graded, each in a later round than the one that
// it needs.
func (s Scheme) Rounds(lab string) (rounds [][]Part) {
	in := map[string]int{}
	for _, p := range s[lab] {
		if p.dropped {
			continue
		}
		n := 0
		if needed, ok := in[p.Needs]; ok {
			n = needed + 1
		}
		in[p.Name] = n
		if n == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[n] = append(rounds[n], p)
	}
	return rounds
}

// Wants reports whether a part of the lab is to be graded.
func (s Scheme) Wants(lab string) bool {
	return slices.ContainsFunc(s[lab], func(p Part) bool { return !p.dropped })
}

// Of returns the part that a test belongs to, and whether that is to be graded.
func (s Scheme) Of(lab, test string) (p Part, wanted bool) {
	i := s.find(lab, test)
	if i < 0 {
		return Part{}, false
	}
	return s[lab][i], !s[lab][i].dropped
}
