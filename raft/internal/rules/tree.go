package rules

import "6.824/labrpc/labtest/contract"

// An entry identifies a log entry by its index, as AppendEntries counts it, and its term. Terms
// begin with 1, so the zero entry means none.
type entry struct{ index, term int }

func (e entry) String() string { return e.Message().String() }

func (e entry) Message() contract.Message {
	return contract.Say("entry %d of term %d", e.index, e.term)
}

// olderThan reports whether a log that ends with e is less up to date than one that ends with
// other (§5.4.1).
func (e entry) olderThan(other entry) bool {
	return e.term < other.term || (e.term == other.term && e.index < other.index)
}

// A tree holds all logs of a run. It maps each term to the entry before that term's first one.
// That is enough to reconstruct a whole log from its last entry, since a term has one leader,
// which appends to the log that it was elected with (Log Matching, §5.3).
type tree map[int]entry

// termAt returns the term at an index of the log that ends with last. It returns false if that log
// is shorter, or if messages have not shown enough of it.
func (t tree) termAt(last entry, index int) (term int, known bool) {
	for last.index > index {
		before, ok := t[last.term]
		if !ok {
			return 0, false
		} else if before.index < index {
			return last.term, true
		}
		last = before // which has a smaller term
	}
	return last.term, last.index == index
}

// includes reports whether the log that ends with last is known to have e.
func (t tree) includes(last, e entry) bool {
	term, known := t.termAt(last, e.index)
	return known && term == e.term
}

// excludes reports whether the log that ends with last is known not to have e.
func (t tree) excludes(last, e entry) bool {
	term, known := t.termAt(last, e.index)
	return last.index < e.index || (known && term != e.term)
}

// A termCounts has the number of entries of each term in a stored log. Counting needs no knowledge
// of the log's first index, or of whether the log begins with a placeholder.
type termCounts map[int]int

// missing checks that a stored log has the entries after the index covered, up to last. If it has
// too few entries of some term, missing returns the last entry that it should have of that term.
func (t tree) missing(stored termCounts, covered int, last entry) (entry, bool) {
	for last.index > covered && last.term > 0 {
		before, known := t[last.term]
		if !known {
			before = entry{index: last.index - 1}
		}
		if stored[last.term] < last.index-max(before.index, covered) {
			return last, true
		}
		last = before
	}
	return entry{}, false
}
