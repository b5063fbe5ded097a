package quote

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds the line that decided a service's reply, among the steps of the RPC handler and
// of the applier's execution of the operation. See [roles] for these terms.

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

// explainExecution returns a finding for what decided a service's reply. c may be nil.
func (j *journal) explainExecution(c *call) finding {
	if c == nil || !c.handler.exists() {
		return finding{}
	}
	scan := executionScan{journal: j, call: c, key: j.keyOf(c)}
	scan.isRead = j.requestValue(c) == "" &&
		first(j.handlerSteps(c), func(s step) bool { return s.usesKey(scan.key) }).exists()

	handOff := j.handOff(c)
	steps := slices.AppendSeq(j.applyIteration(handOff), j.handlerSteps(c))
	origins := j.replyOrigins(c, steps)
	seen := map[*stalls.Note]bool{}
	for _, s := range steps {
		if !seen[s.Note] && !j.isPlumbing(s) && !s.is(stalls.Enter) {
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
		f.pin(first(j.handlerSteps(c), step.isResume), 0)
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

// addOrigin implements add for a step that produced a value of the reply.
func (e *executionScan) addOrigin(s step) {
	if len(s.reads()) > 0 {
		setIfEmpty(&e.stateRead, s)
		e.result.addRelated(s, guardDistance)
		return
	}
	previous := e.prev(s)
	wasChosen := previous.guards(s) && previous.True
	followsAllDecisions := e.key != "" && !e.lastDecision.exists()
	if wasChosen || followsAllDecisions {
		setIfEmpty(&e.constant, s)
	}
}

// addCondition implements add for a condition. It keeps every condition of the handler, and those
// of the applier that depend on the service's data.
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

// replyOrigins returns the indices of the steps that produced the values of a call's reply. It
// searches backwards from the writes to the reply among steps, which are those of the operation.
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
		origins[s.index] = j.producesValue(s, sources)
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
