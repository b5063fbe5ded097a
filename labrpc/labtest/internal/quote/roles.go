package quote

import (
	"iter"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// roles says which parts of the code under test play which role in a service built on Raft. In
// such a service, an RPC handler submits an operation to Raft and waits. A goroutine called the
// applier later executes the operation, and hands the result to the handler.
type roles struct {
	isService    bool            // whether findRoles has set the other fields
	raftPackages map[string]bool // the packages that handle only requests from their own group
	appliers     map[int32]bool  // keyed by the number of the goroutine

	waiterFields map[stalls.Var]bool // the fields in which handlers register to get their results
	dataFields   map[stalls.Var]bool // the other fields that can change after the server's start

	snapshotSteps []step       // the steps that make or restore a snapshot, in order
	dependsCache  map[int]bool // the results of dependsOnData, by the step's index
}

// These patterns recognize lines by the names of the course's API.
var (
	applyNames       = regexp.MustCompile(`\.Command(Valid|Index)`)
	restoreNames     = regexp.MustCompile(`\.Snapshot\b|ReadSnapshot`)
	encodingNames    = regexp.MustCompile(`(?i)\b(encode|marshal)\b`)
	bookkeepingNames = regexp.MustCompile(
		`\.(Command|Snapshot)(Index|Valid)|(?i)maxraftstate|StateSize|PersistBytes`)
)

// mentions reports whether s reads a variable or calls a function whose name matches.
func (s step) mentions(names *regexp.Regexp) bool {
	return s.exists() && (names.MatchString(s.Reads) || names.MatchString(s.Calls))
}

// appliesEntry reports whether s examines a committed log entry.
func (s step) appliesEntry() bool {
	entersDoOp := s.isEntry() && s.Func == "DoOp"
	return entersDoOp || s.mentions(applyNames)
}

func (j *journal) inRaft(s step) bool { return s.exists() && j.raftPackages[s.Package] }

// findRoles infers the roles from the run. Afterwards, the search for a step's dependencies no
// longer descends into Raft.
func (j *journal) findRoles() {
	j.roles = roles{
		isService:    true,
		raftPackages: map[string]bool{},
		appliers:     map[int32]bool{},
		waiterFields: map[stalls.Var]bool{},
		dataFields:   map[stalls.Var]bool{},
		dependsCache: map[int]bool{},
	}
	servesOthers := map[string]bool{}
	clientHandlers := map[int32]bool{}
	for _, c := range j.calls {
		isReplay := strings.Contains(c.From, " ") // scenarios resend old messages under such names
		if !c.handler.exists() || isReplay {
			continue
		}
		pkg := c.handler.Package
		if !c.isBetweenPeers() {
			servesOthers[pkg] = true
		}
		j.raftPackages[pkg] = !servesOthers[pkg]
		clientHandlers[c.handler.Task] = fault.IsClient(c.From)
	}
	for s := range j.serviceSteps(step.appliesEntry) {
		j.appliers[s.Task] = !clientHandlers[s.Task]
	}
	j.findDataFields()
	if len(j.appliers) > 0 {
		j.findWaiterFields(clientHandlers)
	}
	j.snapshotSteps = slices.SortedFunc(j.serviceSteps(j.isSnapshotStep), latestFirst)
	slices.Reverse(j.snapshotSteps)
}

// findDataFields marks the fields that the service wrote after start-up, and the fields that an
// applier would have written had a condition turned out differently.
func (j *journal) findDataFields() {
	for _, note := range j.notes {
		s := j.lastExecution(note)
		if s.isCondition() && j.appliers[s.Task] && !j.inRaft(s) {
			for _, field := range s.targets() {
				j.dataFields[field] = !field.Escapes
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

// findWaiterFields moves a field from dataFields to waiterFields if clients' handlers write it, and
// it holds channels or its entries get deleted.
func (j *journal) findWaiterFields(clientHandlers map[int32]bool) {
	writtenByHandler := map[stalls.Var]bool{}
	isTransient := map[stalls.Var]bool{}
	for s := range j.serviceSteps(step.isWrite) {
		if clientHandlers[s.Task] {
			writtenByHandler[s.target()] = true
		}
		storesChannel := s.selectsElement() && strings.Contains(s.Indices.What, "chan ")
		if storesChannel || strings.Contains(s.Code, "delete(") {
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
	// The caller of a helper named encode shows which fields are encoded. The helper does not.
	encodes := s.mentions(encodingNames) && s.Func != "encode"
	return encodes && slices.ContainsFunc(j.applyIteration(s),
		func(other step) bool { return other.Func == "Snapshot" || other.calls("Snapshot") })
}

// lastExecution returns the last execution of a note, which must be in j.notes.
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

// isPlumbing reports whether s only manages the waiting handlers or the position in the log.
func (j *journal) isPlumbing(s step) bool {
	if s.isWrite() && j.waiterFields[s.target()] {
		return true
	}
	if s.stringKeys() != nil { // the line uses a key of the store
		return false
	}
	tracksLog := j.appliers[s.Task] && s.mentions(bookkeepingNames)
	return tracksLog || s.readsAny(j.waiterFields)
}

// dependsOnData reports whether s writes state, or its value derives from a data field on the same
// goroutine. A switch on the kind of a request, for example, does neither.
func (j *journal) dependsOnData(s step) bool {
	depends, cached := j.dependsCache[s.index]
	if cached || j.inRaft(s) || j.isPlumbing(s) {
		return depends
	}
	j.dependsCache[s.index] = false // break the cycle between "return f()" and f
	passesData := func(source step) bool {
		computesIndex := s.isEntry() && source.selectsElement() // as in shards[shardOf(key)]
		return source.Task == s.Task && !computesIndex && j.dependsOnData(source)
	}
	depends = s.isWrite() || s.readsAny(j.dataFields) ||
		slices.ContainsFunc(j.localSources(s), passesData)
	j.dependsCache[s.index] = depends
	return depends
}
