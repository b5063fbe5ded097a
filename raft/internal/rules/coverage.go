package rules

import (
	"6.824/labrpc/labtest/contract"
)

// countCoverage counts an attempt at a check that is possible in most steps, but not in all, even
// in readable code. For example, a saved log can't be checked until the monitor has once found
// entries on a disk. It increments each counter at most once per run.
func (m *Monitor) countCoverage(counters contract.BestEffort, checked bool) {
	counter := counters.Skipped
	if checked {
		counter = counters.Checked
	}
	if !m.coverage[counter] {
		m.coverage[counter] = true
		m.world.Count(counter)
	}
}

// countSnapshotCoverage counts whether the monitor knows at which log index snapshots end. The
// rules for saved logs need that index as soon as a server saves or receives a snapshot.
func (m *Monitor) countSnapshotCoverage() {
	if m.options.SnapshotIndex != nil && !m.options.NoSnapshots {
		m.countCoverage(contract.SavedSnapshots, m.sawSnapshot && !m.hasNoOps)
	}
}
