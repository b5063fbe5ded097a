package rules

import "fmt"

// An entry is known by its index and term. The index is as AppendEntries counts it. Terms begin
// with 1, so the zero entry stands for none.
type entry struct{ index, term int }

func (e entry) String() string { return fmt.Sprintf("entry %d of term %d", e.index, e.term) }

// olderThan reports whether a log that ends with e is less up to date than one that ends with
// other (§5.4.1).
func (e entry) olderThan(other entry) bool {
	return e.term < other.term || e.term == other.term && e.index < other.index
}

// A tree holds all logs of a run. It maps each term to the entry before that term's first one.
// That is enough to tell a whole log from its last entry, since a term has one leader, who appends
// to the log that it was elected with (Log Matching, §5.3).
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
	return last.index < e.index || known && term != e.term
}

// A census counts the entries of a stored log by their terms. That needs no knowledge of where the
// log begins, or of whether it has a placeholder there.
type census map[int]int

// missing checks a stored log that should have the entries after the index covered, up to last. If
// it has too few of some term, missing returns the last of those that it should have.
func (t tree) missing(stored census, covered int, last entry) (entry, bool) {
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
