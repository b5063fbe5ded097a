package sweep

import (
	"fmt"
	"slices"

	"6.824/main/lab/internal/run/runner"
)

// MergeResult is the combined result of a run that was split into shares, each with its own result
// file; see [Share].
type MergeResult struct {
	Tallies []*runner.Tally // one tally per scenario
	Header  Header          // header of the first file; the others describe the same run
	Missing []int           // numbers of the shares that have no file
	Partial []*Results      // unfinished files, whose results so far are included in Tallies
}

// Merge combines one or more result files of a run. Shares may be missing or unfinished. It is an
// error if the files are from different runs, or if two of them cover the same share.
func Merge(files []*Results) (*MergeResult, error) {
	byShare, err := indexByShare(files)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if err := file.checkNoSeedsMissing(); err != nil {
			return nil, err
		}
	}

	merged := &MergeResult{Header: files[0].Header}
	for share := 1; share <= merged.Header.Share.Count; share++ {
		file := byShare[share]
		if file == nil {
			merged.Missing = append(merged.Missing, share)
		} else if !file.Complete {
			merged.Partial = append(merged.Partial, file)
		}
	}
	for i := range merged.Header.Scenarios {
		merged.Tallies = append(merged.Tallies, mergeScenario(files, i))
	}
	return merged, nil
}

// indexByShare checks that files are distinct shares of one run, and returns them by share number.
func indexByShare(files []*Results) (map[int]*Results, error) {
	first := files[0]
	byShare := map[int]*Results{}
	for _, file := range files {
		if err := checkSameRun(first.Header, file.Header); err != nil {
			return nil, fmt.Errorf("%s and %s are from different runs: %w",
				first.Path, file.Path, err)
		}
		share := file.Header.Share
		if other := byShare[share.Index]; other != nil {
			return nil, fmt.Errorf("two files have share %s: %s and %s",
				share, other.Path, file.Path)
		}
		byShare[share.Index] = file
	}
	return byShare, nil
}

// mergeScenario returns the tally over all files for the scenario with the given index.
func mergeScenario(files []*Results, index int) *runner.Tally {
	wholeRun := files[0].Header
	wholeRun.Share = Share{Index: 1, Count: 1}
	job := wholeRun.job(index)
	for _, file := range files {
		job.PriorResults = append(job.PriorResults, file.Batches[index]...)
	}

	tally := runner.NewTally(job)
	tally.Stopped = slices.ContainsFunc(files, func(file *Results) bool {
		return slices.Contains(file.Stopped, index)
	})
	return tally
}

// checkNoSeedsMissing returns an error if a complete file lacks seeds of a scenario that did not
// stop early.
func (r *Results) checkNoSeedsMissing() error {
	if !r.Complete {
		return nil
	}
	for i, scenario := range r.Header.Scenarios {
		done := 0
		for _, batch := range r.Batches[i] {
			done += batch.Done
		}
		expected := r.Header.job(i).Seeds
		if done < expected && !slices.Contains(r.Stopped, i) {
			return fmt.Errorf("%s: marked as complete, but has only %d of %d seeds of %s/%s",
				r.Path, done, expected, scenario.Suite, scenario.Name)
		}
	}
	return nil
}
