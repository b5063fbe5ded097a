package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file merges a failure's quotes with the quote about a long wait for a lock, which comes
// from [stalls.Director.ExplainLockWait].

// WithLocks returns quotes with the quote about locks added, and without the quotes that repeat
// one of its lines. The quote about locks comes first for a liveness failure, and otherwise last.
func WithLocks(quotes []contract.Quote, locks contract.Quote,
	kind contract.Kind) []contract.Quote {
	isRepeated := func(l contract.SourceLine) bool {
		place := stalls.Place{File: l.File, Line: l.Line, Code: l.Code}
		return stalls.ContainsPlace(locks.Lines, place)
	}
	quotes = slices.DeleteFunc(slices.Clone(quotes),
		func(q contract.Quote) bool { return slices.ContainsFunc(q.Lines, isRepeated) })
	if kind == contract.Liveness {
		return slices.Insert(quotes, 0, locks)
	}
	return append(quotes, locks)
}

// LocksMatterOn reports whether a node's locks can matter to the liveness failure that quotes
// explain. If the quotes begin with a preface that says who waits for whom, only the replica
// groups that it names matter. Otherwise every node does.
func LocksMatterOn(quotes []contract.Quote, node string) bool {
	hasPreface := len(quotes) > 0 && quotes[0].Lines == nil
	if !hasPreface || groupOf(node) == noGroup {
		return true
	}
	return hasArgument(quotes[0].Heading,
		func(name string) bool { return groupOf(name) == groupOf(node) })
}

// hasArgument reports whether a message has an argument, at any depth, whose text matches.
func hasArgument(m contract.Message, match func(string) bool) bool {
	return match(m.Text) || slices.ContainsFunc(m.Args,
		func(arg contract.Message) bool { return hasArgument(arg, match) })
}
