package cli

import (
	"flag"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/lang/zh"
)

// hintFlags are -hints and -lang.
type hintFlags struct {
	steps  int
	lang   words.Language // set by check
	chosen func() (words.Language, error)
}

func newHintFlags(f *flag.FlagSet) *hintFlags {
	h := &hintFlags{chosen: languageFlag(f)}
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

// explainer returns what explains failures as these flags ask.
func (h *hintFlags) explainer(catalog *suites.Catalog) *triage.Explainer {
	return &triage.Explainer{Catalog: catalog, Lang: h.lang, Steps: h.steps}
}

// screen returns out in the language of -lang.
func (h *hintFlags) screen(out screen.Screen) screen.Screen {
	out.Words = zh.For(h.lang)
	return out
}

// tip returns a line that tells the user about -hints.
func (h *hintFlags) tip() string { return hints.Texts.Say(h.lang, "hint.tip") }

// A hintScore has the killed mutants by their first hint: it names the mistake that the mutant
// makes, it names another one, or there is none.
type hintScore struct{ right, wrong, none []string }

func (s *hintScore) add(o hintScore) {
	s.right = append(s.right, o.right...)
	s.wrong = append(s.wrong, o.wrong...)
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
	g, err := triage.LoadGuide(words.English, catalog, suite)
	if err != nil {
		return err
	}
	for _, v := range r.verdicts {
		if v == nil || !v.Killed() {
			continue
		}
		f := *v.Failure
		name := v.Mutant.Name
		s := &r.hints
		f.Shrunk = v.Shrunk
		if !slices.ContainsFunc(g.Book.Mistakes,
			func(m *hints.Mistake) bool { return slices.Contains(m.Mutants, name) }) {
			r.unlisted = append(r.unlisted, name)
		}
		switch likely := g.Likely(&f); {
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
