package cli

import (
	"context"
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

// A mutantReport is the result of running one suite against its mutants, which are copies of a
// correct solution with one known bug each. The suite should kill (detect) every mutant.
type mutantReport struct {
	suite    string
	total    int                // number of mutants that were selected
	verdicts []*mutants.Verdict // results of the mutants that finished
	elapsed  time.Duration

	goodCases int     // number of regression cases that fail on their patch, as they must
	badCases  []error // one for each of the others

	hints     hintScore // set only with -hints
	seedsFile string    // the file to which -save added seeds, or ""
}

// failed reports whether the report shows any problem with the suite.
func (r *mutantReport) failed() bool {
	for _, verdict := range r.verdicts {
		if !verdict.Killed() {
			return true
		}
	}
	if len(r.badCases) > 0 {
		return true
	}
	hasUnsavedSeeds := len(r.missingSeeds()) > 0 && r.seedsFile == ""
	return hasUnsavedSeeds || len(r.referenceFailures()) > 0 || len(r.hints.unlisted) > 0
}

// checkCases checks that each regression case fails on its patch, until ctx ends.
func (r *mutantReport) checkCases(ctx context.Context, tester *mutants.Tester,
	cases []mutants.SavedCase) {
	for _, saved := range cases {
		err := tester.CheckCase(ctx, saved)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			err = fmt.Errorf("%s must fail on %s: %w", saved.Path, saved.Patch.File, err)
			r.badCases = append(r.badCases, err)
			continue
		}
		r.goodCases++
	}
}

// missingSeeds returns the seeds that are needed to kill a mutant, but are not among the seeds
// that a plain "go test" runs.
func (r *mutantReport) missingSeeds() []tier.Seed {
	var seeds []tier.Seed
	for _, verdict := range r.verdicts {
		if verdict.MissingSeed != nil {
			seeds = append(seeds, *verdict.MissingSeed)
		}
	}
	return seeds
}

// saveMissingSeeds adds the missing seeds to the seeds that "go test" runs for the package in dir.
func (r *mutantReport) saveMissingSeeds(dir string) error {
	seeds := r.missingSeeds()
	if len(seeds) == 0 {
		return nil
	}
	r.seedsFile = filepath.Join(dir, tier.SeedsFile)
	return mutants.SaveSeeds(r.seedsFile, seeds)
}

// referenceFailures returns a repro command for each seed that fails even without a mutant.
func (r *mutantReport) referenceFailures() []string {
	var commands []string
	for _, verdict := range r.verdicts {
		commands = append(commands, verdict.FalseAlarms...)
	}
	slices.Sort(commands)
	return slices.Compact(commands)
}

// print prints a row per mutant, the problems, and a summary. If verbose is set, it also prints
// the failure that killed each mutant.
func (r *mutantReport) print(out screen.Screen, verbose bool) {
	if len(r.verdicts) > 0 {
		r.printTable(out)
	}
	for _, verdict := range r.verdicts {
		switch {
		case verdict.Err != nil:
			printMutantError(out, verdict)
		case !verdict.Killed():
			printSurvivingMutant(out, verdict)
		case verbose:
			printKilledMutant(out, verdict)
		}
	}

	printShrinkStats(out, r.verdicts)
	r.printLongTierKills(out)
	r.printMissingSeeds(out)
	for _, command := range r.referenceFailures() {
		fmt.Fprintf(out, "\n%s the reference fails here as well, so this kills no mutant:\n%s",
			out.Paint(screen.Bad, "ERROR"), out.Command(contract.AgainField, command))
	}
	r.printCases(out)
	r.hints.print(out)
	r.printSummary(out)
}

// printCases says whether the regression cases still find their bugs.
func (r *mutantReport) printCases(out screen.Screen) {
	for _, err := range r.badCases {
		fmt.Fprintf(out, "\n%s %v\n", out.Paint(screen.Bad, "ERROR"), err)
	}
	if r.goodCases > 0 {
		fmt.Fprintf(out, "\nSaved cases that fail on their patch: %d\n", r.goodCases)
	}
}

// printTable prints a row for each mutant, with the scenario that killed it.
func (r *mutantReport) printTable(out screen.Screen) {
	results := table.New(
		table.Column{Header: "mutant", MinWidth: 16},
		table.Column{Header: "breaks", MinWidth: 20},
		table.Column{Header: "killed by", MinWidth: 16},
		table.Column{Header: "seeds", AlignRight: true},
		table.Column{Header: "time", AlignRight: true},
	)
	for _, verdict := range r.verdicts {
		var killer table.Cell
		var seeds string
		switch {
		case verdict.Err != nil:
			killer = table.Cell{Text: "ERROR", Style: screen.Bad}
		case !verdict.Killed():
			killer = table.Cell{Text: "ALIVE", Style: screen.Bad}
			seeds = number.Count(verdict.Runs)
		default:
			killer = table.Cell{Text: verdict.Killer}
			seeds = number.Count(verdict.Seeds)
		}
		mutant := verdict.Mutant
		results.AddRow(mutant.Name, mutant.Breaks, killer, seeds, number.Seconds(verdict.Duration))
	}
	results.Print(out)
}

// printMutantError explains why a mutant could not be tested.
func printMutantError(out screen.Screen, verdict *mutants.Verdict) {
	fmt.Fprintf(out, "\n%s %s (%s): %v\n", out.Paint(screen.Bad, "ERROR"),
		verdict.Mutant.Name, verdict.Mutant.File, verdict.Err)
	if buildErr, ok := errors.AsType[*gotool.BuildError](verdict.Err); ok {
		fmt.Fprintln(out, buildErr.Output)
	}
}

// printSurvivingMutant says which scenarios should have killed a mutant, and what to try next.
func printSurvivingMutant(out screen.Screen, verdict *mutants.Verdict) {
	mutant := verdict.Mutant
	expectation := "it names no scenario that should have killed it"
	if len(mutant.KilledBy) > 0 {
		expectation = strings.Join(mutant.KilledBy, ", ") + " should have killed it"
	}
	fmt.Fprintf(out, "\n%s %s (%s): survived %s; %s\n", out.Paint(screen.Bad, "ALIVE"),
		mutant.Name, mutant.File, number.Plural(verdict.Runs, "seed"), expectation)
	fmt.Fprintln(out, "Try more -seeds, a scenario with other faults, "+
		"or an invariant that this mutant breaks.")
}

// printKilledMutant prints the failure that killed a mutant.
func printKilledMutant(out screen.Screen, verdict *mutants.Verdict) {
	fmt.Fprintf(out, "\n%s (%s), seed %d\n%s", out.Paint(screen.Bold, verdict.Mutant.Name),
		verdict.Mutant.File, verdict.Failure.Seed, report.Full(out, verdict.Failure))
}

// printLongTierKills lists the mutants that "go test" kills only in the long tier (the optional
// slow tests).
func (r *mutantReport) printLongTierKills(out screen.Screen) {
	var names []string
	for _, verdict := range r.verdicts {
		if verdict.LongTierOnly {
			names = append(names, verdict.Mutant.Name)
		}
	}
	if len(names) > 0 {
		fmt.Fprintf(out, "\nOnly the long tier kills:\n  %s\n", strings.Join(names, "\n  "))
	}
}

// printMissingSeeds lists the seeds that "go test" lacks, or says that they have been saved.
func (r *mutantReport) printMissingSeeds(out screen.Screen) {
	seeds := r.missingSeeds()
	if len(seeds) == 0 {
		return
	}

	fmt.Fprintln(out)
	if r.seedsFile != "" {
		fmt.Fprintf(out, "recorded %s in %s\n", number.Plural(len(seeds), "seed"), r.seedsFile)
		return
	}
	for _, seed := range seeds {
		// seed.Why is the name of the mutant that the seed kills.
		fmt.Fprintf(out, "%s %s: a plain go test does not run seed %d of %s\n",
			out.Paint(screen.Bad, "MISSED"), seed.Why, seed.Seed, seed.Test)
	}
	fmt.Fprint(out, out.Command("record", shell.Join("lab", "mutants", r.suite, "-save")))
}

// printSummary prints the last line, which says how many mutants were killed, and the median
// number of seeds needed for a kill.
func (r *mutantReport) printSummary(out screen.Screen) {
	var seedsToKill []int // one entry per killed mutant
	for _, verdict := range r.verdicts {
		if verdict.Killed() {
			seedsToKill = append(seedsToKill, verdict.Seeds)
		}
	}
	slices.Sort(seedsToKill)
	killed := len(seedsToKill)

	status := out.Paint(screen.Good, "ok")
	if r.failed() {
		status = out.Paint(screen.Bad, "FAIL")
	}
	fmt.Fprintf(out, "\n%s %s: %d of %s killed in %s", status, r.suite, killed,
		number.Plural(r.total, "mutant"), number.Seconds(r.elapsed))
	if killed > 0 {
		fmt.Fprintf(out, ", half of them by seed %d", seedsToKill[(killed-1)/2])
	}
	if unfinished := r.total - len(r.verdicts); unfinished > 0 {
		fmt.Fprintf(out, ", interrupted before the other %d", unfinished)
	}
	fmt.Fprintln(out)
}

// formatMutantVerdict returns a mutant's result as one line, in the form "killed NAME: by
// TestBackup2B, seed 3, 1.2s".
func formatMutantVerdict(out screen.Screen, verdict *mutants.Verdict) string {
	var status, detail string
	switch {
	case verdict.Err != nil:
		status = out.Paint(screen.Bad, "error")
		detail, _, _ = strings.Cut(verdict.Err.Error(), "\n")
	case !verdict.Killed():
		status = out.Paint(screen.Bad, "alive")
		detail = "survived " + number.Plural(verdict.Runs, "seed")
	default:
		status = out.Paint(screen.Good, "killed")
		detail = fmt.Sprintf("by %s, seed %d", verdict.Killer, verdict.Seeds)
		if !verdict.KilledAsExpected {
			detail += fmt.Sprintf(" (not by %s)", strings.Join(verdict.Mutant.KilledBy, ", "))
		}
	}
	elapsed := number.Seconds(verdict.Duration)
	return fmt.Sprintf("%s %s: %s, %s", status, verdict.Mutant.Name, detail, elapsed)
}
