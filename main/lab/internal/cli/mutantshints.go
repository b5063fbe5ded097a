package cli

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/mutants"
)

// A hintScore is the result of "lab mutants -hints", which measures the quality of a suite's
// hints. Each mutant contains a known mistake, so the first hint on its failure should name that
// mistake. The fields hold the names of mutants.
type hintScore struct {
	rightHint []string // mutants whose first hint names their mistake
	wrongHint []string // as "MUTANT (MISTAKE)", if the first hint names another mistake
	noHint    []string // mutants that get no hint

	// unlisted holds the mutants that are not listed under any mistake in the suite's hints.txt.
	// Each of them is also in wrongHint or noHint.
	unlisted []string
}

// scoreHints scores the hints of the named suite on the failures of the killed mutants.
func (r *mutantReport) scoreHints(catalog *suites.Catalog, suite string) error {
	guide, err := triage.LoadGuide(words.English, catalog, suite)
	if err != nil {
		return err
	}
	for _, verdict := range r.verdicts {
		if verdict.Killed() {
			r.hints.addMutant(guide, verdict)
		}
	}
	return nil
}

// addMutant scores the first hint on the failure of a killed mutant.
func (s *hintScore) addMutant(guide *triage.Guide, verdict *mutants.Verdict) {
	name := verdict.Mutant.Name
	listsMutant := func(m *hints.Mistake) bool { return slices.Contains(m.Mutants, name) }
	if !slices.ContainsFunc(guide.Book.Mistakes, listsMutant) {
		s.unlisted = append(s.unlisted, name)
	}

	failure := *verdict.Failure
	failure.Shrunk = verdict.Shrunk
	guesses := guide.LikelyMistakes(&failure)
	switch {
	case len(guesses) == 0:
		s.noHint = append(s.noHint, name)
	case listsMutant(guesses[0].Mistake):
		s.rightHint = append(s.rightHint, name)
	default:
		s.wrongHint = append(s.wrongHint, fmt.Sprintf("%s (%s)", name, guesses[0].Name))
	}
}

// add adds the score of another suite to s.
func (s *hintScore) add(other hintScore) {
	s.rightHint = append(s.rightHint, other.rightHint...)
	s.wrongHint = append(s.wrongHint, other.wrongHint...)
	s.noHint = append(s.noHint, other.noHint...)
	s.unlisted = append(s.unlisted, other.unlisted...)
}

// print prints the counts, and names the mutants that got a wrong hint or no hint, or are
// unlisted.
func (s *hintScore) print(out screen.Screen) {
	s.printCounts(out, "Of")
	printMutantNames(out, "Wrong: ", s.wrongHint)
	printMutantNames(out, "None: ", s.noHint)
	for _, name := range s.unlisted {
		fmt.Fprintf(out, "%s %s: no mistake in hints.txt lists this mutant\n",
			out.Paint(screen.Bad, "MISLED"), name)
	}
}

// printCounts prints the counts as a sentence that begins with prefix. It prints nothing if no
// mutant was scored.
func (s *hintScore) printCounts(out screen.Screen, prefix string) {
	total := len(s.rightHint) + len(s.wrongHint) + len(s.noHint)
	if total == 0 {
		return
	}
	fmt.Fprintf(out, "\n%s %s, the first hint is right for %d and wrong for %d; %d get none.\n",
		prefix, number.Plural(total, "killed mutant"), len(s.rightHint), len(s.wrongHint),
		len(s.noHint))
}

// printMutantNames prints a heading and a wrapped list of names, unless the list is empty.
func printMutantNames(out screen.Screen, heading string, names []string) {
	if len(names) == 0 {
		return
	}
	const indent = "  "
	text := heading + strings.Join(names, ", ")
	fmt.Fprintln(out, screen.Wrap(text, report.Width-len(indent), "\n"+indent))
}
