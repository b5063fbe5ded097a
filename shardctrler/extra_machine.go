package shardctrler

import (
	"maps"
	"reflect"
	"slices"

	"6.824/labgob"
	"6.824/raft/rsm/service"
)

// The kinds of requests beyond the course's. Each names the fields of op that it uses.
const (
	// About the servers of a group: see extra_registry.go.
	replace  kind = query + 1 + iota // Groups
	relocate                         // GID, Groups
	locate                           // GID; read-only
	// About the data of a group: see extra_standing.go.
	claim       // GID, Cluster: a report without progress
	report      // GID, and a Standing in Cluster, Steps, Num and Excused
	acceptLoss  // GID, Cluster
	standings   // read-only
	dispensable // GID; read-only
)

// extended wraps a machine with the requests beyond the course's, and with snapshots.
type extended struct {
	machine
	servers   map[int][]string // by gid: the latest servers of each group that has ever joined
	standings map[int]Standing // by gid
}

func newExtended() *extended {
	return &extended{*newMachine(), map[int][]string{}, map[int]Standing{}}
}

// withExtras returns the state machine of a new server.
func withExtras() service.Machine[op, result] {
	type machine struct{ *extended } // each snapshot has a hash of the name of this type
	return &machine{newExtended()}
}

// Apply implements rsm.Machine.
func (m *extended) Apply(o op) (r result) {
	switch o.Kind {
	case relocate:
		return m.relocate(o.GID, o.Groups[o.GID])
	case claim, report:
		if refusal, ok := m.checkPin(o); !ok {
			return refusal
		}
		return m.report(o.GID, Standing{o.Cluster, o.Steps, o.Num, o.Excused})
	case acceptLoss:
		return m.acceptLoss(o.GID, o.Cluster)
	case replace:
		r = m.replace(o.Groups)
	default:
		r = m.machine.Apply(o)
	}
	if r.Err == "" { // there is a new configuration
		maps.Copy(m.servers, m.latest().Groups)
	}
	return r
}

// Read implements service.Machine.
func (m *extended) Read(o op) result {
	if refusal, ok := m.checkPin(o); !ok {
		return refusal
	}
	switch o.Kind {
	case locate:
		return m.locate(o.GID)
	case standings:
		return result{Standings: new(maps.Clone(m.standings))}
	case dispensable:
		return m.dispensable(o.GID)
	}
	return m.machine.Read(o)
}

// stored is the snapshot format of an extended machine.
type stored struct {
	Configs   []Config
	Servers   map[int][]string
	Standings map[int]Standing
}

var storedCodec, _ = labgob.CodecFor(reflect.TypeFor[stored]())

// Capture implements rsm.Machine.
func (m *extended) Capture() func() ([]byte, error) {
	s := stored{slices.Clip(m.configs), maps.Clone(m.servers), maps.Clone(m.standings)}
	return func() ([]byte, error) { return storedCodec.Append(nil, s) }
}

// Restore implements rsm.Machine.
func (m *extended) Restore(b []byte) error {
	var s stored
	if err := storedCodec.Decode(b, &s); err != nil {
		return err
	}
	m.load(s)
	return nil
}

// load replaces the state with that of a decoded snapshot.
func (m *extended) load(s stored) {
	m.configs, m.servers = s.Configs, map[int][]string{}
	for i := range m.configs {
		if m.configs[i].Groups == nil { // gob decodes an empty map as nil
			m.configs[i].Groups = map[int][]string{}
		}
		maps.Copy(m.servers, m.configs[i].Groups)
	}
	maps.Copy(m.servers, s.Servers)
	m.standings = map[int]Standing{}
	maps.Copy(m.standings, s.Standings)
}
