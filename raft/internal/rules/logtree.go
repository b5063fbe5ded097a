package rules

import (
	"6.824/labrpc/labtest/contract"
	"6.824/raft/internal/property"
)

// An entry identifies a log entry by its index, as AppendEntries counts it, and its term. Terms
// begin with 1, so the term 0 means that there is no entry.
type entry struct{ index, term int }

func (e entry) String() string { return e.Message().String() }

// Message names the entry in a report, in a form that can be translated.
func (e entry) Message() contract.Message { return property.Entry(e.index, e.term) }

// olderThan reports whether a log that ends with e is less up to date than a log that ends with
// other (§5.4.1).
func (e entry) olderThan(other entry) bool {
	if e.term != other.term {
		return e.term < other.term
	}
	return e.index < other.index
}

// A logTree holds all logs of a run. It maps each term to the entry that precedes the term's first
// entry. That is enough to reconstruct a whole log from its last entry, since a term has one
// leader, which appends to the log that it was elected with (Log Matching, §5.3).
//
// For example, a log whose entries have the terms 1, 1, 3 maps term 1 to {index: 0, term: 0}, and
// term 3 to {index: 2, term: 1}.
type logTree map[int]entry

// termAt returns the term at an index of the log that ends with last. It returns false if that log
// is shorter, or if messages have not shown enough of it.
func (t logTree) termAt(last entry, index int) (term int, known bool) {
	for last.index > index {
		parent, ok := t[last.term]
		if !ok {
			return 0, false
		}
		if parent.index < index {
			return last.term, true
		}
		last = parent // a parent has a smaller term, so the loop ends
	}
	return last.term, last.index == index
}

// includes reports whether the log that ends with last is known to have e.
func (t logTree) includes(last, e entry) bool {
	term, known := t.termAt(last, e.index)
	return known && term == e.term
}

// excludes reports whether the log that ends with last is known not to have e.
func (t logTree) excludes(last, e entry) bool {
	if last.index < e.index {
		return true
	}
	term, known := t.termAt(last, e.index)
	return known && term != e.term
}

// A termCounts maps each term to the number of its entries in a stored log. Counting needs no
// knowledge of the log's first index, or of whether the log begins with a placeholder.
type termCounts map[int]int

// findMissing compares a stored log with the log that ends with last, ignoring the entries up to
// snapshotEnd. If the stored log has too few entries of some term, findMissing returns the last
// entry that it should have of that term, and true.
func (t logTree) findMissing(stored termCounts, snapshotEnd int, last entry) (entry, bool) {
	for last.index > snapshotEnd && last.term > 0 {
		parent, known := t[last.term]
		if !known {
			parent = entry{index: last.index - 1} // expect only last itself
		}
		expected := last.index - max(parent.index, snapshotEnd)
		if stored[last.term] < expected {
			return last, true
		}
		last = parent
	}
	return entry{}, false
}

// describeMissing describes the result of [logTree.findMissing], for a sentence that has already
// named last. Counting can't tell which entry of a term is missing.
func describeMissing(missing, last entry) contract.Message {
	if missing == last {
		return contract.Say("that entry, or an earlier one of its term")
	}
	return contract.Say("%v, or an earlier one of that term", missing)
}
