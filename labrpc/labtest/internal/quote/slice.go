package quote

import (
	"cmp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file follows an act back to the steps that it depends on: its dynamic slice (Korel and
// Laski, 1988). A slice has hundreds of lines, so a report shows those nearest to the act.

// A lead is a step that has led to an act.
type lead struct {
	step
	far     int              // its distance from the act
	act     int              // which of several acts it belongs to
	shown   bool             // it is worth a line even if it only passes a value on
	replied bool             // its value has gone into a reply
	remark  contract.Message // takes the place of the usual one
}

// The distances between a step and those that it depends on. Values count for more than conditions.
const (
	toLocal     = 3  // the value of a local variable, a result, or what a channel has carried
	toPackage   = 12 // the same, from another package
	toField     = 7  // the last write to a field
	toSetting   = 20 // the same, if the process has only set it up
	toGuard     = 6  // the nearest condition that decided whether the step runs
	toNextGuard = 4  // from there to the next one
	toCondition = 24 // any other condition on the way
	toExecution = 12 // a condition or a write in the execution of an operation

	notTaken  = 6  // is added for an early exit that was not taken
	inPassing = 8  // is added for the conditions of a step that only carries a value
	passing   = 24 // is added for a line about waiting handlers or the log
	crowded   = 10 // is added for each line of the same function that is quoted already
	nearer    = 4  // divides the distances on the way of a value into a reply
	farthest  = 70 // no line is quoted beyond it
)

// mostLeads bounds the steps that an act begins with.
const mostLeads = 64

// follow returns the steps on which some leads depend, and those leads, the nearest first.
func (j *journal) follow(open []lead) (found []lead) {
	const mostRounds = 2 // of one line
	seen := map[int]bool{}
	rounds := map[*stalls.Note]int{}
	for len(open) > 0 {
		slices.SortStableFunc(open, func(a, b lead) int { return a.far - b.far })
		l := open[0]
		open = open[1:]
		if l.none() || l.far > farthest {
			continue
		}
		found = append(found, l)
		if seen[l.index] || rounds[l.Note] == mostRounds ||
			!l.remark.IsZero() {
			continue
		}
		seen[l.index] = true
		rounds[l.Note]++
		values := j.values(l.step)
		for i := 0; l.replied && !l.writes() && i < len(values); i++ { // as far as the state
			values[i].far, values[i].replied = values[i].far/nearer, true
		}
		for _, next := range slices.Concat(j.conditions(l.step), values) {
			if next.none() || (j.raft[next.Package] && !j.raft[l.Package]) {
				continue
			} else if j.isIncidental(next.step) {
				next.far += passing
			}
			next.far += l.far
			open = append(open, next)
		}
	}
	return found
}

// choose returns the nearest leads whose lines are not quoted yet, the latest first.
func (q *quoter) choose(leads []lead, room int) (chosen []lead) {
	leads = slices.DeleteFunc(leads, func(l lead) bool { return !l.telling() || q.has(l.step) })
	for len(leads) > 0 && len(chosen) < room {
		best := slices.MinFunc(leads, func(a, b lead) int { return a.far - b.far })
		if best.far > farthest {
			break
		}
		if i := slices.IndexFunc(leads, func(l lead) bool {
			return l.tests() && l.sameLine(best.step) && l.Task == best.Task && l.index > best.index
		}); i >= 0 && !best.writes() && !best.tests() { // as in: if x := f(); x {
			best = leads[i]
		}
		chosen = append(chosen, best)
		leads = slices.DeleteFunc(leads, func(l lead) bool { return l.sameLine(best.step) })
		for i := range leads {
			if l := leads[i]; l.sameFunc(best.step) && (!l.replied || !l.writes()) {
				leads[i].far += crowded
			}
		}
	}
	slices.SortFunc(chosen, func(a, b lead) int { return b.index - a.index })
	return chosen
}

// telling reports whether a lead's line says something by itself.
func (l lead) telling() bool {
	return l.shown || l.tests() || l.writes() && !l.Boot || !l.Helper && l.Kind != stalls.Resume
}

// conditions returns those on a goroutine's way to a step, also in the callers of its function. A
// caller without any is there with its call.
func (j *journal) conditions(to step) (all []lead) {
	in := to
	far := toGuard
	guarded := true
	if !to.writes() && !to.returns() && to.Kind != stalls.Fill && to.Kind != stalls.Send {
		far += inPassing
	}
	seen := map[*stalls.Note]bool{}
	line := to.Line
	for s := range j.since(to) {
		if s.index <= in.index && s.sameFunc(in) && s.Kind != stalls.Range && !s.begins() {
			if s.Line > line || (s.Line == in.Line && s.tests()) {
				continue // an earlier round of a loop
			}
			line = s.Line
		}
		switch {
		case far > farthest, s.Boot && !s.Owner.Restarted:
			return all
		case s.index > in.index, seen[s.Note], s.Package != in.Package:
		case s.begins() && s.sameFunc(in):
			if !guarded && !in.Boot && !j.prev(in).Boot {
				all = append(all, lead{step: in, far: far, shown: true})
				far = far + toNextGuard
			}
			in = j.callSite(s)
			guarded = false
			if in.none() || (in.Boot && in.Task != s.Task) {
				return all
			}
			line = in.Line
		case s.governs(in):
			l := lead{step: s, far: far}
			if s.Kind == stalls.Exit && !s.True {
				l.far += notTaken
			}
			all = append(all, l)
			far = far + toNextGuard
			guarded = true
		case s.At != to.At:
		case s.Kind == stalls.Range:
			all = append(all, lead{step: s, far: toLocal})
		case s.tests() && !s.Helper && strings.Contains(s.Reads, "#"):
			all = append(all, lead{step: s, far: toCondition + len(all)})
		}
		if s.tests() || s.Kind == stalls.Range {
			seen[s.Note] = true
		}
	}
	return all
}

// callSite returns the statement that has called a function, given the function's first step.
func (j *journal) callSite(begin step) step {
	at := j.prev(begin).At
	for s := range j.before(begin) {
		if !s.tests() && lists(s.Calls, begin.Func) {
			return s
		} else if s.At != at || s.Note == begin.Note {
			break
		}
	}
	return step{}
}

// entry returns the first step of the function that has taken a step.
func (j *journal) entry(in step) step {
	return first(j.since(in), func(s step) bool { return s.begins() && s.sameFunc(in) })
}

// isEntered reports whether a step begins a function that the suite or the library has called.
func (j *journal) isEntered(s step) bool { return s.begins() && j.callSite(s).none() }

// values returns the steps that have made the values which a step uses.
func (j *journal) values(of step) (all []lead) {
	for key := range strings.FieldsSeq(of.Reads) {
		if of.isAlias() && j.service && j.written(of, key, of.index).keys() != nil {
			continue // the write may be to any key
		}
		if strings.Contains(key, "#") {
			all = append(all, j.field(of, key, j.firstUpdate(of, key))...)
		}
		if j.mutable[key] && !of.writes() {
			w := j.written(of, key, of.index)
			all = append(all, j.restored(of, w)...)
			if (w.none() || (w.Boot && !w.Owner.Restarted)) && !j.appliers[of.Task] {
				// It is unchanged since the first start, so quote the last decision to leave it.
				skipped := j.lastOn(key, of.index, func(s step) bool {
					return s.Owner == of.Owner && j.appliers[s.Task] && s.tests() &&
						sameElement(s, of, key)
				})
				all = append(all, lead{step: skipped, far: toField, shown: true})
			}
		}
	}
	for _, s := range j.sources(of) {
		if s.Package != of.Package && !j.service {
			all = append(all, lead{step: s, far: toPackage})
		} else { // in a service, a function that decides a condition is part of that decision
			all = append(all, lead{step: s, far: toLocal,
				shown: of.tests() && s.returns() && lists(of.Calls, s.Func) &&
					s.reads(j.mutable)})
		}
	}
	return all
}

// sources is [journal.values] without the writes to fields.
func (j *journal) sources(of step) []step {
	send := j.received(of)
	if !send.none() && j.service {
		return []step{send}
	}
	all := append(j.results(of), j.submitted(of))
	for key := range strings.FieldsSeq(of.Reads) {
		if strings.Contains(key, "&") {
			all = append(all, j.written(of, key, of.index))
		} else if !strings.Contains(key, "#") {
			all = append(all, j.assigned(of, key)...)
		}
	}
	if of.begins() {
		all = append(all, j.callSite(of))
	}
	return slices.DeleteFunc(append(all, send), func(s step) bool {
		// The note before x := f() lists x among its reads, which would lead to an earlier entry.
		return s.none() || (j.service && of.is(stalls.Enter) && s.sameLine(of))
	})
}

// firstUpdate returns the index since which only the function of a step has updated a field, as by
// setting an element. If the step is no such update, that is its own index.
func (j *journal) firstUpdate(of step, key string) int {
	if !of.writes() || of.On != key {
		return of.index
	}
	other := j.lastOn(key, of.index,
		func(s step) bool { return s.Owner == of.Owner && s.writes() && !s.sameFunc(of) })
	if other.none() {
		return of.index
	}
	return other.index + 1
}

// field returns the last write before an index to a field that a step reads. If it has not changed
// since a restart, it adds the last write before that, and what only a restart has written.
func (j *journal) field(read step, key string, before int) []lead {
	o := read.Owner
	w := j.written(read, key, before)
	if !w.none() && !w.Boot {
		return []lead{{step: w, far: toField}}
	} else if !o.Restarted || !sure(key) {
		return []lead{{step: w, far: toSetting}}
	}
	old := j.lastOn(key, before, func(s step) bool {
		return s.Owner != o && s.node() == o.Name && s.writes() && !s.Boot
	})
	if old.none() {
		return []lead{{step: w, far: toSetting}}
	}
	name, _, _ := strings.Cut(key, "#")
	remark := contract.Say("wrote %s before the restart", name)
	if w.none() {
		remark = contract.Say("%s had not been written since the restart", name)
	}
	restores := func(s step) bool { // no first start has run this line
		return s.Owner == o && s.Boot && s.writes() && s.Package == old.Package &&
			!slices.ContainsFunc(j.passed[s.Note],
				func(i int) bool { return j.steps[i].Boot && !j.steps[i].Owner.Restarted })
	}
	atRestart := lead{step: w, far: toField, shown: true, remark: contract.Say("at the restart")}
	earlier := lead{step: old, far: toSetting, shown: true, remark: remark}
	if !w.none() && restores(w) {
		return []lead{atRestart, earlier}
	}
	restored := atRestart
	earlier.far, restored.step = toField, first(j.between(old.index, before), restores)
	return []lead{earlier, atRestart, restored}
}

// sure reports whether the journal has each write to a field.
func sure(key string) bool { return !strings.HasSuffix(key, "?") }

// assigned returns the steps that have given a local variable, or a part of it, the value that a
// step reads.
func (j *journal) assigned(of step, key string) (all []step) {
	whole, part, _ := strings.Cut(key, ".")
	for s := range j.before(of) {
		switch {
		case !strings.Contains(s.On, whole) || !s.sameFunc(of):
		case lists(s.On, whole) || (part != "" && s.On == key):
			return append(all, s)
		case part == "" && strings.HasPrefix(s.On, whole+".") &&
			!slices.ContainsFunc(all, func(o step) bool { return o.Note == s.Note }):
			all = append(all, s)
		}
	}
	return all
}

// results returns how the functions have ended that a step has called.
func (j *journal) results(of step) (all []step) {
	if of.Calls == "" || of.Kind == stalls.Enter || (j.service && of.is(stalls.Send)) {
		return nil
	}
	// The note of a return precedes its call, and so does that of an if statement's initializer.
	next := first(j.after(of), func(s step) bool { return !s.is(stalls.Local) })
	if of.returns() || (j.service && of.is(stalls.Local) && next.sameLine(of)) {
		begin := first(j.after(of), func(s step) bool { return !s.sameLine(of) })
		if !j.service || !begin.begins() || !lists(of.Calls, begin.Func) {
			return nil
		}
		return []step{first(j.after(begin),
			func(s step) bool { return s.returns() && s.sameFunc(begin) })}
	}
	for s := range j.before(of) {
		if s.sameFunc(of) && (s.Line != of.Line || s.Kind == stalls.Enter) {
			break
		}
		// The last function may have computed the result of another one's return statement.
		switch i := slices.IndexFunc(all, s.sameFunc); {
		case i >= 0 && !all[i].returns() && s.returns(): // a deferred function has run since
			all[i] = s
		case !s.sameFunc(of) && i < 0 && (all == nil || lists(of.Calls, s.Func)):
			all = append(all, s)
		}
	}
	return all
}

// received returns the send whose value a step has just taken from a channel, if only one can be
// meant, and it is of the same package.
func (j *journal) received(by step) step {
	resume := first(j.since(by),
		func(s step) bool { return s.Kind == stalls.Resume || !s.sameLine(by) })
	if resume.none() || !resume.sameLine(by) {
		return step{}
	}
	for wait := range j.before(resume) {
		if wait.Channel == 0 {
			break
		}
		sends := j.sends[wait.Channel]
		from, _ := slices.BinarySearch(sends, wait.index)
		to, _ := slices.BinarySearch(sends, resume.index)
		if !wait.offers() && cmp.Or(to-from, to) == 1 && j.at(sends[to-1]).Package == by.Package {
			return j.at(sends[to-1])
		}
	}
	return step{}
}
