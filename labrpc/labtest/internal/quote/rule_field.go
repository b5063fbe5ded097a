package quote

import (
	"cmp"
	"regexp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// fieldRule explains a check that names the fields whose values are wrong. It begins at the last
// write to the first of them, the primary field. If a server's term decreased, for example:
//
//	raft/0 wrote term:
//	  rf.term = reply.Term
//	  if reply.Term != rf.term {    // true
//
// If the stored data is too large ([contract.Space]), a write that shrinks it is missing, so the
// rule quotes the conditions that skipped that write.
var fieldRule = rule{
	name:    "field",
	applies: func(q *quoter) bool { return len(q.Fields) > 0 },
	quote:   (*quoter).quoteFields,
}

// quoteFields implements [fieldRule].
func (q *quoter) quoteFields() {
	if q.Server == "" { // Quote only a server that the check's text names, if it names any.
		isNamed := func(s step) bool { return !fault.IsClient(s.node()) && q.namesNode(s.node()) }
		write, _ := q.lastTargetingName(q.Fields[0],
			func(s step) bool { return s.isWrite() && isNamed(s) })
		q.Server = cmp.Or(write, first(slices.Values(q.finalSteps), isNamed)).node()
	}
	if q.Kind == contract.Space {
		q.quoteFindings(q.skippedWrites()...)
		return
	}
	q.quoteFindings(q.withFieldWrites(finding{}))
}

// lastTargetingName returns the last step that satisfies match and has a target whose name matches
// names. It also returns that target. A target is a field that the step writes, or a function with
// side effects that the step calls. The targets of a condition are those of the code that it
// controls.
func (j *journal) lastTargetingName(names *regexp.Regexp,
	match func(step) bool) (step, stalls.Var) {
	isNamed := func(v stalls.Var) bool { return isState(v) && names.MatchString(v.Name) }
	var last step
	for v := range j.notesByTarget {
		if !isNamed(v) {
			continue
		}
		if s := j.lastTargeting(v, j.end(), match); s.exists() && s.index >= last.index {
			last = s
		}
	}
	if !last.exists() {
		return step{}, stalls.Var{}
	}
	return last, last.targets()[slices.IndexFunc(last.targets(), isNamed)]
}

// withFieldWrites adds to a finding the last write to each field that the check names. If the
// finding is empty, the first such write becomes its headline (the first quoted line).
func (q *quoter) withFieldWrites(f finding) finding {
	f.end = f.lastStep()
	for rank, names := range q.Fields {
		isPrimary := rank == 0
		write, field := q.lastFieldWrite(f, names, isPrimary)
		if q.Method != "" { // the handler may have decided against a newer write
			skipped, _ := q.lastTargetingName(names, func(s step) bool {
				return s.Task == f.Task && s.isCondition() && s.index > write.index
			})
			f.addRelated(skipped, localDistance)
		}
		// A write before the period that the check examined cannot be the cause.
		if isPrimary && write.At < q.Since {
			break
		}
		if !write.exists() {
			continue
		}

		d := dep{step: write, distance: rank * localDistance, pinned: true}
		if !f.exists() && write.isWrite() && !write.inFirstBoot() {
			f.step = write
			f.heading = wroteHeading(write)
		} else if isPrimary {
			q.focusOnField(&f, &d, names)
		}
		f.related = append(f.related, q.depsAcrossRestart(d, field)...)
	}
	return f
}

func wroteHeading(write step) contract.Message {
	return contract.Say("%s wrote %s", write.node(), write.writtenName())
}

// lastFieldWrite returns the last write to a field whose name matches names, and that field. The
// write must be on the same node as f. Unless isPrimary is set, names may also match a function,
// such as persist. A call of that function then counts as a write.
func (q *quoter) lastFieldWrite(f finding, names *regexp.Regexp,
	isPrimary bool) (step, stalls.Var) {
	return q.lastTargetingName(names, func(s step) bool {
		isOnOtherNode := f.exists() && s.node() != f.node()
		isAfterRequest := q.SentRequest != nil && f.exists() && s.index >= f.end.index
		if !q.isOnServer(s) || isOnOtherNode || isAfterRequest {
			return false
		}
		isOutermostCall := !isPrimary && !s.isCondition() && !names.MatchString(s.Func)
		return s.isWrite() || isOutermostCall
	})
}

// focusOnField changes the headline of f to the line that set the primary field, provided that f's
// goroutine ran that line. f describes the sending or the handling of a request. names matches the
// primary field, and write is the last write to that field. If the write came after the request
// was built, focusOnField adds a remark to *write.
func (q *quoter) focusOnField(f *finding, write *dep, names *regexp.Regexp) {
	setsArgument := first(q.backFrom(f.step), func(s step) bool {
		return s.is(stalls.Local) && s.target().Part != "" && names.MatchString(s.writtenName())
	})
	switch {
	case q.SentRequest != nil && setsArgument.exists():
		f.pin(f.step, rootDistance)
		f.step = setsArgument
		if write.index > setsArgument.index && write.changesState() {
			*write = leaf(write.step, write.distance,
				contract.Say("changes %s after the request was built", write.writtenName()))
		}
	case q.Method != "" && write.Task == f.Task:
		f.addRelated(f.step, fieldDistance)
		f.step = write.step
	}
}

// depsAcrossRestart normally returns just write, the last write to field. If the machine restarted
// after that write, or made it during a restart, the result instead has the writes before and
// after the restart, and the last disk write before the restart.
func (j *journal) depsAcrossRestart(write dep, field stalls.Var) []dep {
	latest := j.last(func(s step) bool { return s.node() == write.node() })
	isCurrent := write.Owner == latest.Owner && !write.InBoot
	if isCurrent || !latest.Owner.Restarted {
		return []dep{write}
	}
	deps := j.writeDeps(latest, field, j.end())
	for i := range deps {
		// writeDeps measures distances from a read of the field. There is no read here, so remove
		// that part of the distance.
		deps[i].distance -= fieldDistance
	}
	save := j.last(func(s step) bool {
		return s.WritesDisk && s.node() == latest.node() && s.Owner != latest.Owner
	})
	return append(deps,
		leaf(j.savingStatement(save), fieldDistance,
			contract.Say("the last save before the restart")))
}

// skippedWrites returns two findings, either of which may be empty. The first is the last
// condition that skipped a write to the primary field. The second is the last such condition in a
// different function. The result is nil if the check names no fields.
func (q *quoter) skippedWrites() []finding {
	if len(q.Fields) == 0 {
		return nil
	}
	lastOutside := func(excluded step) finding {
		condition, field := q.lastTargetingName(q.Fields[0], func(s step) bool {
			// If the stored data is too large, even the writes that happened were not enough.
			isSuspect := s.skipsWrite() || q.Kind == contract.Space
			isCandidate := s.isCondition() && !s.InBoot && !s.sameFunc(excluded)
			return isSuspect && isCandidate && q.isOnServer(s)
		})
		f := finding{step: condition,
			heading: contract.Say("%s decided whether to change %s", condition.node(), field.Name)}
		if !isField(field) {
			f.heading = contract.Say("%s decided whether to call %s", condition.node(), field.Name)
		}
		if now := q.finalStepOf[condition.Task]; now.sameFunc(condition) && now.waitsForTimer() {
			f.related = append(f.related, leaf(now, rootDistance, contract.Say("waits here now")))
		}
		return f
	}
	latest := lastOutside(step{})
	return []finding{latest, lastOutside(latest.step)}
}
