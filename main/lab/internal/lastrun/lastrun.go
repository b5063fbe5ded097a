// Package lastrun remembers, in the user's cache, which seeds of a scenario have failed and which
// have been tried, so that lab run -for can begin with the former and go on behind the latter. It
// also remembers which rules have broken, so that a run can say what has changed.
package lastrun

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/runner"
)

// A record is what is known of one scenario on one body of code.
type record struct {
	Failed int64 `json:"failed,omitempty"` // a seed that failed when it last ran; 0 if none did
	Next   int64 `json:"next,omitempty"`   // the first seed that For has not tried

	// Broken has a seed for each rule that broke when that seed last ran.
	Broken map[string]int64 `json:"broken,omitempty"`
	// From and To are the seeds of the last run that finished all of its seeds, without To.
	From int64 `json:"from,omitempty"`
	To   int64 `json:"to,omitempty"`
}

// fileOf returns the file of a job's record. It stays the same when the code is edited.
func fileOf(job runner.Job) (string, error) {
	cache, err := gotool.CacheDir()
	b := job.Binary
	sum := sha256.Sum256(fmt.Appendln(nil, cmp.Or(b.Code, b.Dir), b.Own, b.Stalls,
		job.Scenario.Suite, job.Scenario.Test))
	return filepath.Join(cache, "seeds", fmt.Sprintf("%x.json", sum[:12])), err
}

// load returns a job's record. One that is missing or damaged is empty.
func load(job runner.Job) (r record) {
	file, err := fileOf(job)
	if err != nil {
		return record{}
	}
	text, err := os.ReadFile(file)
	if err != nil || json.Unmarshal(text, &r) != nil {
		return record{}
	}
	return r
}

func save(job runner.Job, r record) error {
	if reflect.DeepEqual(r, load(job)) {
		return nil
	}
	file, err := fileOf(job)
	if err != nil {
		return err
	}
	text, err := json.Marshal(r)
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o700)); err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o600)
}

// Note remembers the seeds that have failed, and forgets those that pass now.
func Note(tallies []*runner.Tally) error {
	for _, t := range tallies {
		r := load(t.Job)
		if t.First != nil {
			r.Failed = t.First.Seed
		} else if ran(t, r.Failed) {
			r.Failed = 0
		}
		broken := map[string]int64{}
		for check, seed := range r.Broken {
			if !ran(t, seed) {
				broken[check] = seed
			}
		}
		for _, f := range slices.Backward(t.Failures()) {
			broken[f.Rule()] = f.Seed
		}
		if r.Broken = broken; ran(t, t.Job.First) {
			r.From, r.To = t.Job.First, t.Job.First+int64(t.Job.Seeds)
		}
		if err := save(t.Job, r); err != nil {
			return err
		}
	}
	return nil
}
