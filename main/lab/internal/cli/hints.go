package cli

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/evidence"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/workspace"
)

// hinter explains failures, up to a step; the zero value does not.
type hinter struct {
	steps   int
	lang    words.Language
	catalog *suites.Catalog
	// elsewhere means that the hints are read on another machine, which lacks our folders.
	elsewhere bool
}

// hintFlags are -hints and -lang.
type hintFlags struct {
	steps  int
	lang   words.Language // set by check
	chosen func() (words.Language, error)
}

func newHintFlags(f *flag.FlagSet) *hintFlags {
	h := &hintFlags{chosen: words.Flag(f)}
	f.IntVar(&h.steps, "hints", 0,
		"explain failures up to step `N`: 1 what broke, 2 which rule, 3 the likely mistake")
	return h
}

func (h *hintFlags) check(f *flag.FlagSet) (err error) {
	if h.steps < 0 || h.steps > hints.Steps {
		return fmt.Errorf("%s: -hints must be between 0 and %d", f.Name(), hints.Steps)
	}
	h.lang, err = h.chosen()
	return err
}

// hinter returns a hinter that knows all labs.
func (h *hintFlags) hinter(ctx context.Context, catalog *suites.Catalog) hinter {
	if h.steps > 0 {
		_ = catalog.LoadNewer(ctx) // if that fails, hints on the newer labs are missing
	}
	return hinter{steps: h.steps, lang: h.lang, catalog: catalog}
}

// tip returns a line that tells the user about -hints.
func (h *hintFlags) tip() string { return hints.Texts.Say(h.lang, "hint.tip") }

// ruleOf returns the check that stands for a failure. A process that died failed none.
func ruleOf(f *runner.Failure) string {
	if rule := f.Rule(); rule != "" {
		return rule
	}
	switch f.Class {
	case runner.Exit:
		return "the process lives"
	case runner.Memory:
		return "memory has a limit"
	case runner.Race:
		return "no data race"
	case runner.Late:
		return "time limit"
	}
	return "no panic"
}

// on returns the steps of the hint on a failure of a scenario, as lines of its report.
func (h hinter) on(suite, scenario string, f *runner.Failure) string {
	if h.steps == 0 {
		return ""
	}
	g, err := loadGuideIn(h.lang, h.catalog, suite)
	if err != nil {
		return wrappedField("hint", err.Error())
	}
	if h.elsewhere {
		g.courseMutants = nil
	}
	hint := g.book.On(ruleOf(f))
	if hint == nil {
		return ""
	}
	var text strings.Builder
	field := func(key, value string) {
		text.WriteString(wrappedField(hints.Texts.Say(h.lang, key), value))
	}
	field("hint.broke", hint.What)
	if h.steps > 1 {
		field("hint.rule", hint.Rule)
	}
	if h.steps > 2 {
		likely := g.likely(f, findings(f, maxHinted))
		if len(likely) == 0 {
			field("hint.hint", hints.Texts.Say(h.lang, "hint.none"))
		}
		for i, m := range likely {
			field([]string{"hint.usually", "hint.or"}[min(i, 1)], m.Text)
			if m.Seen != nil {
				field("hint.seen", fmt.Sprintf("at %s: %s", trace.Stamp(m.Seen.At), m.Seen.Text))
			} else {
				field("hint.seen", hints.Texts.Say(h.lang, "hint.reported", "text", m.Reported))
			}
			if command := g.example(m.Mistake, suite, scenario); i == 0 && command != "" {
				// A command is to be copied, so it is not wrapped.
				fmt.Fprintf(&text, "  %s%s\n", padded(hints.Texts.Say(h.lang, "hint.see")),
					command)
			}
		}
	}
	if h.lang == words.Chinese {
		field("hint.note", words.ModelMade(h.lang))
	}
	return text.String()
}

// A guide has the hints of a suite and its mutants.
type guide struct {
	book    *hints.Book
	mutants []*mutants.Mutant

	// These are of our solution for the course, if the suite has one beside its reference.
	courseDir     string
	courseMutants []*mutants.Mutant
}

func loadGuide(catalog *suites.Catalog, suite string) (*guide, error) {
	return loadGuideIn(words.English, catalog, suite)
}

func loadGuideIn(lang words.Language, catalog *suites.Catalog, suite string) (g *guide, err error) {
	g = &guide{}
	var dirs []string
	for _, lab := range catalog.Labs {
		if lab.Name == suite {
			dirs = append(dirs, lab.Conformance)
			if g.mutants, err = mutants.Load(lab.Conformance); err != nil {
				return nil, err
			}
		}
	}
	if len(catalog.Labs) == 0 {
		return &guide{book: &hints.Book{}}, nil
	}
	root := catalog.Root
	if dir := filepath.Join(root, workspace.CourseMapReduce); suite == "mr" && home.IsDir(dir) {
		g.courseDir = dir
		if g.courseMutants, err = mutants.Load(filepath.Join(dir, "src", "mr")); err != nil {
			return nil, err
		}
	}
	for _, dir := range []string{"main/agreement/agreetest", "main/6.5840/versiontest",
		"labrpc/labtest"} {
		dirs = append(dirs, filepath.Join(root, filepath.FromSlash(dir)))
	}
	if g.book, err = hints.LoadIn(lang, dirs...); err != nil || suite == "raft" {
		return g, err
	}
	raft, err := hints.LoadIn(lang, filepath.Join(root, "raft", "rafttest"))
	if err == nil {
		g.book.Borrow("Raft", raft)
	}
	return g, err
}

// likely returns the mistakes for which a failure has evidence, the likeliest first.
func (g *guide) likely(f *runner.Failure, seen []evidence.Finding) []hints.Guess {
	return g.book.Likely(hints.Failure{Check: ruleOf(f), What: f.What(), Findings: seen})
}

// example returns the command that shows a mistake in our code, "" if there is none. It prefers
// our solution for the course, which looks more like a user's code than the reference does.
func (g *guide) example(m *hints.Mistake, suite, scenario string) string {
	if mutant := making(m, g.courseMutants, scenario); mutant != nil {
		return mutant.Again(suite) + " -code " + shell.Path(g.courseDir)
	}
	if mutant := making(m, g.mutants, scenario); mutant != nil {
		return mutant.Again(suite)
	}
	return ""
}

// making returns a mutant that makes a mistake, if possible one that the scenario is known to
// find. It returns nil if there is none.
func making(m *hints.Mistake, known []*mutants.Mutant, scenario string) (found *mutants.Mutant) {
	for _, mutant := range known {
		ours := strings.HasPrefix(mutant.File, "mutants/") // not of tinyraft, say
		if ours && slices.Contains(m.Mutants, mutant.Name) &&
			(found == nil || slices.Contains(mutant.KilledBy, scenario)) {
			found = mutant
		}
	}
	return found
}

// A hintScore has the killed mutants by their first hint: it names the mistake that the mutant
// makes, it names another one, or there is none.
type hintScore struct{ right, wrong, none []string }

func (s *hintScore) add(o hintScore) {
	s.right, s.wrong = append(s.right, o.right...), append(s.wrong, o.wrong...)
	s.none = append(s.none, o.none...)
}

// print prints the counts, unless no mutant was scored; with names also the wrong hints.
func (s *hintScore) print(out screen.Screen, beginning string, names bool) {
	n := len(s.right) + len(s.wrong) + len(s.none)
	if n == 0 {
		return
	}
	fmt.Fprintf(out, "\n%s %s, the first hint is right for %d and wrong for %d; %d get none.\n",
		beginning, number.Plural(n, "killed mutant"), len(s.right), len(s.wrong), len(s.none))
	for i, list := range [][]string{s.wrong, s.none} {
		if names && len(list) > 0 {
			text := []string{"Wrong: ", "None: "}[i] + strings.Join(list, ", ")
			fmt.Fprintln(out, screen.Wrap(text, 98, "\n  "))
		}
	}
}

// guide scores the hints on the failure that killed each mutant, and notes the mutants that no
// hint could be right for.
func (r *mutantReport) guide(catalog *suites.Catalog, suite string) error {
	g, err := loadGuide(catalog, suite)
	if err != nil {
		return err
	}
	for _, v := range r.verdicts {
		if v == nil || !v.Killed() {
			continue
		}
		f, name, s := *v.Failure, v.Mutant.Name, &r.hints
		f.Shrunk = v.Shrunk
		if !slices.ContainsFunc(g.book.Mistakes,
			func(m *hints.Mistake) bool { return slices.Contains(m.Mutants, name) }) {
			r.unlisted = append(r.unlisted, name)
		}
		switch likely := g.likely(&f, findings(&f, maxHinted)); {
		case len(likely) == 0:
			s.none = append(s.none, name)
		case slices.Contains(likely[0].Mutants, name):
			s.right = append(s.right, name)
		default:
			s.wrong = append(s.wrong, fmt.Sprintf("%s (%s)", name, likely[0].Name))
		}
	}
	return nil
}
