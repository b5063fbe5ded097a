package sweep

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// fileVersion is the version of the format of result files.
const fileVersion = 1

// Header is the first line of a result file. It describes the whole run, and the share of that run
// which the file covers.
type Header struct {
	Version int `json:"sweep"`
	Share
	Race      bool           `json:"race,omitempty"` // whether the race detector was used
	Suites    []Suite        `json:"suites"`
	Scenarios []Scenario     `json:"scenarios"`
	Skipped   []testbin.Skip `json:"skipped,omitempty"`
	// Gaps describes the requirements of the course that the run does not test.
	Gaps []string `json:"gaps,omitempty"`
	// BrokenLabs lists the labs that the student has started, but that do not build.
	BrokenLabs []string `json:"broken,omitempty"`
	// StartTime is the time at which the file was created.
	StartTime time.Time `json:"began,omitzero"`
}

// A Suite is a package whose scenarios are part of the run.
type Suite struct {
	Package  string `json:"package"`          // import path
	CodeHash string `json:"code"`             // hash of the source code
	Dir      string `json:"dir,omitempty"`    // directory of the code under test
	Stalls   bool   `json:"stalls,omitempty"` // whether goroutines may be delayed (flag -stalls)
}

// A Scenario describes one scenario of the run. Its range of seeds is that of the whole run, not
// of one share.
type Scenario struct {
	testbin.Scenario
	Without []contract.Part `json:"without,omitempty"` // features disabled by the flag -without
	Added   string          `json:"inject,omitempty"`  // extra faults from the flag -inject
	Package string          `json:"package"`           // import path of the suite
	First   int64           `json:"first"`             // start of the range of seeds
	Total   int             `json:"total"`             // number of seeds
}

// MarshalJSON writes the field "skip" even if it is empty, as the first release of the format did.
func (s Scenario) MarshalJSON() ([]byte, error) {
	type fields Scenario // This type has no MarshalJSON method, which avoids endless recursion.
	return json.Marshal(struct {
		fields
		Skip string `json:"skip"`
	}{fields: fields(s), Skip: s.Skip})
}

// Jobs returns one job per scenario, restricted to the seeds that belong to this share. The map
// binaries holds the test binary of each suite, by import path.
func (h Header) Jobs(binaries map[string]testbin.Binary) []runner.Job {
	var jobs []runner.Job
	for i, scenario := range h.Scenarios {
		job := h.job(i)
		job.Binary = binaries[scenario.Package]
		jobs = append(jobs, job)
	}
	return jobs
}

// job returns this share's job for h.Scenarios[index]. Its binary cannot be run, and has only the
// fields that a report needs.
func (h Header) job(index int) runner.Job {
	scenario := h.Scenarios[index]
	first, count := h.Share.Portion(scenario.First, scenario.Total, index)
	return runner.Job{
		Binary: testbin.Binary{
			Package:          scenario.Package,
			Race:             h.Race,
			DisabledFeatures: scenario.Without,
			ExtraFaults:      scenario.Added,
		},
		Scenario:  scenario.Scenario,
		FirstSeed: first,
		Seeds:     count,
	}
}

// checkSameRun returns an error that describes the difference if a and b are from different runs.
func checkSameRun(a, b Header) error {
	switch {
	case a.Count != b.Count:
		return fmt.Errorf("one has %d shares, the other %d", a.Count, b.Count)
	case a.Race != b.Race:
		return errors.New("one ran with -race, the other without")
	case len(a.Suites) != len(b.Suites):
		return errors.New("different suites")
	}
	for i, suite := range a.Suites {
		switch other := b.Suites[i]; {
		case suite.Package != other.Package:
			return fmt.Errorf("one ran %s, the other %s", suite.Package, other.Package)
		case suite.CodeHash != other.CodeHash:
			return fmt.Errorf("the code of %s differs: %s and %s",
				suite.Package, suite.CodeHash, other.CodeHash)
		case suite.Stalls != other.Stalls:
			return errors.New("one ran with -stalls, the other without")
		}
	}
	// Earlier releases did not store LongStalls.
	newField := cmpopts.IgnoreFields(contract.Scenario{}, "LongStalls")
	if diff := cmp.Diff(a.Scenarios, b.Scenarios, newField); diff != "" {
		return fmt.Errorf("different scenarios or seeds:\n%s", diff)
	}
	return nil
}
