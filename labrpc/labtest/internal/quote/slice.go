package quote

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file computes the dynamic slice of a step (one execution of a source line): the earlier
// steps that it depends on, through values (dataflow.go) and through conditions (guards.go). See
// Korel and Laski, "Dynamic Program Slicing", 1988. A slice has hundreds of lines, so each
// dependency gets a distance, and a report shows the nearest ones.

// A dep (dependency) is a step in a dynamic slice.
type dep struct {
	step
	distance int // the cost of the path from the slice's root; lower is more relevant
	// pinned allows the step to be quoted even if its line only copies a value. Such lines are
	// normally omitted.
	pinned bool
	// isLeaf keeps the slice from following the step's own dependencies.
	isLeaf bool
	remark contract.Message // if set, follows the line's values, in place of the usual comment
	// consumer is set if the step assigns a local variable. It is the step that uses the variable.
	consumer step
	// findingIndex is the index of the finding that the dep belongs to, when several findings
	// share a report.
	findingIndex int
}

// leaf returns a pinned dep with the given remark. The slice does not follow the dependencies of a
// leaf.
func leaf(s step, distance int, remark contract.Message) dep {
	return dep{step: s, distance: distance, pinned: true, isLeaf: true, remark: remark}
}

// These are the distances from a step to its direct dependencies. Values are nearer than
// conditions. The numbers were tuned on solutions with planted bugs.
const (
	rootDistance           = 0  // a step that is as relevant as the slice's root
	localDistance          = 3  // the source of a local variable, a result, or a received value
	otherPackageDistance   = 12 // the same, if the source is in another package
	fieldDistance          = 7  // the last write to a field
	initDistance           = 20 // the same, if that write ran during start-up
	guardDistance          = 6  // the innermost condition that decided whether the step runs
	outerGuardDistance     = 4  // from one such condition to the next outer one
	otherConditionDistance = 24 // any other condition that the goroutine has just evaluated
	executionDistance      = 12 // a condition or a write in the execution of a client's operation
)

const (
	// bookkeepingPenalty is added for a line that only keeps track of waiting RPC handlers or of
	// the position in the Raft log.
	bookkeepingPenalty = 24
	// testedWritePenalty is added for a write whose value was only tested by a condition. In a
	// service, such a write is often the cause, as in its table of duplicates.
	testedWritePenalty = 4
	// maxDistance is the distance at which a slice ends, even if the report has room left.
	maxDistance = 45
	// maxRoots bounds the number of steps at which a rule starts a slice.
	maxRoots = 64
	// maxVisitsPerLine bounds how many executions of one line a slice follows.
	maxVisitsPerLine = 2
)

func nearestFirst(a, b dep) int { return cmp.Compare(a.distance, b.distance) }

// slice returns the roots and their transitive dependencies, the nearest first. A step may appear
// more than once.
func (j *journal) slice(roots []dep) []dep {
	var found []dep
	followed := map[int]bool{}
	visits := map[*stalls.Note]int{}
	queue := slices.Clone(roots)
	for len(queue) > 0 {
		slices.SortStableFunc(queue, nearestFirst)
		d := queue[0]
		queue = queue[1:]
		if !d.exists() || d.distance > maxDistance {
			continue
		}
		found = append(found, d)
		isLeaf := d.isLeaf || (j.endsAtConditions && d.isCondition())
		if isLeaf || followed[d.index] || visits[d.Note] == maxVisitsPerLine {
			continue
		}
		followed[d.index] = true
		visits[d.Note]++
		queue = append(queue, j.directDeps(d)...)
	}
	return found
}

// directDeps returns the direct dependencies of d, with their distances from the slice's root. If
// d belongs to a service built on Raft, dependencies inside Raft are omitted.
func (j *journal) directDeps(d dep) []dep {
	var deps []dep
	for _, next := range slices.Concat(j.controlDeps(d.step), j.valueDeps(d.step)) {
		entersRaft := j.inRaft(next.step) && !j.inRaft(d.step)
		if !next.exists() || entersRaft || j.writesOtherField(next.step) {
			continue
		}
		if j.isBookkeeping(next.step) {
			next.distance += bookkeepingPenalty
		}
		if d.isCondition() && next.isWrite() && !j.analyzesService {
			next.distance += testedWritePenalty
		}
		next.distance += d.distance
		deps = append(deps, next)
	}
	return deps
}

// writesOtherField reports whether s is a write that j.onlyFields excludes.
func (j *journal) writesOtherField(s step) bool {
	if j.onlyFields == nil || !s.isWrite() {
		return false
	}
	for _, names := range j.onlyFields {
		isNamed := func(v stalls.Var) bool { return names.MatchString(v.Name) }
		if slices.ContainsFunc(s.targets(), isNamed) {
			return false
		}
	}
	return true
}
