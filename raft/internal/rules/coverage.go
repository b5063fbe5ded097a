package rules

// A subject is something that the rules can check in most steps, but not in all, even in readable
// code. For example, a saved log can't be checked until the monitor has once found entries on a
// disk. Counters record both outcomes. If no seed could check a subject, the lab command says so.
type subject string

const (
	grantedVotes    subject = "granted votes"
	acceptedEntries subject = "accepted entries"
	diskWrites      subject = "disk writes"
	savedLogs       subject = "saved logs"
	savedSnapshots  subject = "saved snapshots"
)

// An outcome says whether an attempt to check a subject had the information that it needed.
type outcome struct {
	subject subject
	checked bool
}

// countCoverage counts an attempt to check a subject, in a counter such as "saved logs checked" or
// "saved logs: can't tell". It increments each counter at most once per run.
func (m *Monitor) countCoverage(s subject, checked bool) {
	o := outcome{subject: s, checked: checked}
	if m.coverage[o] {
		return
	}
	m.coverage[o] = true

	if checked {
		m.world.Count(string(s) + " checked")
	} else {
		m.world.Count(string(s) + ": can't tell")
	}
}

// countSnapshotCoverage counts whether the monitor knows at which log index snapshots end. The
// rules for saved logs need that index as soon as a server saves or receives a snapshot.
func (m *Monitor) countSnapshotCoverage() {
	if m.options.SnapshotIndex != nil && !m.options.NoSnapshots {
		m.countCoverage(savedSnapshots, m.sawSnapshot && !m.hasNoOps)
	}
}
