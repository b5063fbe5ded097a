package contract

// A Part is a piece of a lab that a student may not have written yet. The flag -lab.unwritten
// names the parts that scenarios must not use.
type Part string

// The parts of Raft, in the order in which students write them. The services on top of Raft have
// only Persistence and Snapshots.
const (
	Log         Part = "log"
	Persistence Part = "persistence"
	Snapshots   Part = "snapshots"
)

// Parts returns all parts.
func Parts() []Part { return []Part{Log, Persistence, Snapshots} }

// Seen returns the name of the counter that is incremented when a run finds evidence that the code
// under test implements p.
func (p Part) Seen() string { return "seen: " + string(p) }

// Missed returns the name of the counter that is incremented when a run skips a step because p is
// not written yet.
func (p Part) Missed() string { return "without: " + string(p) }

// A PartSet is a set of parts. It is a struct, not a slice, so that a [Scenario] is comparable.
type PartSet struct {
	Log         bool `json:"log,omitempty"`
	Persistence bool `json:"persistence,omitempty"`
	Snapshots   bool `json:"snapshots,omitempty"`
}

// Has reports whether p is in the set.
func (s PartSet) Has(p Part) bool {
	switch p {
	case Log:
		return s.Log
	case Persistence:
		return s.Persistence
	case Snapshots:
		return s.Snapshots
	}
	return false
}
