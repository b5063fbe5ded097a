package contract

// A Scenario describes one test of a suite. The flag -lab.list prints one per line, in JSON.
type Scenario struct {
	Suite  string `json:"suite"`
	Test   string `json:"test"` // the full name of the Go test that runs the scenario
	Name   string `json:"scenario"`
	Course bool   `json:"course"` // whether the scenario reproduces a test of the MIT course
	Doc    string `json:"doc"`    // a one-line description
	Paper  string `json:"paper"`  // the section of a paper that states the tested property
	Seeds  int    `json:"seeds"`  // the number of seeds that run by default

	// Skip is the reason why the scenario can't run. It is empty if the scenario can run.
	Skip string `json:"skip,omitempty"`
	// Cause classifies the reason in Skip. It is empty if no [Cause] applies.
	Cause Cause `json:"cause,omitempty"`
	// Ability names the optional feature that the implementation lacks, such as "machines". It is
	// set if Cause is [NoAbility] and only one feature is missing.
	Ability string `json:"ability,omitempty"`

	// About holds the scenario's prerequisites: the parts of the lab, such as persistence, that
	// must be implemented before the scenario can run.
	About PartSet `json:"about,omitzero"`
	// Enough names the first stage of the assignment, such as "2B", after which the scenario can
	// pass. It is empty if no such stage is known.
	Enough string `json:"enough,omitempty"`
	// Races is true if the scenario looks for data races. Such runs can't be traced or shrunk.
	Races bool `json:"races,omitempty"`
	// LongStalls is true if the scenario pauses goroutines for a long time between their critical
	// sections. Only a fraction of such runs expose a given bug, so the scenario needs many seeds.
	LongStalls bool `json:"long_stalls,omitempty"`
}

// Unrepeatable is the warning shown when a scenario that looks for data races fails.
var Unrepeatable = Say("goroutines ran in no fixed order, so no seed is sure to repeat this")

// A Cause classifies the reason why a scenario is skipped.
type Cause string

// The values of [Scenario.Cause].
const (
	NoAbility Cause = "ability"   // the implementation lacks an ability that the scenario needs
	NoStalls  Cause = "stalls"    // the code is not instrumented, so goroutines can't be delayed
	Excluded  Cause = "excluded"  // the suite does not support a fault given in -lab.inject
	Unwritten Cause = "unwritten" // a part of the lab that the scenario needs is not written yet

	// NotInCourse means that the scenario tests behavior that the course does not require.
	NotInCourse Cause = "not in course"
)

// Declared is the prefix of additional lines in the output of -lab.list. The rest of such a line
// is a [Scenario] in JSON, with an empty Test. A suite that needs one test function per scenario
// lists its scenarios this way, so that a tool can find those that lack a test function.
const Declared = "declared: "

// Lacks is the prefix of [Scenario.Skip] if the implementation lacks a required ability.
const Lacks = "the implementation is not known to have the ability "
