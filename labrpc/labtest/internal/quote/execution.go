package quote

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds the line that decided the reply of a service built on Raft. Two goroutines serve
// each operation: the RPC handler submits the operation to Raft, and the applier executes it once
// it is committed. The deciding line may be a step (an executed line) of either goroutine.

// An executionScan classifies the steps of one client operation, to choose which of them to quote.
// The steps must be added latest first.
type executionScan struct {
	*journal
	call   *call
	key    string // the request's key, or ""
	isRead bool   // whether the request has no value, and the handler itself accessed the key
	result finding

	// The candidates for the headline (the quote's first line), in order of preference.
	keyAccess    step // an access to the request's key
	stateRead    step // a read of state for the reply
	stateWrite   step // a write to state, for a request without a key
	constant     step // the source of a constant in the reply, such as an error
	lastDecision step // the applier's last condition
}

// explainExecution returns a finding for the step that decided the reply to c, with the
// operation's other relevant steps attached. The finding is empty if c is nil or its handler is
// unknown.
func (j *journal) explainExecution(c *call) finding {
	if c == nil || !c.handler.exists() {
		return finding{}
	}
	scan := executionScan{journal: j, call: c, key: j.keyOf(c)}
	scan.isRead = j.requestValue(c) == "" &&
		first(j.handlerSteps(c), func(s step) bool { return s.usesKey(scan.key) }).exists()

	handOff := j.handOff(c) // the step at which the applier passed the result to the handler
	steps := slices.AppendSeq(j.applyIteration(handOff), j.handlerSteps(c))
	origins := j.replyOrigins(c, steps)
	seen := map[*stalls.Note]bool{}
	for _, s := range steps {
		if !seen[s.Note] && !j.isBookkeeping(s) && !s.is(stalls.Enter) {
			scan.add(s, origins[s.index])
		}
		seen[s.Note] = true
	}

	f := scan.result
	var lastRelated step
	if len(f.related) > 0 {
		lastRelated = f.related[0].step
	}
	replyWrite := first(j.handlerSteps(c), step.isReplyWrite)
	f.step = cmp.Or(scan.keyAccess, scan.stateRead, scan.stateWrite, scan.constant,
		scan.lastDecision, lastRelated, replyWrite, c.handler)
	f.heading = handledHeading(c)
	if !j.handlerWaited(c) { // the handler replied without waiting for Raft
		f.pin(replyWrite, guardDistance)
	} else if !handOff.exists() { // something else ended the wait, such as a timer
		f.pin(first(j.handlerSteps(c), step.isResume), rootDistance)
	}
	return f
}

// add records s as a candidate for the headline, or as a related step of the result. isOrigin says
// whether the step produced a value of the reply.
func (e *executionScan) add(s step, isOrigin bool) {
	if s.usesKey(e.key) {
		if s.isWrite() && e.isRead {
			return // the write belongs to another entry of the same batch
		}
		// Prefer the first write that is added. Without a write, prefer the latest access.
		isBetter := s.isWrite() || s.index > e.keyAccess.index
		if isBetter && !e.keyAccess.isWrite() {
			e.keyAccess = s
			return
		}
	}
	switch {
	case s.isWrite():
		e.result.addRelated(s, executionDistance)
		if e.key == "" {
			setIfEmpty(&e.stateWrite, s)
		}
	case isOrigin:
		e.addOrigin(s)
	case s.isCondition():
		e.addCondition(s)
	}
}

// addOrigin records a step that produced a value of the reply, either by reading state or from a
// constant.
func (e *executionScan) addOrigin(s step) {
	if len(s.reads()) > 0 {
		setIfEmpty(&e.stateRead, s)
		e.result.addRelated(s, guardDistance)
		return
	}
	// A constant may be just a default value. It is a candidate only if a condition selected it,
	// or if the request has a key and the applier made no decision afterwards.
	previous := e.prev(s)
	wasChosen := previous.guards(s) && previous.True
	followsAllDecisions := e.key != "" && !e.lastDecision.exists()
	if wasChosen || followsAllDecisions {
		setIfEmpty(&e.constant, s)
	}
}

// addCondition records a step that is a condition. It keeps every condition of the handler, but
// keeps a condition of the applier only if it depends on the service's data.
func (e *executionScan) addCondition(s step) {
	if s.Task == e.call.handler.Task {
		e.result.addRelated(s, executionDistance)
		return
	}
	if !e.dependsOnData(s) {
		return
	}
	setIfEmpty(&e.lastDecision, s)
	distance := executionDistance
	if s.readsAny(e.dataFields) && s.stringKeys() == nil {
		distance = localDistance // such as the test for a duplicate, or for the state of a shard
	}
	e.result.addRelated(s, distance)
}

// setIfEmpty stores s in *slot, unless the slot already has a step.
func setIfEmpty(slot *step, s step) {
	if !slot.exists() {
		*slot = s
	}
}

// replyOrigins returns the set of journal indices of the steps that produced the values in the
// reply to c. steps holds the steps of c's operation. The search starts at those that write the
// reply, and follows the data flow backwards.
func (j *journal) replyOrigins(c *call, steps []step) map[int]bool {
	const maxVisited = 256
	origins := map[int]bool{}
	visited := map[int]bool{}
	queue := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !s.isReplyWrite() })
	for len(queue) > 0 && len(visited) < maxVisited {
		s := queue[0]
		queue = queue[1:]
		if visited[s.index] || j.inRaft(s) || s.index < c.deliveredIndex {
			continue
		}
		visited[s.index] = true

		sources := j.localSources(s)
		for _, other := range steps { // the applier may have left the result in a variable
			isShared := other.isWrite() || other.writesCaptured()
			isEarlierWrite := isShared && other.Task != s.Task && other.index < s.index
			if isEarlierWrite && slices.Contains(s.reads(), other.target()) {
				sources = append(sources, other)
			}
		}
		if j.producesValue(s, sources) {
			origins[s.index] = true
		}
		queue = append(queue, sources...)
	}
	return origins
}

// producesValue reports whether s yields a constant or reads the service's data, as opposed to
// passing on a value from one of its sources.
func (j *journal) producesValue(s step, sources []step) bool {
	hasInputs := len(s.reads()) > 0 || len(sources) > 0 || s.Calls != "" || s.isEntry()
	if !hasInputs {
		return true
	}
	passesResultOn := s.Helper && slices.ContainsFunc(sources, step.isReturn)
	return s.readsAny(j.dataFields) && !passesResultOn
}
