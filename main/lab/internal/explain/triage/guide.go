package triage

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/hints/evidence"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace"
)

// A Guide has the hints of a suite and its mutants.
type Guide struct {
	Book    *hints.Book
	mutants []*mutants.Mutant

	// These are of our solution for the course, if the suite has one beside its reference.
	courseDir     string
	courseMutants []*mutants.Mutant
}

// LoadGuide returns the guide of a suite in a language.
func LoadGuide(lang words.Language, catalog *suites.Catalog, suite string) (g *Guide, err error) {
	g = &Guide{}
	var dirs []string
	// The first text on a check counts, and that of versiontest is true only of its own labs.
	shared := []string{"main/agreement/agreetest", "labrpc/labtest", "main/6.5840/versiontest"}
	for _, lab := range catalog.Labs {
		if lab.Name == suite {
			if strings.Contains(filepath.ToSlash(lab.Conformance), suites.NewerDir) {
				shared[1], shared[2] = shared[2], shared[1]
			}
			dirs = append(dirs, lab.Conformance)
			if g.mutants, err = mutants.Load(lab.Conformance); err != nil {
				return nil, err
			}
		}
	}
	if len(catalog.Labs) == 0 {
		return &Guide{Book: &hints.Book{}}, nil
	}
	root := catalog.Root
	if dir := filepath.Join(root, workspace.CourseMapReduce); suite == "mr" && home.IsDir(dir) {
		g.courseDir = dir
		if g.courseMutants, err = mutants.Load(filepath.Join(dir, "src", "mr")); err != nil {
			return nil, err
		}
	}
	for _, dir := range shared {
		dirs = append(dirs, filepath.Join(root, filepath.FromSlash(dir)))
	}
	if g.Book, err = hints.Load(lang, dirs...); err != nil || suite == "raft" {
		return g, err
	}
	raft, err := hints.Load(lang, filepath.Join(root, "raft", "rafttest"))
	if err == nil {
		g.Book.Borrow("Raft", raft)
	}
	return g, err
}

// Likely returns the mistakes for which a failure has evidence, the likeliest first.
func (g *Guide) Likely(f *runner.Failure) []hints.Guess {
	r := f.Report()
	what := contract.Join("\n", r.What, r.Mistaken())
	for _, q := range r.Code {
		what = contract.Join("\n", what, q.Heading)
	}
	return g.Book.Likely(hints.Failure{Check: f.Rule(), What: what, Findings: findings(f)})
}

// example returns the command that shows a mistake in our code, "" if there is none. It prefers
// our solution for the course, which looks more like a user's code than the reference does.
func (g *Guide) example(m *hints.Mistake, suite, scenario string) string {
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

// findings returns the evidence in a failure's trace, if the trace exists and is not too large.
func findings(f *runner.Failure) []evidence.Finding {
	const maxSize = 64 << 20
	path := f.Report().Trace
	if info, err := os.Stat(path); err != nil || info.Size() > maxSize {
		return nil
	}
	t, err := trace.Read(path)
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
