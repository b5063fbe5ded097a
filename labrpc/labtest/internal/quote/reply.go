package quote

import (
	"regexp"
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

// consulted quotes how a server has decided on the replies of its peers while a client waited for
// a wrong answer. A protocol with quorums computes its answer there, and not in the handler.
func (q *quoter) consulted(c *call) {
	if q.onRaft || q.Blamed == 0 {
		return
	}
	var decisions []step
	for _, o := range q.calls {
		if o.From != c.To || o.delivered < c.delivered || o.returned == 0 {
			continue
		}
		for i, to := o.returned, min(q.ended(o.returned), c.replied); i < to; i++ {
			if s := q.at(i); !s.none() && s.Owner == c.handler.Owner && s.decides() {
				decisions = append(decisions, s)
			}
		}
	}
	slices.SortFunc(decisions, func(a, b step) int { return b.index - a.index })
	const most = 3
	var best []step
	for _, pattern := range telling {
		for _, s := range decisions {
			if len(best) < most && pattern.MatchString(s.Code) && !q.has(s) &&
				!slices.ContainsFunc(best, s.sameLine) {
				best = append(best, s)
			}
		}
	}
	q.add(contract.Say("%s decided on replies meanwhile, perhaps for another call", c.To), best...)
}

// telling matches conditions, the most telling kind first.
var telling = []*regexp.Regexp{
	// It orders versions or counts votes.
	regexp.MustCompile(`(?i)<[^-]|>|len\(|quorum|majority|(less|newer|older|before|after)\w*\(`),
	// It compares with something other than nil.
	regexp.MustCompile(`[=!]= *([^n ]|n[^i])`),
	// It passes a value to a function, and has no error to check.
	regexp.MustCompile(`^[^=]*\w\([^)][^=]*$`),
}
