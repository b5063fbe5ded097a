package cli

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/learn/tour"
	"6.824/main/lab/internal/workspace"
)

// agreementDir is the directory of the additional agreement protocols, such as Paxos. It is not a
// lab, but it has a tour, which covers several suites.
const agreementDir = "main/agreement"

// defineTour defines "lab tour", which writes a lab's tour as an HTML page. A tour is a tutorial
// that explains the lab with example runs. The command records these runs from the current code.
func defineTour(flags *flag.FlagSet) action {
	outputFile := flags.String("o", "", "write to `FILE` (default: LAB.html)")
	resolveLang := defineLanguageFlag(flags)

	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := resolveLang()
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

		lab, err := parseTourOperand(ctx, ws, args)
		if err != nil {
			return err
		}
		path := cmp.Or(*outputFile, lab.Name+".html")
		return saveTour(ctx, ws, lab, lang, path, out)
	}
}

// parseTourOperand returns the lab named by args[0], either as "raft" or as a path like "./raft/".
func parseTourOperand(ctx context.Context, ws *workspace.Workspace,
	args []string) (suites.Suite, error) {
	if len(args) > 0 {
		return findLabWithTour(ctx, ws, filepath.ToSlash(filepath.Clean(args[0])))
	}

	labs, err := listLabsWithTours(ctx, ws)
	if err != nil {
		return suites.Suite{}, err
	}
	return suites.Suite{}, missingArgError("a lab: " + strings.Join(suiteNames(labs), ", "))
}

// saveTour records the tour of lab, writes its page to path, and prints the path.
func saveTour(ctx context.Context, ws *workspace.Workspace, lab suites.Suite, lang words.Language,
	path string, out screen.Screen) error {
	// Recording takes about a minute, so check the path first.
	if err := outfile.Check(path); err != nil {
		return fmt.Errorf("tour: -o: %w", err)
	}

	status := &site.Progress{}
	meter := startJobMeter(out, lab.Name, status)
	page, err := renderTour(ctx, redirectProgress(ws, status), lab, lang, status)
	meter.Stop()
	if err != nil {
		return err
	}

	if err := atomicfile.Save(path, page); err != nil {
		return fmt.Errorf("tour: -o: %w", err)
	}
	fmt.Fprintln(out, path)
	return nil
}

// renderTour records the tour of lab, and returns its HTML page.
func renderTour(ctx context.Context, ws *workspace.Workspace, lab suites.Suite,
	lang words.Language, status *site.Progress) ([]byte, error) {
	labTour, err := readTour(ws.Catalog.Root, lab)
	if err != nil {
		return nil, err
	}
	if err := recordTour(ctx, ws, lab, labTour, status); err != nil {
		return nil, err
	}
	labTour.Lang = lang
	return labTour.Page()
}

// readTour reads the text of a lab's tour from the source tree at root.
func readTour(root string, lab suites.Suite) (*tour.Tour, error) {
	dir, err := filepath.Rel(root, lab.Dir)
	if err != nil {
		return nil, err
	}
	return tour.Read(root, filepath.ToSlash(dir), lab.Name)
}

// listLabsWithTours returns the labs that have a tour. It treats [agreementDir] as a lab.
func listLabsWithTours(ctx context.Context, ws *workspace.Workspace) ([]suites.Suite, error) {
	if err := ws.Catalog.LoadNestedModule(ctx); err != nil {
		return nil, err
	}

	root := ws.Catalog.Root
	agreement := suites.Suite{
		Name: "agreement",
		Root: root,
		Dir:  filepath.Join(root, agreementDir),
	}
	labs := append(slices.Clone(ws.Catalog.Labs), agreement)
	return slices.DeleteFunc(labs, func(lab suites.Suite) bool {
		_, err := os.Stat(filepath.Join(lab.Dir, tour.File))
		return err != nil
	}), nil
}

// findLabWithTour returns the named lab, or an error if there is no tour for that name.
func findLabWithTour(ctx context.Context, ws *workspace.Workspace,
	name string) (suites.Suite, error) {
	labs, err := listLabsWithTours(ctx, ws)
	if err != nil {
		return suites.Suite{}, err
	}
	for _, lab := range labs {
		if lab.Name == name {
			return lab, nil
		}
	}
	return suites.Suite{}, suggest.Unknown("tour", name, suiteNames(labs))
}

func suiteNames(labs []suites.Suite) []string {
	var names []string
	for _, lab := range labs {
		names = append(names, lab.Name)
	}
	return names
}
