package runner

import (
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// excusedSeeds is the key in [Sums.Counters] of the vacuous seeds for which [isExcused] holds.
const excusedSeeds = "not tried, with added faults or missing parts"

// isExcused reports whether a vacuous seed may be due to added faults, or to a part of the lab
// that is unwritten or turned off, rather than to the code that is there.
func isExcused(job Job, result testbin.Result) bool {
	if result.Counters[contract.SubjectUnread] > 0 {
		return false
	}
	if job.Binary.ExtraFaults != "" {
		return true
	}
	// A scenario may miss a quota for lack of such data. Suites count only written parts so.
	for name := range result.Counters {
		if strings.HasPrefix(name, contract.Unread) {
			return false
		}
	}
	return job.Binary.LacksFeatures()
}

// CouldNotCheck reports whether the scenario has run to its end, but could not check its subject
// in this code with any seed.
func (t *Tally) CouldNotCheck() bool {
	allVacuous := t.Done > 0 && t.VacuousSeeds == t.Done
	return t.OK() && allVacuous && t.Counters[excusedSeeds] < int64(t.Done)
}
