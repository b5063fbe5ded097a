package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file merges a failure's quotes with the quote about a long wait for a lock, which comes
// from [stalls.Director.ExplainLockWait].

// WithLocks returns a copy of quotes to which locks, the quote about the lock wait, is added. Any
// quote that shares a source line with locks is removed. locks comes first if kind is
// [contract.Liveness], and otherwise last.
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

// LocksMatterOn reports whether a wait for a lock on node can be relevant to a liveness failure.
// quotes holds the failure's quotes. They may begin with a preface: a quote without source lines,
// whose heading says which nodes wait for which. If so, a member of a replica group is relevant
// only if the preface names a node of that group. In all other cases, the node is relevant.
func LocksMatterOn(quotes []contract.Quote, node string) bool {
	hasPreface := len(quotes) > 0 && quotes[0].Lines == nil
	if !hasPreface || groupOf(node) == noGroup {
		return true
	}
	return hasArgument(quotes[0].Heading,
		func(name string) bool { return groupOf(name) == groupOf(node) })
}

// hasArgument reports whether match accepts the text of m, or the text of any argument nested in
// m.
func hasArgument(m contract.Message, match func(string) bool) bool {
	return match(m.Text) || slices.ContainsFunc(m.Args,
		func(arg contract.Message) bool { return hasArgument(arg, match) })
}
