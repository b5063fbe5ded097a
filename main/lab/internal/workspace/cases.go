package workspace

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace/grader"
)

// OpenCase builds the code that a case was recorded with, and may correct the case's Test. If it
// builds a copy, paths replaces the copy's paths in a report with those of the original.
func OpenCase(ctx context.Context, c *testbin.Case, opt gotool.BuildOptions,
	out screen.Screen) (ws *Workspace, all []*Built, paths func(string) string, err error) {
	suite, _, _ := strings.Cut(c.Case, "/")
	opt.StallReferences = c.Stalls
	switch {
	case c.Graded && opt.Debug && isRepo(c.Code): // no copy, or an editor's breakpoints would miss
		ws, all, err = openYear(ctx, c.Code, c.Year, []string{suite}, opt, out)
		if err == nil {
			c.Test = path.Join(path.Dir(all[0].Scenarios[0].Test), path.Base(c.Test))
		}
	case c.Graded:
		return openGraded(ctx, c, opt, out)
	case c.Own:
		ws, all, err = OpenOwn(ctx, c.Code, []string{path.Dir(c.Case)}, opt, out)
	case c.Code != "":
		ws, all, err = openYear(ctx, c.Code, c.Year, []string{suite}, opt, out)
	default:
		var root string
		if root, err = moduleOf(ctx, *c); err == nil {
			ws, all, err = openSuites(ctx, []string{suiteOf(*c, root)}, opt, out)
		}
	}
	return ws, all, strings.Clone, err
}

// openGraded is [OpenCase] for code in any form that lab grade takes. It sets the case's Test to
// the name that the scenario has there.
func openGraded(ctx context.Context, c *testbin.Case, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*Built, func(string) string, error) {
	if _, err := os.Stat(c.Code); err != nil {
		return nil, nil, nil, fmt.Errorf("replay: %w; -code DIR says where your code is", err)
	}
	ws, err := InSourceTree(ctx, out)
	if err != nil {
		return nil, nil, nil, err
	}
	g := &grader.Grader{Terms: grader.Terms{Year: c.Year, Race: opt.Race}}
	ws.Host(g).debug = opt.Debug
	meter := ws.ShowBuild(path.Dir(c.Case))
	built, paths, err := g.Open(ctx, c.Code, grade.LabOf(path.Dir(c.Case)))
	meter.Stop()
	if err != nil {
		ws.Close()
		return nil, nil, nil, fmt.Errorf("replay: the code in %q (see -code): %w", c.Code, err)
	}
	if built.Processes != "" {
		ws.Close()
		return nil, nil, nil, &NeedsProcessesError{c.Code, built.Processes}
	}
	c.Test = path.Join(path.Dir(built.Scenarios[0].Test), path.Base(c.Test))
	return ws, []*Built{{Binary: built.Binary}}, paths, nil
}

// suiteOf returns the suite of a case: the case's package, in the module at root or in the module
// of the newer labs.
func suiteOf(c testbin.Case, root string) string {
	for _, module := range []string{root, filepath.Join(root, suites.NewerDir)} {
		if dir := filepath.Join(module, c.Package); home.IsDir(dir) {
			return dir
		}
	}
	suite, _, _ := strings.Cut(c.Case, "/") // root belongs to a user's module
	return suite
}

// isRepo reports whether a path is a folder with a repository of the course.
func isRepo(path string) bool {
	_, err := course.Open(path)
	return err == nil
}

// moduleOf returns the module with the package of a case: the one that the case names, else the
// user's current one, else ours.
func moduleOf(ctx context.Context, c testbin.Case) (string, error) {
	if home.IsDir(c.Module) {
		return c.Module, nil
	}
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	place, _ := here.Find(dir) // its errors are about code for the course
	if (place.Kind == here.Module || place.Kind == here.Kit) &&
		home.IsDir(filepath.Join(place.Root, c.Package)) {
		return place.Root, nil
	}
	if c.Module != "" && filepath.Base(c.Module) != suites.Newer {
		return "", fmt.Errorf("replay: the case is of the code in %s, which is gone: "+
			"run this in the folder of that code", c.Module)
	}
	return home.From(ctx, dir)
}
