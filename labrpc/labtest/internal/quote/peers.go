package quote

import (
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// ownAgreement reports whether the failure is a wrong answer of servers that agree without Raft.
func (q *quoter) ownAgreement() bool { return !q.onRaft && q.Blamed != 0 }

// A basis is what such a server has relied on for an answer. At most one field is set.
type basis struct {
	consulted  []step // see [journal.consulted]
	permission step   // see [quoter.permission]
}

func (q *quoter) basisOf(c *call) (b basis) {
	if !q.ownAgreement() {
		return b
	}
	if b.consulted = q.consulted(c); len(b.consulted) == 0 {
		b.permission = q.permission(c)
	}
	return b
}

// agreement quotes why such a server mistook a wrong answer for the agreed one. If it has asked
// its peers, it computed the answer from their replies. If it has answered alone, it trusted its
// own copy, or an earlier request was confirmed too soon.
func (q *quoter) agreement(c *call, b basis) {
	if !q.ownAgreement() {
		return
	}
	if len(b.consulted) > 0 {
		q.add(contract.Say("%s decided on replies meanwhile, perhaps for another call", c.To),
			q.mostTelling(b.consulted)...)
		return
	}
	w := q.permitted(c, b.permission)
	q.wrote(w, q.guard(w))
	earlier := slices.DeleteFunc(slices.Clone(q.calls), func(o *call) bool {
		return !fault.IsClient(o.From) || o.handler.none() || o.replied > c.delivered
	})
	slices.SortFunc(earlier, func(a, b *call) int { return b.replied - a.replied })
	for _, o := range earlier {
		if steps := q.consulted(o); len(steps) > 0 {
			q.add(contract.Say("for an earlier %s of %s, %s decided on replies", o.name(), o.From,
				o.To), q.mostTelling(steps)...)
			return
		}
	}
}

// permission returns the test of its state with which a server has answered alone, such as that
// of a lease or of a flag that says that its copy is valid. Any goroutine may have made it.
func (q *quoter) permission(c *call) step {
	var test step
	for i := max(c.delivered, q.began(c.replied)); i < c.replied; i++ {
		switch s := q.at(i); {
		case s.none() || s.Owner != c.handler.Owner:
		case s.decides() && s.What != "":
			test = s
		case s.Kind == stalls.Fill && !test.none():
			return test // later tests did not lead to the reply
		}
	}
	return test
}

// permitted returns the last write to a field that [quoter.permission] reads. A field that has
// changed as the call arrived, such as a queue of requests, does not count.
func (q *quoter) permitted(c *call, test step) step {
	if test.none() {
		return test
	}
	arrived := min(q.ended(c.delivered), c.replied)
	fields := slices.DeleteFunc(strings.Fields(test.What), func(field string) bool {
		return q.written(test.Owner, field, arrived).index > c.delivered
	})
	return q.last(0, test.index, func(s step) bool {
		sets := s.writes() || s.Kind == stalls.Local && constructor.MatchString(s.Func)
		return s.Owner == test.Owner && sets && slices.Contains(fields, s.What)
	})
}

// consulted returns a server's decisions on the replies of its peers, from the arrival of a call
// until its answer, the latest first. A peer's request in the answer's instant counts as a reply.
func (j *journal) consulted(c *call) (decisions []step) {
	first, _ := slices.BinarySearchFunc(j.calls, c.delivered,
		func(o *call, index int) int { return o.delivered - index })
	for _, o := range j.calls[first:] {
		if o.delivered >= c.replied {
			break
		}
		var from int
		switch {
		case o.From == c.To && o.returned > 0:
			from = o.returned
		case o != c && o.To == c.To && !fault.IsClient(o.From) && j.ended(o.delivered) > c.replied:
			from = o.delivered
		default:
			continue
		}
		to := min(j.ended(from), c.replied)
		decisions = append(decisions, j.decisions(c.handler, from, to)...)
	}
	slices.SortFunc(decisions, func(a, b step) int { return b.index - a.index })
	return decisions
}

// mostTelling picks a few decisions that are not quoted yet.
func (q *quoter) mostTelling(decisions []step) (best []step) {
	const most = 3
	for _, pattern := range telling {
		for _, s := range decisions {
			if len(best) < most && pattern.MatchString(emptiness.ReplaceAllString(s.Code, "")) &&
				!q.has(s) && !slices.ContainsFunc(best, s.sameLine) {
				best = append(best, s)
			}
		}
	}
	return best
}

// emptiness matches a test of whether a list is empty, which counts no votes.
var emptiness = regexp.MustCompile(`len\([\w.]+\) *(>|[=!]=) *0`)

// telling matches conditions, the most telling kind first.
var telling = []*regexp.Regexp{
	// It orders versions or counts votes.
	regexp.MustCompile(`(?i)<[^-]|>|len\(|quorum|majority|(less|newer|older|before|after)\w*\(`),
	// It compares with something other than nil.
	regexp.MustCompile(`[=!]= *([^n ]|n[^i])`),
	// It passes a value to a function, and has no error to check.
	regexp.MustCompile(`^[^=]*\w\([^)][^=]*$`),
}
