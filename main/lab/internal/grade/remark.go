package grade

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// meanings has the words for a class of failure. In a gradebook, "late" would be read as a late
// submission.
var meanings = map[contract.Class]string{"late": "runs out of processor time",
	"exit": "exits its process", "memory": "runs out of memory", "race": "has a data race",
	contract.Panic: "panics", contract.Freeze: "hangs or spins",
	contract.Leak: "leaves goroutines behind", contract.Differs: "differs from run to run"}

// remark says in a line what is worth knowing beside the points.
func (r *Report) remark() string {
	if r.Problem != "" {
		line, _, _ := strings.Cut(strings.TrimSpace(r.Problem), "\n")
		if r.Refused {
			line = "refused: " + line
		}
		return strings.Join(append([]string{line}, r.Remarks...), "; ")
	}
	var facts, flaky []string
	if r.Undecided > 0 {
		facts = append(facts, r.Range())
	}
	facts = append(facts, r.byReason("could not check the code", Unchecked)...)
	for _, p := range r.Parts {
		for _, t := range p.Tests {
			switch how := meanings[t.Class]; {
			case t.Result == Flaky:
				flaky = append(flaky, t.Name)
			case how != "" && !slices.Contains(facts, how):
				facts = append(facts, how)
			}
		}
	}
	if len(flaky) > 0 {
		facts = append(facts, "flaky: "+strings.Join(flaky, ", "))
	}
	facts = append(facts, r.byReason("did not run and earned nothing", Unwritten, Blocked)...)
	return strings.Join(append(facts, r.Remarks...), "; ")
}

// Range says between which points a grade lies that is partly undecided.
func (r *Report) Range() string {
	return fmt.Sprintf("no grade, you decide: between %s and %s points", Number(r.Points),
		Number(min(r.Points+r.Undecided, r.Of)))
}

// Uncounted says which tests are no part of the grade, "" if there are none.
func (r *Report) Uncounted() string {
	return strings.Join(r.byReason("did not run and did not count", Skipped), "; ")
}

// byReason returns a phrase for each reason why tests have one of some results.
func (r *Report) byReason(what string, results ...Result) (phrases []string) {
	var reasons []string
	tests, parts := map[string][]string{}, map[string][]string{}
	ran := map[string]bool{} // by reason
	for _, p := range r.Parts {
		for _, t := range p.Tests {
			if !slices.Contains(results, t.Result) {
				continue
			}
			why := cmp.Or(strings.TrimPrefix(t.Why, NotRun), string(t.Result))
			if tests[why] == nil {
				reasons = append(reasons, why)
			}
			ran[why] = ran[why] || t.Seeds > 0
			tests[why], parts[why] = append(tests[why], t.Name), append(parts[why], p.Title())
		}
	}
	for _, why := range reasons {
		which := strings.Join(tests[why], ", ")
		if n := len(tests[why]); n > 3 {
			which = fmt.Sprintf("%d tests of %s", n,
				strings.Join(slices.Compact(parts[why]), ", "))
		}
		said := what
		if ran[why] {
			said = strings.TrimPrefix(what, "did not run and ")
		}
		phrases = append(phrases, fmt.Sprintf("%s %s (%s)", which, said, why))
	}
	return phrases
}
