package quote

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// replySource quotes the last write to a field from which a server has filled its reply, and the
// decision that allowed the write. It reports whether there is one. It is for a wrong answer of
// a protocol that is none of the labs, where the names of fields don't tell which hold data.
func (q *quoter) replySource(c *call) bool {
	if q.service || q.Blamed == 0 || c.replied == 0 {
		return false
	}
	for i := range slices.Backward(q.steps[c.delivered:c.replied]) {
		fill := q.at(c.delivered + i)
		if fill.none() || fill.Kind != stalls.Fill || fill.Owner != c.handler.Owner {
			continue
		}
		if w := q.last(0, fill.index, fill.readsFrom); !w.none() {
			decision := q.outerGuard(w).or(q.guard(w))
			q.add(contract.Say("%s had written to its data", c.To), w, decision)
			return true
		}
	}
	return false
}

// readsFrom reports whether w writes to a field that s reads, or to a struct that has the field.
func (s step) readsFrom(w step) bool {
	return w.Owner == s.Owner && w.writes() && slices.ContainsFunc(strings.Fields(s.Reads),
		func(field string) bool {
			return w.What == field || strings.Contains(s.Code, "."+w.What+"."+field)
		})
}
