package rules

// A blindSpot is something that a rule needs, and that any code fails to show now and then. If no
// seed of a run has shown it, lab says that the rule was not checked.
type blindSpot string

const (
	grantedVotes   blindSpot = "granted votes"
	acceptedLogs   blindSpot = "accepted entries"
	diskWrites     blindSpot = "disk writes"
	storedLogs     blindSpot = "saved logs"
	savedSnapshots blindSpot = "saved snapshots"
)

// A sighting says whether a rule could see what it needs.
type sighting struct {
	blindSpot
	seen bool
}

// looked counts a sighting, once in a run.
func (m *Monitor) looked(at blindSpot, seen bool) {
	if m.sightings[sighting{at, seen}] {
		return
	}
	m.sightings[sighting{at, seen}] = true
	if seen {
		m.w.Count(string(at) + " checked")
	} else {
		m.w.Count(string(at) + ": can't tell")
	}
}

// lookedAtSnapshots is called when a snapshot exists. The rules for stored entries then need to
// know where in the log it ends.
func (m *Monitor) lookedAtSnapshots() {
	if m.options.SnapshotIndex != nil && !m.options.NoSnapshots {
		m.looked(savedSnapshots, m.sawSnapshot && !m.extraEntries)
	}
}
