package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/number"
	"6.824/main/lab/internal/evidence"
	"6.824/main/lab/internal/runner"
)

// The largest traces that are examined, in bytes: of any failure, and of one that gets hints.
const (
	maxGrouped = 4 << 20
	maxHinted  = 64 << 20
)

// findings returns the evidence in a failure's trace, if the trace exists and is not too large.
func findings(f *runner.Failure, maxSize int64) []evidence.Finding {
	if info, err := os.Stat(f.Trace()); err != nil || info.Size() > maxSize {
		return nil
	}
	t, err := trace.Read(f.Trace())
	switch {
	case err != nil:
		return nil
	case t.Footer != nil && t.Footer.Check != f.Check && t.Footer.Check != f.Rule():
		return nil // another run's trace
	case f.Shrunk != nil && !f.Shrunk.Stopped:
		return evidence.FindInShrunk(t)
	}
	return evidence.Find(t)
}

// diagnose sets the cause of each scenario's first failure, where its trace shows one.
func (h hinter) diagnose(ctx context.Context, tallies []*runner.Tally) {
	failed := runner.MostTelling(tallies)
	guides := map[string]*guide{}
	for _, t := range failed {
		if len(failed) < 2 || ctx.Err() != nil {
			return
		}
		sc := t.Job.Scenario
		if guides[sc.Suite] == nil {
			g, err := loadGuide(h.catalog, sc.Suite)
			if err != nil {
				return // group the failures by their symptoms instead
			}
			guides[sc.Suite] = g
		}
		likely := guides[sc.Suite].likely(t.First, findings(t.First, maxGrouped))
		if len(likely) > 0 && likely[0].Seen != nil {
			t.First.Cause = likely[0].Name
		}
	}
}

// reported returns a tally for each of the n most telling causes, that one first.
func reported(tallies []*runner.Tally, n int) (all []*runner.Tally) {
	for _, g := range runner.Groups(tallies) {
		all = append(all, g[0])
	}
	return all[:min(n, len(all))]
}

// alike returns the lines about the other scenarios of a group, of which it names at most n.
func alike(g runner.Group, n int) string {
	if len(g) < 2 {
		return ""
	}
	seeds, rules, others := 0, []string{g[0].First.Rule()}, ""
	for _, t := range g[1:] {
		seeds += t.Failed
		// Another rule may have broken for another bug, which the shared evidence must not hide.
		rule := t.First.Rule()
		if rule != "" && !slices.Contains(rules, rule) && len(rules) <= n {
			rules = append(rules, rule)
			others += fmt.Sprintf("; %s breaks another rule: %s", t.Job.Scenario.Name, rule)
		}
	}
	return wrappedField("also", fmt.Sprintf("%s of %s, probably for the same cause: %s%s",
		number.Plural(seeds, "seed"), number.Plural(len(g)-1, "more scenario"),
		firstSeeds(g[1:], n), others))
}

// firstSeeds names the first n of some failed scenarios, each with its first failing seed.
func firstSeeds(failed []*runner.Tally, n int) string {
	var names []string
	for _, t := range failed[:min(n, len(failed))] {
		names = append(names, fmt.Sprintf("%s(%d)", t.Job.Scenario.Name, t.First.Seed))
	}
	if slices.Sort(names); len(failed) > n {
		names = append(names, "…")
	}
	return strings.Join(names, " ")
}
