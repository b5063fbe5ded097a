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

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/run/runner"
)

// A record is what is known of one scenario on one body of code.
type record struct {
	Failed int64 `json:"failed,omitempty"` // a seed that failed when it last ran; 0 if none did
	Next   int64 `json:"next,omitempty"`   // the first seed that For has not tried
}

// cacheFile returns a file for the suite and the code of a job, and a further key. It stays the
// same when the code is edited.
func cacheFile(job runner.Job, key any) (string, error) {
	cache, err := gotool.CacheDir()
	b := job.Binary
	if len(b.Written) > 0 { // then a seed has another history
		key = []any{key, b.Written}
	}
	if b.Added != "" {
		key = []any{key, b.Added}
	}
	if b.Year != 0 { // which has its own rules
		key = []any{key, b.Year}
	}
	sum := sha256.Sum256(fmt.Appendln(nil, cmp.Or(b.Code, b.Dir), b.Own, b.Stalls,
		job.Scenario.Suite, key))
	return filepath.Join(cache, "seeds", fmt.Sprintf("%x.json", sum[:12])), err
}

// read reports whether it could decode a file into v.
func read(file string, v any) bool {
	text, err := os.ReadFile(file)
	return err == nil && json.Unmarshal(text, v) == nil
}

func write(file string, v any) error {
	text, err := json.Marshal(v)
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o700)); err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o600)
}

// load returns a job's record. One that is missing or damaged is empty.
func load(job runner.Job) (r record) {
	if file, err := cacheFile(job, job.Scenario.Test); err != nil || !read(file, &r) {
		return record{}
	}
	return r
}

func save(job runner.Job, r record) error {
	if r == load(job) {
		return nil
	}
	file, err := cacheFile(job, job.Scenario.Test)
	if err != nil {
		return err
	}
	return write(file, r)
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
		if err := save(t.Job, r); err != nil {
			return err
		}
	}
	return nil
}
