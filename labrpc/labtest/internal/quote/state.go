package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds where the value in a field of a server's state came from: an ordinary write, a
// restart, or a snapshot. The parameter read is always the step (executed line) that reads the
// field. The results are deps: steps with a distance, which is lower for a more relevant step.
//
// A service is a server built on Raft. Its applier is the goroutine that executes committed log
// entries.

// stateDeps returns the steps that produced the value of field seen by read. If the field has
// never changed, the result has the condition that last skipped a write to it, and its first
// value.
func (j *journal) stateDeps(read step, field stalls.Var) []dep {
	write := j.lastWrite(read, field, read.index)
	if j.analyzesService && read.isElementAlias() && write.stringKeys() != nil {
		// read only takes an address, as in s := &kv.shards[i], and uses no key yet. The last
		// write may therefore concern an unrelated key.
		return nil
	}
	deps := j.writeDeps(read, field, j.writeSearchStart(read, field))
	deps = append(deps, j.originDeps(read, write, field)...)
	if read.isWrite() {
		return deps
	}
	// A request may be stuck because a snapshot has left out a field.
	if j.dataFields[field] || j.seeksSkippedWrites && j.analyzesService && !write.exists() {
		deps = append(deps, j.snapshotDeps(read, write)...)
	}
	if neverChanged := !write.exists() || write.inFirstBoot(); neverChanged {
		skipped := j.lastSkippedWrite(read, field)
		deps = append(deps, dep{step: skipped, distance: fieldDistance, pinned: true})
	} else if j.seeksSkippedWrites {
		skipped := j.lastSkippedWrite(read, field)
		if skipped.index > write.index && skipped.skipsWrite() && !skipped.sameFunc(read) {
			d := dep{step: skipped, distance: executionDistance}
			if write.InBoot { // Nothing else has happened to the field since the restart.
				d.distance, d.pinned = fieldDistance, true
			}
			deps = append(deps, d)
		}
	}
	return deps
}

// originDeps returns the steps behind write, the last write to a field, that its line does not
// show: the last change, if write has stored the old value again, and the field's first value, if
// that is a constant and has hardly changed since.
func (j *journal) originDeps(read, write step, field stalls.Var) (deps []dep) {
	lastChange := func(before int) step {
		return j.lastTargeting(field, before, func(s step) bool {
			return s.Owner == read.Owner && s.changesState() && j.mayBeSameElement(s, read, field)
		})
	}
	change := write
	if write.isWrite() && !write.changesState() {
		change = lastChange(write.index)
		deps = append(deps, dep{step: change, distance: fieldDistance})
	}
	if change.exists() && !change.InBoot && slices.Contains(change.reads(), field) {
		change = lastChange(change.index) // as before x++
	}
	isChosen := change.Step.Values.New().IsWhole && len(change.reads()) == 0
	if change.inFirstBoot() && isChosen {
		deps = append(deps, dep{step: change, distance: fieldDistance, pinned: true})
	}
	return deps
}

// lastSkippedWrite returns the last condition before read that skipped a write to field, which
// has never changed.
func (j *journal) lastSkippedWrite(read step, field stalls.Var) step {
	return j.lastTargeting(field, read.index, func(s step) bool {
		isSkip := s.isCondition() && !s.inFirstBoot() && !j.isBookkeeping(s)
		return isSkip && s.Owner == read.Owner && j.mayBeSameElement(s, read, field)
	})
}

// lastWrite returns the last write to v before an index, in the process of read. In a service, the
// write must also be to the element that read uses.
func (j *journal) lastWrite(read step, v stalls.Var, before int) step {
	return j.lastTargeting(v, before, func(s step) bool {
		if s.Owner != read.Owner || s.isCondition() {
			return false
		}
		return !j.analyzesService || j.mayBeSameElement(s, read, v)
	})
}

// writeSearchStart returns the journal index at which to start the backward search for the value
// of field that s reads. The result is normally s.index. But if s itself updates the field, as in
// log = append(log, e), earlier updates by the same function would tell the reader nothing new.
// The search then starts at the last write by another function.
func (j *journal) writeSearchStart(s step, field stalls.Var) int {
	if !s.isWrite() || !slices.Equal(s.targets(), []stalls.Var{field}) {
		return s.index
	}
	other := j.lastTargeting(field, s.index,
		func(w step) bool { return w.Owner == s.Owner && w.isWrite() && !w.sameFunc(s) })
	if !other.exists() {
		return s.index
	}
	return other.index + 1
}

// writeDeps returns the last write to a field before an index. If the field has not changed since
// a restart, it adds the last write before the crash, and the line that restores the state.
func (j *journal) writeDeps(read step, field stalls.Var, before int) []dep {
	write := j.lastWrite(read, field, before)
	if write.exists() && !write.InBoot {
		return []dep{{step: write, distance: fieldDistance}}
	}
	var beforeCrash step
	if read.Owner.Restarted && !field.Escapes {
		beforeCrash = j.lastTargeting(field, before, func(s step) bool {
			inEarlierProcess := s.Owner != read.Owner && s.node() == read.node()
			return inEarlierProcess && s.isWrite() && !s.InBoot
		})
	}
	if !beforeCrash.exists() {
		return []dep{{step: write, distance: initDistance}}
	}

	atRestart := contract.Say("at the restart")
	remark := contract.Say("wrote %s before the restart", field.Name)
	if !write.exists() {
		remark = contract.Say("%s had not been written since the restart", field.Name)
	}
	if j.restoresState(write) {
		return []dep{leaf(write, fieldDistance, atRestart),
			leaf(beforeCrash, initDistance, remark)}
	}
	// The field was not restored. Show where the other fields are restored.
	restore := first(j.between(beforeCrash.index, before), func(s step) bool {
		return s.Owner == read.Owner && s.Package == beforeCrash.Package && j.restoresState(s)
	})
	return []dep{
		leaf(beforeCrash, fieldDistance, remark),
		leaf(write, fieldDistance, atRestart),
		leaf(restore, fieldDistance, atRestart),
	}
}

// restoresState reports whether s is a write during a restart, on a line that never ran during a
// first start.
func (j *journal) restoresState(s step) bool {
	return s.inRestart() && s.isWrite() && !slices.ContainsFunc(j.executions[s.Note],
		func(i int) bool { return j.at(i).inFirstBoot() })
}

// A snapshotTrail holds the steps by which a snapshot was made and restored.
type snapshotTrail struct {
	encode  step // encoded the state
	take    step // passed the snapshot to Raft
	restore step // began to restore a snapshot
}

// lastSnapshot returns the last snapshot restore in the process of read, together with the last
// snapshot creation before that restore. If there was no restore, it returns only the last
// creation before read.
func (j *journal) lastSnapshot(read step) snapshotTrail {
	var made, restored snapshotTrail
	for _, s := range j.snapshotSteps {
		if s.index > read.index {
			break
		}
		switch {
		case s.mentions(encodingNames):
			made.encode = s
		case s.calls("Snapshot"):
			made.take = s
		case s.Owner == read.Owner && made.encode.exists():
			restored = made
			restored.restore = s
		}
	}
	if restored.restore.exists() {
		return restored
	}
	return made
}

// snapshotDeps returns the steps that restored and created the snapshot from which read got its
// value. write is the last write to that value. The result is nil if the value did not come from a
// snapshot, that is, if write is newer than any restore and did not run during a restart.
func (j *journal) snapshotDeps(read, write step) []dep {
	trail := j.lastSnapshot(read)
	steps := j.applyIteration(trail.restore)
	effect := first(slices.Values(steps), func(s step) bool {
		return s.isWrite() && j.dataFields[s.target()] && !j.isBookkeeping(s)
	})
	if !effect.exists() { // the applier decided to ignore the snapshot
		effect = decisionsAmong(steps).step
	}
	isCurrent := trail.restore.exists() && write.index <= max(trail.restore.index, effect.index)
	if !isCurrent && !write.inRestart() {
		return nil
	}
	return []dep{
		{step: effect, distance: fieldDistance, pinned: true},
		{step: trail.restore, distance: executionDistance, pinned: true},
		leaf(trail.take, executionDistance, contract.Say("makes snapshots")),
		leaf(trail.encode, fieldDistance, contract.Say("makes snapshots")),
	}
}
