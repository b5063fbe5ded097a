package testbin

import (
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A Skip records that a scenario or a whole lab was not run, and why.
type Skip struct {
	Scenario string // name of the scenario, or "" for a whole lab
	Reason   string // explanation; for a whole lab, it includes the lab's name

	// IsOptional is the result of [IsOptional]. Result files do not record it.
	IsOptional bool `json:"-"`
}

// String formats the skip as "scenario: reason", or as just the reason for a whole lab.
func (s Skip) String() string {
	if s.Scenario == "" {
		return s.Reason
	}
	return s.Scenario + ": " + s.Reason
}

// MarshalText implements [encoding.TextMarshaler]. Result files store a skip as its string.
func (s Skip) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]. The text before the first colon is taken
// as a scenario only if it is a single word.
func (s *Skip) UnmarshalText(text []byte) error {
	scenario, reason, ok := strings.Cut(string(text), ": ")
	if ok && !strings.Contains(scenario, " ") {
		*s = Skip{Scenario: scenario, Reason: reason}
	} else {
		*s = Skip{Reason: string(text)}
	}
	return nil
}

// IsOptional reports whether a scenario is skipped because it tests a feature that no assignment
// asks for, and that the code does not have.
func IsOptional(scenario Scenario) bool {
	return scenario.Cause == contract.NoAbility && !scenario.Course && !IsCoverageGap(scenario)
}
