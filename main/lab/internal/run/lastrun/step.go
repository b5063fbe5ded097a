package lastrun

import "6.824/main/lab/internal/run/runner"

// stepKey sets the cache file of an assignment apart from those of its scenarios.
const stepKey = "the current step"

// Step returns the number that [RecordStep] has saved for the suite and the code of job, or 0.
func Step(job runner.Job) (step int) {
	if path, err := cachePath(job, stepKey); err == nil {
		_ = readJSON(path, &step) // A missing or damaged record counts as empty.
	}
	return step
}

// RecordStep saves how far a learner has come in the assignment of job.
func RecordStep(job runner.Job, step int) error {
	path, err := cachePath(job, stepKey)
	if err != nil {
		return err
	}
	return writeJSON(path, step)
}
