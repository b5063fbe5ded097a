package quote

import (
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// agreement quotes why a server without Raft took a wrong answer for the agreed one. If it has
// asked its peers, it computed the answer from their replies. If it has answered alone, it trusted
// its own copy, or an earlier request was confirmed too soon.
func (q *quoter) agreement(c *call) {
	if q.onRaft || q.Blamed == 0 {
		return
	}
	if steps := q.consulted(c); len(steps) > 0 {
		q.add(contract.Say("%s decided on replies meanwhile, perhaps for another call", c.To),
			steps...)
		return
	}
	if w := q.permission(c); !w.none() {
		q.wrote(w, q.guard(w))
	}
	for _, o := range slices.Backward(q.calls) {
		if !fault.IsClient(o.From) || o.handler.none() || o.replied > c.delivered {
			continue
		}
		if steps := q.consulted(o); len(steps) > 0 {
			q.add(contract.Say("%s had decided on replies before it answered %s of %s", o.To,
				o.name(), o.From), steps...)
			return
		}
	}
}

// permission returns the last write to the state that a server has tested as it answered, such as
// a lease or a flag that says that its copy is valid.
func (j *journal) permission(c *call) step {
	own := func(s step) bool { return s.Owner == c.handler.Owner }
	test := j.last(max(c.delivered, j.began(c.replied)), c.replied,
		func(s step) bool { return own(s) && s.decides() && s.What != "" })
	if test.none() {
		return test
	}
	fields := slices.DeleteFunc(strings.Fields(test.What), bookkeeping.MatchString)
	return j.last(0, test.index, func(s step) bool {
		sets := s.writes() || s.Kind == stalls.Local && constructor.MatchString(s.Func)
		return own(s) && sets && slices.Contains(fields, s.What)
	})
}

// consulted returns a server's most telling decisions on the replies of its peers, from the
// arrival of a call until its answer.
func (q *quoter) consulted(c *call) (best []step) {
	var decisions []step
	first, _ := slices.BinarySearchFunc(q.calls, c.delivered,
		func(o *call, index int) int { return o.delivered - index })
	for _, o := range q.calls[first:] {
		if o.delivered >= c.replied {
			break
		} else if o.From != c.To || o.returned == 0 {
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
