// Package grade turns the test results of a submission into points, and presents them as a table
// for people and as JSON for scripts.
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
	"sync"

	"go.yaml.in/yaml/v3"

	"6.824/main/internal/suggest"
)

// DefaultYAML is the built-in grading scheme in YAML. A teacher can replace it with the flag
// -parts.
//
//go:embed parts.yaml
var DefaultYAML []byte

// Scheme is a grading scheme. It maps the name of each lab to its parts, in order.
type Scheme map[string][]Part

// Part is a group of tests that share a number of points, such as part 2A of the Raft lab.
//
// [Scheme.Checksum] hashes the fields in order, so adding or moving a field invalidates stored
// result files.
type Part struct {
	Name         string   `yaml:"part"`
	Alias        string   `yaml:"also"` // name of the part in other years of the course
	Description  string   `yaml:"what"` // topic, such as "leader election"
	Points       float64  `yaml:"points"`
	Tests        []string `yaml:"tests"` // test names, or patterns for [path.Match]
	Seeds        int      `yaml:"seeds"` // number of seeds per test
	Prerequisite string   `yaml:"needs"` // earlier part that must work for this one to pass

	deselected bool // whether [Scheme.SelectPart] has excluded the part from grading
}

// These parts of the default scheme require no new code. They test the code of earlier parts under
// harsher conditions.
const (
	networksPart = "networks" // tests with slow and one-way links
	beyondPart   = "beyond"   // all remaining tests that the course does not have
)

// defaultSeeds is the number of seeds per test if a part does not specify one. With 50 seeds, a
// bug that fails one seed in 20 is missed in about one submission in 13.
const defaultSeeds = 50

// defaultScheme returns [DefaultYAML] in parsed form. Callers must not modify the result.
var defaultScheme = sync.OnceValue(func() Scheme {
	scheme, err := Parse(DefaultYAML)
	if err != nil {
		panic(err) // The file is embedded, and a test checks that it parses.
	}
	return scheme
})

// Labs returns the sorted names of the labs in the default scheme.
func Labs() []string { return slices.Sorted(maps.Keys(defaultScheme())) }

// Parse reads and validates a scheme in the format of [DefaultYAML].
func Parse(text []byte) (Scheme, error) {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)

	var scheme Scheme
	if err := decoder.Decode(&scheme); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	var secondDocument any
	err := decoder.Decode(&secondDocument)
	if !errors.Is(err, io.EOF) && secondDocument != nil {
		return nil, errors.New("it goes on after a line ---; remove that line")
	}
	if len(scheme) == 0 {
		return nil, errors.New("no lab has parts")
	}

	for _, lab := range slices.Sorted(maps.Keys(scheme)) {
		parts := scheme[lab]
		if err := validateParts(lab, parts); err != nil {
			return nil, err
		}
		for i := range parts {
			if parts[i].Seeds == 0 {
				parts[i].Seeds = defaultSeeds
			}
		}
	}
	return scheme, nil
}

// validateParts checks that each part is valid, has a unique name, and follows its prerequisite.
func validateParts(lab string, parts []Part) error {
	seen := map[string]bool{}
	for _, part := range parts {
		if err := part.validate(); err != nil {
			return fmt.Errorf("%s, part %q: %w", lab, part.Name, err)
		}
		if seen[part.Name] {
			return fmt.Errorf("%s has two parts %q", lab, part.Name)
		}
		if part.Prerequisite != "" && !seen[part.Prerequisite] {
			return fmt.Errorf("%s, part %q: needs: there is no earlier part %q",
				lab, part.Name, part.Prerequisite)
		}
		seen[part.Name] = true
	}
	return nil
}

// validate returns an error if a field of the part is missing or out of range.
func (p Part) validate() error {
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
	}
	for _, pattern := range p.Tests {
		if _, err := path.Match(pattern, ""); err != nil {
			return fmt.Errorf("tests: %q: %w", pattern, err)
		}
	}
	return nil
}

// CheckLabs returns an error if the scheme has parts for a lab that does not exist.
func (s Scheme) CheckLabs() error {
	for _, lab := range slices.Sorted(maps.Keys(s)) {
		if defaultScheme()[lab] == nil {
			return suggest.Unknown("lab", lab, Labs())
		}
	}
	return nil
}
