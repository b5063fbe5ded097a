package quote

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// itemRule explains a write that wrongly accepted or lost a data item, such as a block's falsified
// reward or a payment. The pattern Failure.Item matches the source lines that handle the item. The
// rule finds the last write to the first of Failure.Fields, and quotes the matching lines that ran
// at the same time. If a node accepts too high a reward, for example:
//
//	pow/0 ran this when it wrote chain:
//	  if b.Reward < reward(height) {    // false, in valid
//	pow/0 wrote chain:
//	  n.chain = chain                   // in adopt
//
// If no line matches, the code lacks a validation, and the rule shows only the path to the write.
var itemRule = rule{
	name:    "item",
	applies: func(q *quoter) bool { return q.Item != nil && len(q.Fields) > 0 },
	quote:   (*quoter).quoteItem,
	isFinal: true,
}

// quoteItem implements [itemRule].
func (q *quoter) quoteItem() {
	write, _ := q.lastTargetingName(q.Fields[0], func(s step) bool {
		isTooLate := q.Until > 0 && s.At > q.Until
		return s.isWrite() && q.isOnServer(s) && s.At >= q.Since && !isTooLate
	})
	if !write.exists() {
		return
	}
	if uses := q.itemUses(write); len(uses) > 0 {
		f := finding{step: uses[0],
			heading: contract.Say("%s ran this when it wrote %s", write.node(),
				write.writtenName())}
		deps := slices.DeleteFunc(q.withInputs(uses),
			func(d dep) bool { return d.sameLine(f.step) })
		// Reserve secondaryLines for the quote of the write, and one line for f itself.
		q.addQuote(f, q.pickNearest(deps, maxLines-secondaryLines-1))
	}
	// In a liveness failure, the write was valid and merely lost the item, so the conditions that
	// led to it are not worth quoting.
	change := finding{step: write, heading: wroteHeading(write),
		isBrief: q.Kind == contract.Liveness}
	q.quoteFinding(change, q.linesLeft())
}

// withInputs returns a dependency for each step in uses, and for the return of each function that
// those steps call. Steps earlier in uses get a lower distance, so they are quoted first. The
// conditions that led to the steps are left out, because they concern other items.
func (j *journal) withInputs(uses []step) []dep {
	var deps []dep
	for rank, use := range uses {
		distance := rank * localDistance
		deps = append(deps, dep{step: use, distance: distance, pinned: true})
		for _, result := range j.calleeResults(use) {
			if result.exists() {
				deps = append(deps,
					dep{step: result, distance: distance + localDistance, pinned: true})
			}
		}
	}
	return deps
}

// itemUses returns the steps (executed lines) whose source text matches q.Item. It considers only
// steps on the same goroutine and at the same virtual time as write, and returns one step per
// line. The result lists first the conditions that precede write, and then all other steps. Each
// of the two parts is sorted by proximity to write in the journal.
func (q *quoter) itemUses(write step) []step {
	var uses []step
	for s := range q.between(q.indexRangeAt(write.At)) {
		isUse := s.isCondition() || s.isWrite() || s.isReturn() || s.is(stalls.Local)
		if isUse && s.Task == write.Task && q.Item.MatchString(s.Code) {
			uses = append(uses, s)
		}
	}
	gap := func(s step) int { return max(s.index-write.index, write.index-s.index) }
	slices.SortStableFunc(uses, func(a, b step) int { return cmp.Compare(gap(a), gap(b)) })

	var conditions, others []step
	for _, s := range uses {
		if slices.ContainsFunc(conditions, s.sameLine) || slices.ContainsFunc(others, s.sameLine) {
			continue
		}
		if s.isCondition() && s.index < write.index {
			conditions = append(conditions, s)
		} else {
			others = append(others, s)
		}
	}
	return append(conditions, others...)
}
