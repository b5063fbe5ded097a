package grade

import (
	"cmp"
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
		facts = append(facts, r.Range(nil))
	}
	facts = append(facts, r.byReason(nil, "%s could not check the code (%s)", "", Unchecked)...)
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
	facts = append(facts, r.byReason(nil, "%s did not run and earned nothing (%s)",
		"%s earned nothing (%s)", Unwritten, Blocked)...)
	return strings.Join(append(facts, r.Remarks...), "; ")
}

// Range says between which points a grade lies that is partly undecided.
func (r *Report) Range(lang contract.Translation) string {
	return contract.Say("no grade, you decide: between %s and %s points", Number(r.Points),
		Number(min(r.Points+r.Undecided, r.Of))).In(lang)
}

// BeyondAPI is why a test of what only our own implementations can do is skipped.
const BeyondAPI = "it needs more than the course's API"

// Uncounted says which tests are no part of the grade, "" if there are none.
func (r *Report) Uncounted(lang contract.Translation) string {
	return strings.Join(r.byReason(lang, "%s did not run and did not count (%s)",
		"%s did not count (%s)", Skipped), "; ")
}

// uncountedForAuthor is Uncounted without the tests that our assignments don't mention.
func (r *Report) uncountedForAuthor(lang contract.Translation) string {
	var told Report
	for _, p := range r.Parts {
		p.Tests = slices.DeleteFunc(slices.Clone(p.Tests),
			func(t Test) bool { return r.NoCourse && t.Why == BeyondAPI })
		told.Parts = append(told.Parts, p)
	}
	return told.Uncounted(lang)
}

// byReason returns a phrase for each reason why tests have one of some results. Its format
// takes the tests and the reason; ifRan is the format for tests that have run some seeds.
func (r *Report) byReason(lang contract.Translation, format, ifRan string, results ...Result) (
	phrases []string) {
	var reasons []string
	tests := map[string][]string{}
	parts := map[string][]string{}
	ran := map[string]bool{} // by reason
	for _, p := range r.Parts {
		for _, t := range p.Tests {
			if !slices.Contains(results, t.Result) {
				continue
			}
			why := cmp.Or(strings.TrimPrefix(t.why(lang), NotRun), string(t.Result))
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
			which = contract.Say("%d tests of %s", n,
				strings.Join(slices.Compact(parts[why]), ", ")).In(lang)
		}
		said := contract.Say(format, which, why)
		if ran[why] && ifRan != "" {
			said = contract.Say(ifRan, which, why)
		}
		phrases = append(phrases, said.In(lang))
	}
	return phrases
}
