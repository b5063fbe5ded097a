package fault

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"6.824/labrpc"
)

// The following constants, with [Stall] and [Stalls], are the values of [Fault.Kind]. The package
// documentation describes each kind.

// Network faults.
const (
	KindPartition      = "partition"
	KindCut            = "cut"
	KindIsolate        = "isolate"
	KindClients        = "clients"
	KindHold           = "hold"
	KindLink           = "link"
	KindUnreliable     = "unreliable"
	KindLongReordering = "long-reordering"
	KindQuorum         = "quorum"
)

// Machine faults.
const (
	KindCrash   = "crash"
	KindRestart = "restart"
	KindPause   = "pause"
	KindSkew    = "skew"
)

// Disk faults.
const (
	KindSlowDisk     = "slowdisk"
	KindHangDisk     = "hangdisk"
	KindFailWrites   = "failwrites"
	KindCrashAtWrite = "crashatwrite"
)

// Byzantine faults.
const (
	KindLie  = "lie"
	KindTwin = "twin"
)

// An operator's mistakes, and damage to a disk at rest.
const (
	KindWipe       = "wipe"
	KindBackup     = "backup"
	KindOldDisk    = "olddisk"
	KindRot        = "rot"
	KindWrongDisk  = "wrongdisk"
	KindWrongPeers = "wrongpeers"
	KindMisroute   = "misroute"
)

// A kind defines the fields and the behavior of one kind of fault. To add a kind, declare its name
// above, and add an entry to one of the tables that init merges.
type kind struct {
	// doc is the description that [KindDoc] returns.
	doc string
	// fields lists the fields that the kind uses besides At, For and Kind.
	fields []fieldUse
	// selectsLinks means that the kind also requires either Nodes, for all links of those nodes in
	// both directions, or From and To, for links in one direction.
	selectsLinks bool
	// check, if not nil, validates the values of the fields.
	check func(*Fault) error

	// affectsLink, if not nil, reports whether a fault applies to the link between two nodes. Such
	// a link gets the given conditions, or else those of [Fault.Link].
	affectsLink func(f *Fault, from, to string) bool
	conditions  labrpc.Conditions
	// begin and end, if not nil, are called for each machine in Fault.Nodes, after the fault has
	// been added to or removed from the active faults.
	begin, end func(a *Active, f *Fault, node string)

	instant       bool // the fault has no duration
	networkWide   bool // the fault sets a mode of the whole network, not of single links
	byzantine     bool // the affected machines can't be trusted for the rest of the run
	needsOperator bool // the fault requires an [OperatedStage]
	changesRoutes bool // the fault changes which machine an address reaches
}

// kinds holds all kinds by name. It is filled in init to avoid an initialization cycle.
var kinds = map[string]*kind{}

func init() {
	maps.Copy(kinds, networkKinds)
	maps.Copy(kinds, machineKinds)
	maps.Copy(kinds, diskKinds)
	maps.Copy(kinds, byzantineKinds)
	maps.Copy(kinds, operatorKinds)
	maps.Copy(kinds, stallKinds)
	kinds[KindQuorum] = quorumKind
}

// Kinds returns the names of all kinds of faults, sorted.
func Kinds() []string { return slices.Sorted(maps.Keys(kinds)) }

// KindDoc describes a kind of fault in one line, or returns "" for an unknown kind. The line ends
// with the kind's fields, as in "(nodes mode?)", where a question mark means optional.
func KindDoc(name string) string {
	spec := kinds[name]
	if spec == nil {
		return ""
	}

	var fields []string
	if spec.selectsLinks {
		fields = append(fields, "nodes, or from to")
	}
	for _, use := range spec.fields {
		text := string(use.name)
		if use.isOptional {
			text += "?"
		}
		fields = append(fields, text)
	}
	if len(fields) == 0 {
		return spec.doc
	}
	return fmt.Sprintf("%s (%s)", spec.doc, strings.Join(fields, " "))
}
