package lastrun

import "6.824/main/lab/internal/run/runner"

// stepsKey sets the cache file of an assignment apart from those of its scenarios.
const stepsKey = "the steps"

// Steps says how far a learner has come in an assignment, whose steps count from 0.
type Steps struct {
	Position int   `json:"position"` // the step to work on, or the number of steps
	Green    []int `json:"green"`    // the steps that passed when they last ran
}

// LoadSteps returns what [RecordSteps] has saved for the suite and the code of job.
func LoadSteps(job runner.Job) (steps Steps) {
	if path, err := cachePath(job, stepsKey); err == nil {
		_ = readJSON(path, &steps) // A missing or damaged record counts as empty.
	}
	return steps
}

// RecordSteps saves how far a learner has come in the assignment of job.
func RecordSteps(job runner.Job, steps Steps) error {
	path, err := cachePath(job, stepsKey)
	if err != nil {
		return err
	}
	return writeJSON(path, steps)
}
