package quote

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file follows a step back to what caused it: decisions, callers and writes. Each function
// returns no step if it gets none.

// round returns the index at which a goroutine last went on after a wait, before one of its steps.
func (j *journal) round(of step) int {
	from := j.began(of.index)
	resumed := j.last(from, of.index,
		func(s step) bool { return s.Task == of.Task && s.Kind == stalls.Resume })
	return max(from, resumed.index)
}

// guard returns the decision that has led a goroutine to a step. Best is one on which the step
// depends, because it encloses the step or could have returned before it, and which reads state.
func (j *journal) guard(to step) step { return j.guardWithin(to, deepest) }

// deepest is the number of callers that are examined. A recursion may be of any depth.
const deepest = 8

// guardWithin is [journal.guard], which looks at so many callers at most.
func (j *journal) guardWithin(to step, callers int) step {
	if to.none() || callers < 0 {
		return step{}
	}
	from := j.round(to)
	decision := func(s step) bool { return s.Task == to.Task && s.decides() }
	beside := func(s step) bool { return decision(s) && s.Func == to.Func && s.File == to.File }
	encloses := func(s step) bool { return decision(s) && s.encloses(to) }
	controls := func(s step) bool {
		return encloses(s) || beside(s) && s.Kind == stalls.Exit && !s.True
	}
	for _, fits := range []func(step) bool{
		func(s step) bool { return controls(s) && s.What != "" },
		controls,
	} {
		if s := j.last(from, to.index, fits); !s.none() {
			return s
		}
	}
	// A stall or a wait may lie between a condition and its branch.
	if s := j.last(0, from, encloses).or(
		j.last(from, to.index, func(s step) bool { return beside(s) && s.What != "" }),
		j.last(from, to.index, beside)); !s.none() {
		return s
	}
	return j.guardWithin(j.callSite(to), callers-1).or(j.last(from, to.index, decision))
}

// callSite returns the statement that has called the function of a step.
func (j *journal) callSite(in step) step {
	if in.none() {
		return in
	}
	return j.last(0, in.index, func(s step) bool {
		return s.Task == in.Task && s.Kind == stalls.Enter && s.What == in.Func
	})
}

// outerGuard returns what has let a goroutine call the function of a step: the decision in the
// outermost caller that has just made one, or else the call itself.
func (j *journal) outerGuard(of step) (outer step) {
	if of.none() {
		return of
	}
	site := j.callSite(of)
	outer = site
	for depth := 0; !site.none() && site.index >= j.round(of) && depth < deepest; depth++ {
		if g := j.guard(site); !g.none() && g.Func == site.Func && g.index >= j.round(of) {
			outer = g
		}
		site = j.callSite(site)
	}
	return outer
}

// inner returns the last condition in a function that has computed the value of a condition or of
// a write. The note of a condition follows that call, and the note of a write precedes it.
func (j *journal) inner(of step) step {
	if of.none() || of.Calls == "" {
		return step{}
	}
	names, from, to := strings.Fields(of.Calls), j.round(of), of.index
	if !of.tests() {
		end := j.ended(of.index)
		for to++; to < end; to++ {
			if s := j.at(to); !s.none() && s.Task == of.Task && s.Func == of.Func {
				break
			}
		}
	}
	return j.last(from, to, func(s step) bool {
		return s.Task == of.Task && s.tests() && slices.Contains(names, s.Func)
	})
}

// effect returns the last write that a goroutine makes in the instant of a decision, after it.
func (j *journal) effect(decision step) step {
	if decision.none() {
		return decision
	}
	return j.last(decision.index, j.ended(decision.index), func(s step) bool {
		return s.Task == decision.Task && (s.writes() || s.Kind == stalls.Local)
	})
}

// source returns the last write, before an index, to a field that a step reads.
func (j *journal) source(of step, before int) step {
	switch {
	case of.none():
		return of
	case of.tests():
		return j.written(of.Owner, of.What, before)
	}
	return j.written(of.Owner, of.Reads, before)
}

// written returns a process's last write, before an index, to one of a list of fields.
func (j *journal) written(o *stalls.Owner, fields string, before int) step {
	names := slices.DeleteFunc(strings.Fields(fields),
		func(name string) bool { return name == "me" || name == "peers" }) // they never change
	if len(names) == 0 {
		return step{}
	}
	return j.last(0, before,
		func(s step) bool { return s.Owner == o && s.writes() && slices.Contains(names, s.What) })
}

// handled returns the call in whose handler a step was taken, nil if there is none.
func (j *journal) handled(s step) *call {
	for _, c := range slices.Backward(j.calls) {
		if !s.none() && !c.handler.none() && c.handler.Task == s.Task && c.delivered < s.index {
			if c.replied == 0 || s.index < c.replied {
				return c
			}
			break
		}
	}
	return nil
}
