package quote

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file decides which lines fit into a report. The candidates are the findings and their
// slices. The slice of a finding is the set of earlier steps (executed lines) that it depends on.
// Each of these steps is a dep, and has a distance. The nearest deps are the most relevant.

// A finding is a step that a rule wants to quote. The step becomes the quote's first line, its
// headline. A finding without a step is ignored.
type finding struct {
	step
	heading contract.Message // says what happened, such as "kv/1 handled Get of client/0"
	remark  contract.Message // follows the values of the headline
	related []dep            // further steps at which the slice starts
	end     step             // the step that completed the action, if that is a later one
	isBrief bool             // whether only the headline is quoted
}

// brief returns the finding reduced to its headline.
func (f finding) brief() finding {
	f.isBrief = true
	return f
}

// addRelated makes s an additional starting point of the finding's slice, at the given distance.
func (f *finding) addRelated(s step, distance int) {
	f.related = append(f.related, dep{step: s, distance: distance})
}

// pin is like addRelated, but s may be quoted even if its line only passes a value on.
func (f *finding) pin(s step, distance int) {
	f.related = append(f.related, dep{step: s, distance: distance, pinned: true})
}

const (
	maxLines       = 8 // the usual number of source lines in a report
	secondaryLines = 3 // how many of them are reserved for a second finding

	// A report on a service built on Raft has usualServiceLines lines, or more if its headlines
	// (up to maxServiceFindings) would leave room for fewer than minServiceDeps further lines.
	usualServiceLines  = 7
	maxServiceFindings = 5
	minServiceDeps     = 5

	// sameFuncPenalty is added for each quoted line of the same function, so that a report shows
	// several functions. The line that computed a value of the quoted line is exempt.
	sameFuncPenalty = 10
)

// quoteFindings quotes the first few findings, which must be ordered by importance. It skips empty
// findings and repeated lines. A report normally has room for two findings. A report on a service
// built on Raft has room for more, because an operation passes through several servers and
// goroutines.
func (q *quoter) quoteFindings(findings ...finding) {
	var distinct []finding
	for _, f := range findings {
		isRepeated := slices.ContainsFunc(distinct,
			func(d finding) bool { return d.sameLine(f.step) })
		if f.exists() && !isRepeated {
			distinct = append(distinct, f)
		}
	}
	switch {
	case q.analyzesService, q.Leads != nil:
		q.quoteTogether(distinct[:min(len(distinct), maxServiceFindings)])
	case len(distinct) > 1:
		q.quoteFinding(distinct[0], q.linesLeft()-secondaryLines)
		q.quoteFinding(distinct[1], q.linesLeft())
	case len(distinct) == 1:
		q.quoteFinding(distinct[0], q.linesLeft())
	}
}

// quoteFinding quotes a finding and its nearest dependencies in at most limit lines.
func (q *quoter) quoteFinding(f finding, limit int) {
	if f.exists() && limit > 0 && !q.isQuoted(f.step) {
		q.addQuote(f, q.pickNearest(q.sliceOf(f), limit-1))
	}
}

// quoteTogether quotes findings whose dependencies compete for the remaining lines.
func (q *quoter) quoteTogether(findings []finding) {
	var candidates []dep
	for i, f := range findings {
		for _, d := range q.sliceOf(f) {
			isHeadline := slices.ContainsFunc(findings,
				func(other finding) bool { return other.sameLine(d.step) })
			if isHeadline || !d.isQuotable() || q.analyzesService && !q.mattersInService(d, f) {
				continue
			}
			d.findingIndex = i
			d.distance += i // earlier findings win ties
			if d.is(stalls.Local) && d.selectsElement() {
				d.distance += executionDistance // the line only gives an element a name
			}
			candidates = append(candidates, d)
		}
	}
	picked := map[int][]dep{}
	room := max(usualServiceLines-len(findings), minServiceDeps)
	for _, d := range q.pickNearest(candidates, room) {
		picked[d.findingIndex] = append(picked[d.findingIndex], d)
	}
	for i, f := range findings {
		q.addQuote(f, picked[i])
	}
}

// sliceOf returns the dependencies of f, except those on the same source line as f itself. A brief
// finding has none.
func (j *journal) sliceOf(f finding) []dep {
	if f.isBrief {
		return nil
	}
	deps := j.slice(slices.Concat(f.related, []dep{{step: f.step}}))
	return slices.DeleteFunc(deps, func(d dep) bool { return d.sameLine(f.step) })
}

// isQuotable reports whether the line of d does more than pass a value on.
func (d dep) isQuotable() bool {
	changesState := d.isWrite() && !d.InBoot
	computes := !d.Helper && !d.isResume()
	return d.pinned || d.isCondition() || changesState || computes
}

// mattersInService reports whether a dependency of a service's finding deserves a line. Most lines
// of a service only route a request, and do the same whatever the state is.
func (j *journal) mattersInService(d dep, f finding) bool {
	switch {
	case !d.remark.IsZero(), j.inRaft(d.step), d.is(stalls.Range):
		return true
	case d.isEntry(), d.is(stalls.Enter):
		// A function entry or a call matters only if it restores a snapshot.
		return d.pinned && d.mentions(restoreNames)
	case d.pinned:
		return true
	case d.isElementAlias(), strings.EqualFold(d.Func, "key2shard"):
		// These lines only select an element or a shard. key2shard is the course's hash function.
		return false
	case d.Owner.Process == nil: // client code, which has no replicated state to depend on
		return !d.Helper
	}
	// If the headline only sets a constant, such as an error, its guard made the choice.
	isInnermostGuard := d.guards(f.step) && d.distance <= guardDistance && d.Task == f.Task
	choseConstant := isInnermostGuard && len(f.reads()) == 0
	return choseConstant || j.dependsOnData(d.step)
}

// pickNearest returns up to limit of the nearest candidates, on lines that are not quoted yet. The
// latest step comes first. It modifies candidates.
func (q *quoter) pickNearest(candidates []dep, limit int) []dep {
	candidates = slices.DeleteFunc(candidates,
		func(d dep) bool { return !d.isQuotable() || q.isQuoted(d.step) })
	var picked []dep
	for len(candidates) > 0 && len(picked) < limit {
		best := slices.MinFunc(candidates, nearestFirst)
		if q.analyzesService && best.distance > maxDistance { // the headlines suffice
			break
		}
		picked = append(picked, preferCondition(best, candidates))
		candidates = slices.DeleteFunc(candidates,
			func(d dep) bool { return d.sameLine(best.step) })
		for i, d := range candidates {
			if d.sameFunc(best.step) && !d.consumer.sameLine(best.step) {
				candidates[i].distance += sameFuncPenalty
			}
		}
	}
	slices.SortFunc(picked, func(a, b dep) int { return latestFirst(a.step, b.step) })
	return picked
}

// preferCondition returns d, unless d is the initializer in "if x := f(); x {". It then returns
// the condition among the candidates, so that the report shows the condition's value.
func preferCondition(d dep, candidates []dep) dep {
	if d.isWrite() || d.isCondition() {
		return d
	}
	next := d
	for _, other := range candidates {
		follows := other.Task == d.Task && other.index > d.index
		isNearer := next.index == d.index || other.index < next.index
		if follows && isNearer && other.isCondition() && other.sameLine(d.step) {
			next = other
		}
	}
	return next
}

// linesLeft returns how many more lines the report has room for.
func (q *quoter) linesLeft() int {
	left := maxLines
	for _, quote := range q.quotes {
		left -= len(quote.Lines)
	}
	return left
}

// isQuoted reports whether the report already has the line of a step.
func (q *quoter) isQuoted(s step) bool {
	return slices.ContainsFunc(q.quotes,
		func(quote contract.Quote) bool { return stalls.ContainsPlace(quote.Lines, s.Place) })
}
