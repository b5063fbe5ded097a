package linear

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/anishathalye/porcupine"
)

// A searchMode selects how much a search reports.
type searchMode int

const (
	resultOnly searchMode = iota // only whether the history is linearizable
	withOrders                   // also the longest linearizations; for one partition only
)

// A searchOutcome is the outcome of a search for a linearization.
type searchOutcome struct {
	result   porcupine.CheckResult
	paths    []*path // set only in the mode withOrders
	isPruned bool    // whether the search skipped redundant orders
}

// orders returns the complete and partial linearizations that the search found.
func (s searchOutcome) orders() [][]porcupine.Operation {
	var orders [][]porcupine.Operation
	for _, p := range s.paths {
		order := p.operations()
		if s.isPruned {
			order = removeEndMarker(order)
		}
		unmarkTies(order)
		orders = append(orders, order)
	}
	slices.SortStableFunc(orders, func(a, b []porcupine.Operation) int {
		return slices.CompareFunc(a, b, func(x, y porcupine.Operation) int {
			return cmp.Or(cmp.Compare(x.Call, y.Call), cmp.Compare(x.ClientId, y.ClientId),
				cmp.Compare(x.Return, y.Return))
		})
	})
	return orders
}

// longestOrder returns the longest linearization, complete or partial, that a search found.
func longestOrder(outcome searchOutcome) []porcupine.Operation {
	var longest []porcupine.Operation
	for _, order := range outcome.orders() {
		if len(order) > len(longest) {
			longest = order
		}
	}
	return longest
}

// search looks for a linearization of each partition in parts.
func (c *checker) search(parts [][]porcupine.Operation, mode searchMode) searchOutcome {
	// In a tie, a client's call has the same timestamp as its previous return. Keeping the two
	// operations in order requires a wrapped model.
	if marked, hasTies := markTies(parts); hasTies {
		return c.tieChecker().alternateSearches(marked, mode)
	}
	return c.alternateSearches(parts, mode)
}

// The parameters of alternateSearches.
const (
	maxOpenForPlainSearch = 4         // with more open operations, the pruned search is tried too
	initialStepsPerOp     = 200       // the first round's step limit, per operation
	stepGrowthFactor      = 4         // multiplies the step limit after each round
	maxStepsPerRound      = 4_000_000 // the step limit beyond which the rounds end
)

// alternateSearches runs the plain search, the pruned search, or both. The pruned search,
// [checker.searchPruned], skips orders in which an unanswered operation has no visible effect.
//
// If many operations are open (unanswered), either search can be far faster than the other. So the
// two take turns, with a step limit that grows in each round. Limiting steps instead of time makes
// the same search finish first on every machine. If neither finishes, the plain search gets the
// remaining time.
func (c *checker) alternateSearches(parts [][]porcupine.Operation, mode searchMode) searchOutcome {
	ops := slices.Concat(parts...)
	if countOpen(ops) <= maxOpenForPlainSearch {
		return c.searchParts(c.model, c.model, parts, mode)
	}
	steps := int64(initialStepsPerOp * len(ops))
	for {
		if outcome, ok := c.searchWithLimit(stepLimit{steps: steps}, c.model, parts, mode); ok {
			return outcome
		}
		if outcome, ok := c.searchPruned(steps, parts, mode); ok {
			return outcome
		}
		steps *= stepGrowthFactor
		if steps > maxStepsPerRound {
			return c.searchParts(c.model, c.model, parts, mode)
		}
	}
}

// A stepLimit limits the work of a search.
type stepLimit struct {
	steps          int64 // maximum number of model steps and state comparisons
	illegalPerStep int64 // this many rejected steps count as one step; 0 is treated as 1
}

// apply returns a copy of model that rejects every step once the limit is exceeded, which ends a
// search quickly. exceeded reports whether that has happened.
func (l stepLimit) apply(model porcupine.Model) (limited porcupine.Model, exceeded func() bool) {
	// The budget is measured in rejected steps. An accepted step or a comparison costs fullCost.
	const illegalCost = 1
	fullCost := max(l.illegalPerStep, 1)
	var budget atomic.Int64
	budget.Store(l.steps * fullCost)

	limited = model
	limited.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		remaining := budget.Add(-illegalCost)
		if remaining < 0 {
			return false, nil
		}
		legal, next := model.StepContext(ctx, state, input, output)
		if legal {
			budget.Add(-(fullCost - illegalCost))
		}
		return legal, next
	}
	limited.Equal = func(a, b any) bool {
		budget.Add(-fullCost)
		return model.Equal(a, b)
	}
	return limited, func() bool { return budget.Load() < 0 }
}

// searchWithLimit looks for a linearization of each partition under model. If the search exceeds
// limit, finished is false and the outcome is not reliable.
func (c *checker) searchWithLimit(limit stepLimit, model porcupine.Model,
	parts [][]porcupine.Operation, mode searchMode) (outcome searchOutcome, finished bool) {
	limited, exceeded := limit.apply(model)
	outcome = c.searchParts(model, limited, parts, mode)
	return outcome, !exceeded()
}

// searchParts searches the partitions concurrently until one fails. The result is Unknown if the
// checker's deadline passes or the checker is aborted.
//
// A long partition is first searched window by window, with windowModel. If that fails, the whole
// partition is searched with fullModel. There are two models because fullModel may enforce a step
// limit, which the windows must not use up.
func (c *checker) searchParts(windowModel, fullModel porcupine.Model,
	parts [][]porcupine.Operation, mode searchMode) searchOutcome {
	ctx, cancel := context.WithDeadline(c.abortCtx, c.deadline)
	defer cancel()
	outcomes := make(chan searchOutcome, len(parts))
	for _, part := range parts {
		part := slices.Clone(part) // The goroutine may outlive this call.
		go func() {
			useWindows := mode == resultOnly && len(part) > windowSize
			if useWindows && linearizesByWindows(ctx, windowModel, part) {
				outcomes <- searchOutcome{result: porcupine.Ok}
				return
			}
			outcomes <- searchWhole(ctx, fullModel, part, mode)
		}()
	}

	outcome := searchOutcome{result: porcupine.Ok}
	for range parts {
		select {
		case outcome = <-outcomes:
		case <-ctx.Done(): // The model's Step may never return.
			outcome = searchOutcome{result: porcupine.Unknown}
		}
		if outcome.result != porcupine.Ok {
			break
		}
	}
	return outcome
}

// searchWhole looks for a linearization of one partition, without windows.
func searchWhole(ctx context.Context, model porcupine.Model, part []porcupine.Operation,
	mode searchMode) searchOutcome {
	w := newWalk(model, part)
	if mode == resultOnly {
		return searchOutcome{result: w.extendTo(ctx, len(part))}
	}
	w.longest = map[*event]*path{}
	outcome := searchOutcome{result: w.extendTo(ctx, len(part))}
	switch outcome.result {
	case porcupine.Ok:
		outcome.paths = []*path{w.path}
	case porcupine.Illegal:
		isListed := map[*path]bool{nil: true}
		for e := w.unplaced.next; e != w.unplaced; e = e.next {
			if p := w.longest[e]; !isListed[p] {
				isListed[p] = true
				outcome.paths = append(outcome.paths, p)
			}
		}
	}
	return outcome
}
