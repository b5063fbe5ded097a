package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/mutants"
)

// mutantReport is the result of running a suite against its mutants.
type mutantReport struct {
	suite    string
	mutants  []*mutants.Mutant
	verdicts []*mutants.Verdict // nil for mutants that did not run
	took     time.Duration
	hints    hintScore // empty without -hints
	unlisted []string  // with -hints, the killed mutants that no mistake of the hints lists
	saved    string    // the file that the missing seeds have been saved in; "" if they have not
}

// failed reports whether a mutant survived or could not run, the reference failed, or the tiers
// or the hints lack something for a mutant.
func (r *mutantReport) failed() bool {
	for _, v := range r.verdicts {
		if v != nil && !v.Killed() {
			return true
		}
	}
	return len(r.alarms()) > 0 || len(r.unlisted) > 0 || (len(r.missing()) > 0 && r.saved == "")
}

// missing returns the seeds that go test lacks to kill the mutants.
func (r *mutantReport) missing() (seeds []tier.Seed) {
	for _, v := range r.verdicts {
		if v != nil && v.Missing != nil {
			seeds = append(seeds, *v.Missing)
		}
	}
	return seeds
}

// saveSeeds records the missing seeds for the package in dir.
func (r *mutantReport) saveSeeds(dir string) error {
	if len(r.missing()) == 0 {
		return nil
	}
	r.saved = filepath.Join(dir, tier.SeedsFile)
	return mutants.SaveSeeds(r.saved, r.missing())
}

// printTiers prints the mutants that only the long tier kills, and the seeds that go test lacks, or
// lacked before they were saved.
func (r *mutantReport) printTiers(out screen.Screen) {
	heading := "\nOnly the long tier kills:\n"
	for _, v := range r.verdicts {
		if v != nil && v.OnlyLong {
			fmt.Fprintf(out, "%s  %s\n", heading, v.Mutant.Name)
			heading = ""
		}
	}
	missing := r.missing()
	if len(missing) == 0 {
		return
	}
	fmt.Fprintln(out)
	if r.saved != "" {
		fmt.Fprintf(out, "recorded %s in %s\n", number.Plural(len(missing), "seed"), r.saved)
		return
	}
	for _, s := range missing {
		fmt.Fprintf(out, "%s %s: a plain go test does not run seed %d of %s\n",
			out.Paint(screen.Bad, "MISSED"), s.Why, s.Seed, s.Test)
	}
	fmt.Fprint(out, out.Command("record", shell.Join("lab", "mutants", r.suite, "-save")))
}

// alarms returns the seeds that the reference itself failed, as commands.
func (r *mutantReport) alarms() []string {
	var all []string
	for _, v := range r.verdicts {
		if v != nil {
			all = append(all, v.Alarms...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// mutantStatus describes a mutant's result in a few words.
type mutantStatus struct {
	word string
	table.Cell
}

func statusOf(v *mutants.Verdict) mutantStatus {
	switch {
	case v.Err != nil:
		line, _, _ := strings.Cut(v.Err.Error(), "\n")
		return mutantStatus{"error", table.Cell{Text: line, Style: screen.Bad}}
	case v.Killer == "":
		return mutantStatus{"alive", table.Cell{Text: fmt.Sprintf("survived %s",
			number.Plural(v.Runs, "seed")), Style: screen.Bad}}
	case !v.Expected:
		return mutantStatus{"killed", table.Cell{Text: fmt.Sprintf("by %s, seed %d (not by %s)",
			v.Killer, v.Seeds, strings.Join(v.Mutant.KilledBy, ", ")), Style: screen.Good}}
	}
	return mutantStatus{"killed", table.Cell{Text: fmt.Sprintf("by %s, seed %d", v.Killer, v.Seeds),
		Style: screen.Good}}
}

// print prints a row per mutant, the problems, and a summary; with failures also the failure that
// killed each mutant.
func (r *mutantReport) print(out screen.Screen, failures bool) {
	t := table.New(
		table.Column{Head: "mutant", Gives: 16}, table.Column{Head: "breaks", Gives: 20},
		table.Column{Head: "killed by", Gives: 16},
		table.Column{Head: "seeds", Right: true}, table.Column{Head: "time", Right: true})
	var killed []int // the seeds that it took
	untried := 0
	for i, v := range r.verdicts {
		m := r.mutants[i]
		switch {
		case v == nil:
			untried++
		case v.Err != nil:
			t.Row(m.Name, m.Breaks, table.Cell{Text: "ERROR", Style: screen.Bad}, "",
				number.Seconds(v.Took))
		case v.Killer == "":
			t.Row(m.Name, m.Breaks, table.Cell{Text: "ALIVE", Style: screen.Bad},
				number.Count(v.Runs), number.Seconds(v.Took))
		default:
			killed = append(killed, v.Seeds)
			t.Row(m.Name, m.Breaks, v.Killer, number.Count(v.Seeds), number.Seconds(v.Took))
		}
	}
	t.Print(out)
	for _, v := range r.verdicts {
		switch {
		case v == nil:
		case v.Err != nil:
			fmt.Fprintf(out, "\n%s %s (%s): %v\n", out.Paint(screen.Bad, "ERROR"), v.Mutant.Name,
				v.Mutant.File, v.Err)
			var build *gotool.BuildError
			if errors.As(v.Err, &build) {
				fmt.Fprintln(out, build.Output)
			}
		case v.Killer == "":
			fmt.Fprintf(out, "\n%s %s (%s): survived %s; %s\n",
				out.Paint(screen.Bad, "ALIVE"), v.Mutant.Name, v.Mutant.File,
				number.Plural(v.Runs, "seed"), expectation(v.Mutant))
			fmt.Fprintln(out, "Try more -seeds, a scenario with other faults, "+
				"or an invariant that this mutant breaks.")
		case failures:
			fmt.Fprintf(out, "\n%s (%s), seed %d\n%s", out.Paint(screen.Bold, v.Mutant.Name),
				v.Mutant.File, v.Failure.Seed, report.Whole(out, v.Failure))
		}
	}
	r.printShrunk(out)
	r.printTiers(out)
	for _, command := range r.alarms() {
		fmt.Fprintf(out,
			"\n%s the reference fails here as well, so this kills no mutant:\n%s",
			out.Paint(screen.Bad, "ERROR"), out.Command(contract.AgainField, command))
	}
	r.hints.print(out, "Of", true)
	for _, name := range r.unlisted {
		fmt.Fprintf(out, "%s %s: no mistake in hints.txt lists this mutant\n",
			out.Paint(screen.Bad, "MISLED"), name)
	}
	word := out.Paint(screen.Good, "ok")
	if r.failed() {
		word = out.Paint(screen.Bad, "FAIL")
	}
	fmt.Fprintf(out, "\n%s %s: %d of %s killed in %s", word, r.suite, len(killed),
		number.Plural(len(r.mutants), "mutant"), number.Seconds(r.took))
	if len(killed) > 0 {
		slices.Sort(killed)
		fmt.Fprintf(out, ", half of them by seed %d", killed[(len(killed)-1)/2])
	}
	if untried > 0 {
		fmt.Fprintf(out, ", interrupted before the other %d", untried)
	}
	fmt.Fprintln(out)
}

func expectation(m *mutants.Mutant) string {
	if len(m.KilledBy) == 0 {
		return "it names no scenario that should have killed it"
	}
	return strings.Join(m.KilledBy, ", ") + " should have killed it"
}
