package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/runner"
)

// generatedReport is the result of running a suite against generated mutants.
type generatedReport struct {
	flags       *generateFlags
	explainer   *triage.Explainer
	suite, code string // as in a command
	root        string // the directory that diffs apply to

	trials   []*mutants.Trial
	failures map[*mutants.Trial]string // with -v or -shrink
}

// collect runs the campaign and shows its progress.
func (r *generatedReport) collect(ctx context.Context, c *mutants.Campaign,
	out screen.Screen) (err error) {
	var mu sync.Mutex
	r.failures = map[*mutants.Trial]string{}
	meter := progress.Start(out, func(int) string {
		mu.Lock()
		defer mu.Unlock()
		return fmt.Sprintf("%s: %d/%d mutants tried · %s of at most %s of CPU time", r.suite,
			len(r.failures), len(c.Program.Mutants), number.Clock(c.Spent()),
			number.Clock(c.Total))
	})
	defer meter.Stop()
	c.Done = func(t *mutants.Trial) {
		word := out.Paint(screen.Bad, "alive")
		how := survival(t)
		failure := ""
		if t.Test != nil {
			word = out.Paint(screen.Good, "killed")
			how = fmt.Sprintf("by %s of %s", t.Test.Name, t.Test.Binary.Package)
			failure = t.Output
		} else if t.Killer != nil {
			word = out.Paint(screen.Good, "killed")
			how = "by " + t.Killer.Job.Scenario.Name
			if f := t.Killer.First; f != nil {
				how += fmt.Sprint(", seed ", f.Seed)
			}
		}
		how += ", " + number.Seconds(t.CPU)
		if t.Killer != nil && c.Traces != "" {
			failure = r.failure(ctx, t)
		}
		if t.Killer != nil && r.flags.shrink != nil {
			how += "; the report " + quotes[isQuoted(t)]
		}
		meter.Say("%s %s: %s", word, t.Name, how)
		mu.Lock()
		defer mu.Unlock()
		r.failures[t] = failure
	}
	r.trials, err = c.Run(ctx)
	slices.SortFunc(r.trials,
		func(a, b *mutants.Trial) int { return mutate.Compare(a.Mutant, b.Mutant) })
	return err
}

var quotes = map[bool]string{false: "misses the function", true: "quotes the function"}

// isQuoted reports whether the report on a mutant that the suite has killed quotes its function.
func isQuoted(t *mutants.Trial) bool {
	return t.Killer.First != nil && t.QuotedIn(t.Killer.First.Report().Code)
}

// failure returns the report that lab run would print on a killed mutant, without the commands,
// which would run the unmutated code.
func (r *generatedReport) failure(ctx context.Context, t *mutants.Trial) string {
	if t.Killer.First != nil {
		start := time.Now()
		f := runner.FailedSeed{Tally: t.Killer, Failure: t.Killer.First}
		r.explainer.Investigate(ctx, f, triage.Options{Shrink: r.flags.shrink},
			screen.Plain(io.Discard))
		t.CPU += time.Since(start)
	}
	return report.Alone(t.Killer)
}

// survival says what a mutant that was not killed has been through.
func survival(t *mutants.Trial) string {
	switch t.Fate {
	case mutants.Unreached:
		return "not reached"
	case mutants.CutShort:
		if t.Seeds == t.Of {
			return "cut short after " + number.Plural(t.Tests, "other test")
		}
		return fmt.Sprintf("cut short at %s of %s", number.Count(t.Seeds),
			number.Plural(t.Of, "seed"))
	}
	if t.Tests > 0 {
		return fmt.Sprintf("passed %s and %s", number.Plural(t.Seeds, "seed"),
			number.Plural(t.Tests, "test"))
	}
	return "passed " + number.Plural(t.Seeds, "seed")
}

// print prints the survivors, the fates by operator, and a summary; with -v also each mutant's
// diff and failure.
func (r *generatedReport) print(out screen.Screen, c *mutants.Campaign) {
	survivors := table.New(table.Column{Head: "alive"}, table.Column{Head: "line", Right: true},
		table.Column{Head: "source", Gives: 24}, table.Column{Head: "change", Gives: 20},
		table.Column{Head: "result"})
	fates := map[string]map[mutants.Fate]int{"all": {}}
	for _, operator := range mutate.Operators {
		fates[operator] = map[mutants.Fate]int{}
	}
	quoted := map[bool]int{}
	alive := 0
	for _, t := range r.trials {
		fates["all"][t.Fate]++
		if t.Fate == mutants.Untried {
			continue
		}
		fates[t.Operator][t.Fate]++
		scenario := ""
		if t.Killer != nil {
			quoted[isQuoted(t)]++
			scenario = t.Killer.Job.Scenario.Name
		} else if t.Test == nil {
			alive++
			survivors.Row(t.Name, t.Line, screen.Cut(t.Source(), 60), screen.Cut(t.Change, 50),
				survival(t))
		}
		if r.flags.verbose {
			fmt.Fprintf(out, "\n%s%s%s", t.Diff(r.root), r.failures[t],
				out.Command(contract.AgainField, r.again(t.Name, scenario)))
		}
	}
	if alive > 0 {
		fmt.Fprintln(out)
		survivors.Print(out)
		fmt.Fprintf(out, "\nA survivor is a harmless change, or a bug that the tests miss.\n%s",
			out.Command(contract.AgainField, r.again("NAME", "")))
	}
	columns := []table.Column{{Head: "operator"}}
	for head := range strings.SplitSeq("killed,survived,cut short,not reached", ",") {
		columns = append(columns, table.Column{Head: head, Right: true})
	}
	sums := table.New(columns...)
	for _, operator := range append(slices.Clone(mutate.Operators), "all") {
		if n := fates[operator]; len(n) > 0 {
			sums.Row(operator, n[mutants.Killed], n[mutants.Survived], n[mutants.CutShort],
				n[mutants.Unreached])
		}
	}
	fmt.Fprintln(out)
	sums.Print(out)
	fmt.Fprintln(out)
	r.printSummary(out, c, fates["all"], quoted)
}

func (r *generatedReport) printSummary(out screen.Screen, c *mutants.Campaign,
	all map[mutants.Fate]int, quoted map[bool]int) {
	for _, m := range c.Program.Broken {
		fmt.Fprintf(out, "left out %s: it or a mutant near it does not compile\n", m.Name)
	}
	if n := all[mutants.CutShort]; n > 0 {
		fmt.Fprintf(out, "%s had less than a lab run: see -cpu-each (%v) and -cpu.\n",
			number.Plural(n, "mutant"), c.Each.Round(time.Second/10))
	}
	if n := all[mutants.Untried]; n > 0 && c.Spent() >= c.Total {
		fmt.Fprintf(out, "-cpu %v was over before the last %s.\n", c.Total,
			number.Plural(n, "mutant"))
	} else if n > 0 {
		fmt.Fprintf(out, "Interrupted before the last %s.\n", number.Plural(n, "mutant"))
	}
	killed := all[mutants.Killed]
	tried := len(r.trials) - all[mutants.Untried]
	bySuite := quoted[false] + quoted[true]
	if killed > bySuite {
		fmt.Fprintf(out, "The suite has killed %d, and the other tests %d.\n", bySuite,
			killed-bySuite)
	}
	if bySuite > 0 && r.flags.shrink != nil {
		fmt.Fprintf(out,
			"The report quotes a line of the changed function for %d of %d (%d %%).\n",
			quoted[true], bySuite, 100*quoted[true]/bySuite)
	}
	fmt.Fprintf(out, "%s: %d of %s killed (%d %%) in %s of CPU time\n", r.suite, killed,
		number.Plural(tried, "mutant"), 100*killed/max(1, tried), number.Seconds(c.Spent()))
}
