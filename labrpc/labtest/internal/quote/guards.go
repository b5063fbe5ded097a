package quote

import (
	"iter"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds the control dependencies of a step. A guard of a step is a condition that
// decided whether the step runs. A step is one execution of a source line. Each dependency gets a
// distance, and a report quotes the dependencies with the lowest distances.

const (
	// exitNotTakenPenalty is added for a guard such as "if stale { return }" that was false.
	exitNotTakenPenalty = 6
	// noEffectPenalty is added for the guards of a step that only computes or tests a value.
	noEffectPenalty = 8
	// callSiteBonus is subtracted for the call of a function that has decided nothing itself.
	callSiteBonus = 3
)

// A guardSearch collects the conditions on the way to one step.
type guardSearch struct {
	*journal
	target   step
	distance int                   // the distance that the next guard gets
	seen     map[*stalls.Note]bool // only the last evaluation of each condition counts
	deps     []dep
}

// controlDeps returns the conditions that were evaluated on the way to target, both in target's
// function and in its callers. If a caller made its call unconditionally, the result contains the
// call site in place of a condition.
func (j *journal) controlDeps(target step) []dep {
	g := guardSearch{journal: j, target: target, distance: guardDistance,
		seen: map[*stalls.Note]bool{}}
	if !target.hasEffect() {
		g.distance += noEffectPenalty
	}
	for inner := target; inner.exists(); {
		entry, guarded := g.scanFunction(inner)
		if !entry.exists() {
			break
		}
		if !guarded && inner != target {
			g.addUnguardedCall(inner)
		}
		inner = j.callSite(entry)
		if inner.InBoot && inner.Task != entry.Task { // start-up code created this goroutine
			break
		}
	}
	return g.deps
}

// hasEffect reports whether the result of s is visible outside of its function.
func (s step) hasEffect() bool {
	writesShared := s.isWrite() || s.isReplyWrite() || s.writesCaptured()
	return writesShared || s.isReturn() || s.isRPC()
}

// addUnguardedCall adds a call site as a dependency. It skips calls made during the start-up of
// the process, and lines that contain a function literal.
func (g *guardSearch) addUnguardedCall(site step) {
	inStartup := site.InBoot || g.prev(site).InBoot
	hasFuncLiteral := strings.Contains(site.Code, "func(")
	if inStartup || hasFuncLiteral {
		return
	}
	g.deps = append(g.deps, dep{step: site, distance: g.distance - callSiteBonus, pinned: true})
	g.distance += outerGuardDistance
}

// scanFunction adds the conditions between inner and the entry step of its function. entry is that
// step, or the zero step if the search should not continue in the caller. guarded reports whether
// any of the conditions is a guard of inner.
func (g *guardSearch) scanFunction(inner step) (entry step, guarded bool) {
	for s := range g.withoutEarlierIterations(inner) {
		if g.distance > maxDistance || s.inFirstBoot() {
			break
		}
		if s.isEntryOf(inner) {
			return s, guarded
		}
		isBranch := s.isCondition() || s.is(stalls.Range)
		if !isBranch || g.seen[s.Note] || s.Package != inner.Package {
			continue
		}
		g.seen[s.Note] = true
		if s.guards(inner) {
			g.addGuard(s)
			guarded = true
		} else if s.At == g.target.At {
			g.addOtherBranch(s)
		}
	}
	return step{}, guarded
}

// withoutEarlierIterations yields the steps of inner's goroutine backwards from inner, but omits
// the steps of inner's function that belong to an earlier iteration of a loop. Within one
// iteration, line numbers never increase on a backward walk. A step with a higher line number is
// therefore from an earlier iteration. A condition on inner's own line is also omitted.
func (j *journal) withoutEarlierIterations(inner step) iter.Seq[step] {
	return func(yield func(step) bool) {
		line := inner.Line
		for s := range j.backFrom(inner) {
			if s.sameFunc(inner) && !s.is(stalls.Range) && !s.isEntry() {
				isOwnCondition := s.Line == inner.Line && s.isCondition()
				if s.Line > line || isOwnCondition {
					continue
				}
				line = s.Line
			}
			if !yield(s) {
				return
			}
		}
	}
}

// addGuard adds a guard at the current distance, and increases the distance for the next one.
func (g *guardSearch) addGuard(guard step) {
	d := dep{step: guard, distance: g.distance}
	if guard.is(stalls.Exit) && !guard.True {
		d.distance += exitNotTakenPenalty
	}
	g.deps = append(g.deps, d)
	g.distance += outerGuardDistance
}

// addOtherBranch adds a branch that is not a guard, if it is a loop over a map or a decision about
// the server's state. Such a decision may have skipped a write that the target needed.
func (g *guardSearch) addOtherBranch(s step) {
	if s.is(stalls.Range) {
		g.deps = append(g.deps, dep{step: s, distance: localDistance})
	} else if s.isDecision() && slices.ContainsFunc(s.reads(), isState) {
		distance := otherConditionDistance + len(g.deps) // earlier conditions are slightly farther
		g.deps = append(g.deps, dep{step: s, distance: distance, isLeaf: true})
	}
}
