package quote

import (
	"iter"
	"slices"
	"strings"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// roles says which parts of the code under test play which role in a service built on Raft. In
// such a service, an RPC handler submits an operation to Raft and waits. A goroutine called the
// applier later executes the operation, and hands the result to the handler.
//
// The roles are inferred from the journal, in which a step is one execution of a source line.
type roles struct {
	// analyzesService is true once findRoles has filled in the other fields. It makes the rest of
	// the package analyze the code under test as a service built on Raft.
	analyzesService bool
	// raftPackages is the set of packages that implement Raft.
	raftPackages map[string]bool
	// appliers is the set of applier goroutines, identified by their numbers (Step.Task).
	appliers map[int32]bool

	// waiterFields is the set of fields in which handlers register to receive their results, such
	// as a map from log indices to channels.
	waiterFields map[stalls.Var]bool
	// dataFields is the set of all other fields that can change after start-up, such as the
	// key/value map.
	dataFields map[stalls.Var]bool

	snapshotSteps []step       // the steps that make or restore a snapshot, in order
	dependsCache  map[int]bool // the results of dependsOnData, by the step's index
}

// inRaft reports whether s ran in a package that implements Raft.
func (j *journal) inRaft(s step) bool { return s.exists() && j.raftPackages[s.Package] }

// findRoles infers the roles from the run. Afterwards, the search for a step's dependencies no
// longer descends into Raft.
func (j *journal) findRoles() {
	j.roles = roles{
		analyzesService: true,
		raftPackages:    map[string]bool{},
		appliers:        map[int32]bool{},
		waiterFields:    map[stalls.Var]bool{},
		dataFields:      map[stalls.Var]bool{},
		dependsCache:    map[int]bool{},
	}
	handled := j.handledCalls()
	j.findRaftPackages(handled)
	clientHandlers := findClientHandlers(handled)
	j.findAppliers(clientHandlers)
	j.findDataFields()
	if len(j.appliers) > 0 { // without an applier, handlers have no results to wait for
		j.findWaiterFields(clientHandlers)
	}
	j.snapshotSteps = slices.SortedFunc(j.serviceSteps(j.isSnapshotStep), earliestFirst)
}

// handledCalls returns the calls whose handlers appear in the journal, except for old messages
// that a test scenario replayed.
func (j *journal) handledCalls() []*call {
	var handled []*call
	for _, c := range j.calls {
		// A scenario replays a message under a sender name that contains a space.
		isReplay := strings.Contains(c.From, " ")
		if c.handler.exists() && !isReplay {
			handled = append(handled, c)
		}
	}
	return handled
}

// findRaftPackages fills in j.raftPackages. A package counts as Raft if it handled calls, and all
// of those calls came from servers of the same replica group.
func (j *journal) findRaftPackages(handled []*call) {
	for _, c := range handled {
		j.raftPackages[c.handler.Package] = true
	}
	for _, c := range handled {
		if !c.isBetweenPeers() {
			delete(j.raftPackages, c.handler.Package)
		}
	}
}

// findClientHandlers returns the set of goroutines that handle clients' calls. If a goroutine
// handled several calls, the last call decides.
func findClientHandlers(handled []*call) map[int32]bool {
	handlers := map[int32]bool{}
	for _, c := range handled {
		if fault.IsClient(c.From) {
			handlers[c.handler.Task] = true
		} else {
			delete(handlers, c.handler.Task)
		}
	}
	return handlers
}

// findAppliers fills in j.appliers with the goroutines that examine committed log entries. It
// excludes clientHandlers, because a handler may examine an entry that the applier passed to it.
func (j *journal) findAppliers(clientHandlers map[int32]bool) {
	for s := range j.serviceSteps(step.appliesEntry) {
		if !clientHandlers[s.Task] {
			j.appliers[s.Task] = true
		}
	}
}

// findDataFields fills in j.dataFields. It adds the fields that the service wrote after start-up.
// It also adds the fields that an applier writes only under a condition, even if the write never
// ran.
func (j *journal) findDataFields() {
	for _, note := range j.notes {
		s := j.lastExecution(note)
		if s.isCondition() && j.appliers[s.Task] && !j.inRaft(s) {
			for _, field := range s.targets() {
				if !field.Escapes { // writes to an escaping field may go unrecorded
					j.dataFields[field] = true
				}
			}
		}
	}
	for s := range j.serviceSteps(step.isWrite) {
		if !s.InBoot {
			for _, field := range s.targets() {
				j.dataFields[field] = true
			}
		}
	}
}

// findWaiterFields fills in j.waiterFields, and removes those fields from j.dataFields. A waiter
// field meets two conditions. First, one of the goroutines in clientHandlers writes the field.
// Second, the field's entries are transient: they are channels, or the service deletes them.
func (j *journal) findWaiterFields(clientHandlers map[int32]bool) {
	writtenByHandler := map[stalls.Var]bool{}
	isTransient := map[stalls.Var]bool{}
	for s := range j.serviceSteps(step.isWrite) {
		if clientHandlers[s.Task] {
			writtenByHandler[s.target()] = true
		}
		if s.accessesChannelElement() || s.deletesMapEntry() {
			isTransient[s.target()] = true
		}
	}
	for field := range writtenByHandler {
		if isTransient[field] {
			j.waiterFields[field] = true
			delete(j.dataFields, field)
		}
	}
}

// isSnapshotStep reports whether s restores a snapshot, passes one to Raft, or encodes one.
func (j *journal) isSnapshotStep(s step) bool {
	entersRestore := s.isEntry() && s.Func == "Restore"
	if entersRestore || s.mentions(restoreNames) || s.calls("Snapshot") {
		return true
	}
	// Ignore the lines inside a helper named encode, because only the helper's caller shows which
	// fields are encoded.
	encodes := s.mentions(encodingNames) && s.Func != "encode"
	// A service also encodes other data. The encoding is for a snapshot only if the same iteration
	// of the applier's loop runs a function named Snapshot.
	return encodes && slices.ContainsFunc(j.applyIteration(s),
		func(other step) bool { return other.Func == "Snapshot" || other.calls("Snapshot") })
}

// lastExecution returns the last execution of the source line described by note. The line must
// have run at least once in a live process.
func (j *journal) lastExecution(note *stalls.Note) step {
	indices := j.executions[note]
	return j.at(indices[len(indices)-1])
}

// serviceSteps yields all executions of the matching lines outside of Raft, grouped by line. For
// speed, it calls match only with each line's last execution.
func (j *journal) serviceSteps(match func(step) bool) iter.Seq[step] {
	return func(yield func(step) bool) {
		for _, note := range j.notes {
			if j.raftPackages[note.Package] || !match(j.lastExecution(note)) {
				continue
			}
			for _, i := range j.executions[note] {
				if !yield(j.at(i)) {
					return
				}
			}
		}
	}
}
