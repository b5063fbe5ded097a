package linear

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

// A searchMode selects how much a search reports.
type searchMode int

const (
	resultOnly searchMode = iota // only whether the history is linearizable
	withOrders                   // also the longest linearizations, complete or partial
)

// A searchOutcome is the outcome of a search for a linearization.
type searchOutcome struct {
	result   porcupine.CheckResult
	info     porcupine.LinearizationInfo // set only in the mode withOrders
	isPruned bool                        // whether the search skipped redundant orders
}

// orders returns the complete and partial linearizations that the search found.
func (s searchOutcome) orders() [][]porcupine.Operation {
	var orders [][]porcupine.Operation
	for _, order := range slices.Concat(s.info.PartialLinearizationsOperations()...) {
		if s.isPruned {
			order = removeEndMarker(order)
		}
		unmarkTies(order)
		orders = append(orders, order)
	}
	// Sort for a deterministic result, because porcupine collects the orders in a map.
	slices.SortFunc(orders, func(a, b []porcupine.Operation) int {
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

// alternateSearches runs porcupine's plain search, the pruned search, or both. The pruned search,
// [checker.searchPruned], skips orders in which an unanswered operation has no visible effect.
//
// If many operations are open (unanswered), either search can be far faster than the other. So the
// two take turns, with a step limit that grows in each round. Limiting steps instead of time makes
// the same search finish first on every machine. If neither finishes, the plain search gets the
// remaining time.
func (c *checker) alternateSearches(parts [][]porcupine.Operation, mode searchMode) searchOutcome {
	ops := slices.Concat(parts...)
	if countOpen(ops) <= maxOpenForPlainSearch {
		return c.searchWindowsFirst(c.model, c.model, parts, mode)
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
			return c.searchWindowsFirst(c.model, c.model, parts, mode)
		}
	}
}

// A stepLimit limits the work of a search.
type stepLimit struct {
	steps          int64 // maximum number of model steps and state comparisons
	illegalPerStep int64 // this many rejected steps count as one step; 0 is treated as 1
}

// searchWithLimit looks for a linearization of each partition under model. If the search exceeds
// limit, finished is false and the outcome is not reliable.
func (c *checker) searchWithLimit(limit stepLimit, model porcupine.Model,
	parts [][]porcupine.Operation, mode searchMode) (outcome searchOutcome, finished bool) {
	// The budget is measured in rejected steps. An accepted step or a comparison costs fullCost.
	const illegalCost = 1
	fullCost := max(limit.illegalPerStep, 1)
	var budget atomic.Int64
	budget.Store(limit.steps * fullCost)

	limited := model
	limited.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		remaining := budget.Add(-illegalCost)
		if remaining < 0 {
			return false, nil // Once every step is illegal, porcupine gives up quickly.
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

	outcome = c.searchWindowsFirst(model, limited, parts, mode)
	return outcome, budget.Load() >= 0
}

// runPorcupine runs porcupine on the given partitions. The result is Unknown if the checker's
// deadline passes or the checker is aborted.
func (c *checker) runPorcupine(model porcupine.Model, parts [][]porcupine.Operation,
	mode searchMode) searchOutcome {
	timeout := time.Until(c.deadline)
	if timeout <= 0 || c.abortCtx.Err() != nil {
		return searchOutcome{result: porcupine.Unknown}
	}

	// porcupine has no parameter for a history that is already partitioned. So pass a nil history,
	// and a Partition function that returns parts.
	model.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return parts }
	done := make(chan searchOutcome, 1)
	go func() {
		var outcome searchOutcome
		if mode == withOrders {
			outcome.result, outcome.info = porcupine.CheckOperationsVerbose(model, nil, timeout)
		} else {
			outcome.result = porcupine.CheckOperationsTimeout(model, nil, timeout)
		}
		done <- outcome
	}()

	select {
	case outcome := <-done:
		return outcome
	case <-c.abortCtx.Done():
		return searchOutcome{result: porcupine.Unknown}
	}
}
