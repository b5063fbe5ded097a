package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/learn/tour"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// tourCmd writes the tour of a lab as a page. The runs in it are recorded now.
func tourCmd(f *flag.FlagSet) action {
	to := f.String("o", "", "write to `FILE` (default: LAB.html)")
	chosen := languageFlag(f)
	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := chosen()
		if err != nil {
			return err
		}
		ws, err := workspace.New(ctx, "", out)
		if err != nil {
			return err
		}
		defer ws.Close()
		if err := home.RequireSolutions(ws.Catalog.Root); err != nil {
			return err
		}
		if len(args) == 0 {
			labs, err := toured(ctx, ws)
			if err != nil {
				return err
			}
			return needs("a lab: " + strings.Join(tourNames(labs), ", "))
		}
		lab, err := tourNamed(ctx, ws,
			strings.TrimPrefix(filepath.ToSlash(filepath.Clean(args[0])), "./"))
		if err != nil {
			return err
		}
		if *to == "" {
			*to = lab.Name + ".html"
		}
		if err := outfile.Check(*to); err != nil { // before a minute of work
			return fmt.Errorf("tour: -o: %w", err)
		}
		var p site.Progress
		meter := showProgress(out, lab.Name, &p)
		page, err := tourPage(ctx, reportingTo(ws, &p), lab, lang, &p)
		meter.Stop()
		if err != nil {
			return err
		}
		if err := atomicfile.Save(*to, page); err != nil {
			return fmt.Errorf("tour: -o: %w", err)
		}
		fmt.Fprintln(out, *to)
		return nil
	}
}

// tourPage records the tour of a lab, and returns its page.
func tourPage(ctx context.Context, ws *workspace.Workspace, lab suites.Suite,
	lang words.Language, p *site.Progress) ([]byte, error) {
	t, err := readTour(ws.Catalog.Root, lab)
	if err != nil {
		return nil, err
	}
	if err := recordTour(ctx, ws, lab, t, p); err != nil {
		return nil, err
	}
	t.Lang = lang
	return t.Page()
}

// agreementDir has the table of protocols, and a tour through several of their suites.
const agreementDir = "main/agreement"

// toured returns the labs that have a tour, and [agreementDir] as if it were one.
func toured(ctx context.Context, ws *workspace.Workspace) ([]suites.Suite, error) {
	if err := ws.Catalog.LoadNewer(ctx); err != nil {
		return nil, err
	}
	all := append(slices.Clone(ws.Catalog.Labs), suites.Suite{Name: "agreement",
		Root: ws.Catalog.Root, Dir: filepath.Join(ws.Catalog.Root, agreementDir)})
	return slices.DeleteFunc(all, func(s suites.Suite) bool {
		_, err := os.Stat(filepath.Join(s.Dir, tour.File))
		return err != nil
	}), nil
}

// tourNamed returns the lab of [toured] with this name.
func tourNamed(ctx context.Context, ws *workspace.Workspace, name string) (suites.Suite, error) {
	labs, err := toured(ctx, ws)
	if err != nil {
		return suites.Suite{}, err
	}
	known := tourNames(labs)
	i := slices.Index(known, name)
	if i < 0 {
		return suites.Suite{}, suggest.Unknown("tour", name, known)
	}
	return labs[i], nil
}

func tourNames(labs []suites.Suite) (names []string) {
	for _, s := range labs {
		names = append(names, s.Name)
	}
	return names
}

// readTour reads the tour of a lab in the repository at root.
func readTour(root string, lab suites.Suite) (*tour.Tour, error) {
	dir, err := filepath.Rel(root, lab.Dir)
	if err != nil {
		return nil, err
	}
	return tour.Read(root, filepath.ToSlash(dir), lab.Name)
}

// recordTour records the runs of a lab's tour, and adds the hints on its exercises.
func recordTour(ctx context.Context, ws *workspace.Workspace, lab suites.Suite,
	t *tour.Tour, p *site.Progress) error {
	if err := addHints(ws, t); err != nil {
		return err
	}
	shown := map[string][]string{} // mutants, by package
	for _, r := range t.Runs {
		shown[r.Package] = append(shown[r.Package], r.Mutant)
	}
	var mu sync.Mutex
	built := map[string]*workspace.Built{} // by package
	open := func(pkg string) (*workspace.Built, error) {
		mu.Lock()
		defer mu.Unlock()
		if built[pkg] == nil {
			o, err := ws.OpenWithMutants(ctx, filepath.Join(lab.Root, pkg), shown[pkg])
			if err != nil {
				return nil, err
			}
			built[pkg] = o
		}
		return built[pkg], nil
	}
	var done atomic.Int64
	count := func(more int64) {
		p.Set(site.Step{Doing: site.Recording, Done: int(done.Add(more)), Total: len(t.Runs)})
	}
	count(0)
	return t.Play(cores(), func(recipe []byte) (*trace.Trace, error) {
		defer count(1)
		return recordCase(ctx, ws, recipe, open)
	})
}

// addHints adds the first two steps of the hint on each exercise: what broke, and which rule.
func addHints(ws *workspace.Workspace, t *tour.Tour) error {
	guides := map[string]*triage.Guide{} // by suite
	for _, r := range t.Runs {
		if r.Mutant == "" || guides[r.Suite] != nil {
			continue
		}
		name := t.Lab
		if t.Dir == agreementDir {
			name = r.Suite
		}
		var err error
		if guides[r.Suite], err = triage.LoadGuide(words.English, ws.Catalog, name); err != nil {
			return err
		}
	}
	t.Hint(func(r *tour.Run) string {
		hint := guides[r.Suite].Book.On(r.Check)
		if hint == nil {
			return "The check is: " + r.Check + "."
		}
		return hint.What + " " + hint.Rule
	})
	return nil
}

// recordCase runs a case and returns its trace. open returns the suite in a directory of the
// module.
func recordCase(ctx context.Context, ws *workspace.Workspace, recipe []byte,
	open func(pkg string) (*workspace.Built, error)) (*trace.Trace, error) {
	dir, err := os.MkdirTemp(ws.Scratch, "run-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "run.case")
	if err := os.WriteFile(file, recipe, 0o644); err != nil {
		return nil, err
	}
	c, err := testbin.ReadCase(file)
	if err != nil {
		return nil, err
	}
	o, err := open(c.Package)
	if err != nil {
		return nil, err
	}
	b, err := binaryFor(ctx, ws, o, c, file)
	if err != nil {
		return nil, err
	}
	result, outcome, err := replay(ctx, b.Tracing(dir), c, file, ws.Out)
	if err != nil {
		return nil, err
	}
	if result.Replayed == "" {
		return nil, errors.New(whyNotReplayed(outcome.Output, file, c))
	}
	return triage.ReadTraceIn(dir)
}
