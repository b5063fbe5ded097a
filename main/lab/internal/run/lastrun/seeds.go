package lastrun

import "6.824/main/lab/internal/run/runner"

// A seedRecord tells the next [Search] where to begin, for one scenario and one code directory.
type seedRecord struct {
	FailedSeed int64 `json:"failed,omitempty"` // a seed that failed when it last ran, or 0
	NextSeed   int64 `json:"next,omitempty"`   // the first seed that no search has tried
}

// RecordSeeds saves the seed of each tally's first failure, for the next [Search] to retry. If a
// tally has no failure and includes the saved seed, that seed is cleared.
func RecordSeeds(tallies []*runner.Tally) error {
	for _, tally := range tallies {
		record := loadSeedRecord(tally.Job)
		if tally.FirstFailure != nil {
			record.FailedSeed = tally.FirstFailure.Seed
		} else if coversSeed(tally, record.FailedSeed) {
			record.FailedSeed = 0
		}
		if err := saveSeedRecord(tally.Job, record); err != nil {
			return err
		}
	}
	return nil
}

// FailedSeed returns the seed of job's scenario that failed when it last ran, or 0.
func FailedSeed(job runner.Job) int64 { return loadSeedRecord(job).FailedSeed }

// coversSeed reports whether tally ran a complete range of seeds that includes seed. It is false
// if all those seeds were vacuous, that is, passed without reaching the situation to be tested.
func coversSeed(tally *runner.Tally, seed int64) bool {
	job := tally.Job
	ranWholeRange := !tally.IsTimedSearch && tally.Done >= job.Seeds
	isInRange := seed >= job.FirstSeed && seed-job.FirstSeed < int64(job.Seeds)
	return ranWholeRange && isInRange && tally.VacuousSeeds < tally.Done
}

// loadSeedRecord returns the record for job. A missing or damaged record counts as empty.
func loadSeedRecord(job runner.Job) seedRecord {
	path, err := cachePath(job, job.Scenario.Test)
	if err != nil {
		return seedRecord{}
	}
	var record seedRecord
	if err := readJSON(path, &record); err != nil {
		return seedRecord{}
	}
	return record
}

// saveSeedRecord stores the record for job, unless it is unchanged.
func saveSeedRecord(job runner.Job, record seedRecord) error {
	if record == loadSeedRecord(job) {
		return nil
	}
	path, err := cachePath(job, job.Scenario.Test)
	if err != nil {
		return err
	}
	return writeJSON(path, record)
}
