package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/goenv"
	"6.824/main/internal/outfile"
	"6.824/main/internal/play"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/grader"
	"6.824/main/lab/internal/here"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/testbin"
)

// replayCmd runs a case, which is a shrunk failure or was saved in the playground.
func replayCmd(ctx context.Context, args []string, out screen.Screen) error {
	f := flag.NewFlagSet("replay", flag.ContinueOnError)
	race := f.Bool("race", goenv.Read().Race(), "enable the race detector")
	page := f.String("o", "", "write a page to step through the run to `PAGE.html`")
	code := f.String("code", "", "run the case on the code in `DIR`, not on that which it names")
	verbose := f.Bool("v", false, "print the whole report, not one screen")
	debug := f.Bool("debug", false,
		"open Delve just before the failing event, and print a launch configuration for VS Code")
	at := f.Int("at", -1, "with -debug: stop before event `N`, as lab view numbers them")
	hint := newHintFlags(f)
	const use = "replay FILE [flags]"
	args, err := parse(f, use, args, 1, out)
	if err != nil {
		return err
	}
	if len(args) == 0 {
		return errors.New("replay: needs a file; usage: lab " + use)
	}
	if err := hint.check(f); err != nil {
		return err
	}
	if *at != -1 && (!*debug || *at < 0) {
		return errors.New("replay: -at needs -debug, and the number of an event")
	}
	played := func() error {
		if *race {
			return errors.New("replay: -race does not go with a case of the playground")
		}
		if *debug {
			return errors.New("replay: -debug does not go with a case of the playground")
		}
		if hint.steps > 0 {
			return errors.New("replay: -hints does not go with a case of the playground: " +
				"open it in lab play, which has the hints")
		}
		err := replayPlayed(ctx, args[0], *code, *page, hint.lang, out)
		if wrong, ok := errors.AsType[*play.Text](err); ok {
			err = errors.New(wrong.In(hint.lang))
		}
		if err != nil {
			return fmt.Errorf("replay: %w", err)
		}
		return nil
	}
	if isLink(args[0]) {
		if err := checkPage(*page, "", *code); err != nil {
			return err
		}
		return played()
	}
	file, err := filepath.Abs(args[0])
	if err != nil {
		return err
	}
	c, err := testbin.ReadCase(file)
	if err != nil {
		return fmt.Errorf("replay: %w", err)
	}
	if err := checkPage(*page, file, cmp.Or(*code, c.Code, c.Module)); err != nil {
		return err
	}
	if strings.HasPrefix(c.Case, play.Area) && c.Package == play.Package {
		return played()
	}
	if *code != "" {
		c.Code, c.Mutant, c.Graded = *code, "", !c.Own
	}
	if *debug && c.Mutant != "" {
		return fmt.Errorf("replay: -debug would show the source without the mutant: apply %s, "+
			"and remove the line that names it from the case", c.Mutant)
	}
	ws, all, paths, err := openCase(ctx, &c, gotool.BuildOptions{Race: *race, Debug: *debug}, out)
	if err != nil {
		return err
	}
	defer ws.close()
	traces := filepath.Join(ws.scratch, "traces")
	b := all[0].binary
	if *page != "" || hint.steps == hints.Steps || *debug {
		all[0].binary.Flags = append(all[0].binary.Flags, "-lab.trace="+traces)
	}
	result, outcome, err := all[0].replay(ctx, ws, c, file)
	switch {
	case err != nil:
		return err
	case result.Replayed == "":
		return fmt.Errorf("replay: %s", whyNotReplayed(outcome.Output, file, c))
	}
	word := out.Paint(screen.Bad, "FAIL")
	if result.OK {
		word = out.Paint(screen.Good, "ok")
	}
	if *verbose {
		result.Replayed = cmp.Or(result.Unabridged, result.Replayed)
	}
	text := paths(strings.TrimSpace(result.Replayed))
	if again := "lab replay " + shell.Path(file); *code != "" {
		text = strings.Replace(text, again, again+" -code "+shell.Path(*code), 1)
	}
	text, cut := text+"\n", false
	if !result.OK {
		failure := &runner.Failure{Class: result.Class, Check: result.Check, Text: text}
		if first, _, _ := strings.Cut(text, "\n"); !*verbose && first+"\n" != text {
			const others = 3 // rows: the first line, the page and the tip
			text, cut = failure.Brief(screenful - others)
			text, cut = first+"\n"+text, cut || result.Unabridged != ""
		}
		if path, err := onlyTrace(traces); err == nil {
			failure.Text += "  trace   " + path
		}
		text += hint.hinter(ctx, ws.catalog).on(result.Suite, result.Scenario, failure)
	}
	fmt.Fprintf(out, "%s %s", word, text)
	if *page != "" {
		if err := writePage(*page, traces, hint.lang); err != nil {
			return fmt.Errorf("replay: -o: %w", err)
		}
		fmt.Fprintf(out, "  page    %s\n", *page)
	}
	if *debug {
		if err := ws.debug(ctx, b, c.Test, file, traces, *at); err != nil {
			return fmt.Errorf("replay: -debug: %w", err)
		}
	} else if cut {
		fmt.Fprintln(out, out.Paint(screen.Faint,
			"-v prints the whole report, and -debug opens a debugger at the failing event."))
	}
	if !result.OK {
		return errFailed
	}
	return nil
}

// checkPage returns an error if the page of a replay can't be written, or would destroy an input.
func checkPage(page, caseFile, code string) error {
	inputs := []outfile.Input{{Path: caseFile, What: "the case"}, {Path: code, What: "the code"}}
	err := outfile.CheckAgainst(inputs, outfile.Output{Path: page, Mark: outfile.PageMark})
	if err != nil {
		return fmt.Errorf("replay: -o: %w", err)
	}
	return nil
}

// openCase builds the code that a case was recorded with. paths makes a report name that code, not
// its copy.
func openCase(ctx context.Context, c *testbin.Case, opt gotool.BuildOptions,
	out screen.Screen) (ws *workspace, all []*opened, paths func(string) string, err error) {
	suite, _, _ := strings.Cut(c.Case, "/")
	opt.StallReferences = c.Stalls
	switch {
	case c.Graded && opt.Debug && isRepo(c.Code): // no copy, or an editor's breakpoints would miss
		ws, all, err = openYear(ctx, c.Code, c.Year, []string{suite}, opt, out)
		if err == nil {
			c.Test = path.Join(path.Dir(all[0].scenarios[0].Test), path.Base(c.Test))
		}
	case c.Graded:
		return openGraded(ctx, c, opt, out)
	case c.Own:
		ws, all, err = openOwn(ctx, c.Code, []string{path.Dir(c.Case)}, opt, out)
	case c.Code != "":
		ws, all, err = openYear(ctx, c.Code, c.Year, []string{suite}, opt, out)
	default:
		var root string
		if root, err = moduleOf(ctx, *c); err == nil {
			ws, all, err = openWorkspace(ctx, []string{suiteOf(*c, root)}, opt, out)
		}
	}
	return ws, all, strings.Clone, err
}

// openGraded is [openCase] for code in any form that lab grade takes. It sets the case's Test to
// the name that the scenario has there.
func openGraded(ctx context.Context, c *testbin.Case, opt gotool.BuildOptions,
	out screen.Screen) (*workspace, []*opened, func(string) string, error) {
	if _, err := os.Stat(c.Code); err != nil {
		return nil, nil, nil, fmt.Errorf("replay: %w; -code DIR says where your code is", err)
	}
	ws, err := newWorkspace(ctx, sourceTree(), out)
	if err != nil {
		return nil, nil, nil, err
	}
	g := &grader.Grader{Terms: grader.Terms{Year: c.Year, Race: opt.Race}}
	ws.host(g).debug = opt.Debug
	built, paths, err := g.Open(ctx, c.Code, gradedAs(path.Dir(c.Case)))
	if err != nil {
		ws.close()
		return nil, nil, nil, fmt.Errorf("replay: the code in %q (see -code): %w", c.Code, err)
	}
	if built.Processes != "" {
		ws.close()
		return nil, nil, nil, &needsProcesses{c.Code, built.Processes}
	}
	c.Test = path.Join(path.Dir(built.Scenarios[0].Test), path.Base(c.Test))
	return ws, []*opened{{binary: built.Binary}}, paths, nil
}

// suiteOf returns the suite of a case: the case's package, in the module at root or in the module
// of the newer labs.
func suiteOf(c testbin.Case, root string) string {
	for _, module := range []string{root, filepath.Join(root, suites.NewerDir)} {
		if dir := filepath.Join(module, c.Package); isDir(dir) {
			return dir
		}
	}
	suite, _, _ := strings.Cut(c.Case, "/") // root belongs to a user's module
	return suite
}

// replay runs a case with the suite's implementation, or with the mutant that the case names.
func (o *opened) replay(ctx context.Context, ws *workspace, c testbin.Case,
	file string) (testbin.Result,
	testbin.Outcome, error) {
	if c.Mutant == "" {
		return o.binary.Replay(ctx, c.Test, file)
	}
	all, err := mutants.Load(o.Mutants())
	if err != nil {
		return testbin.Result{}, testbin.Outcome{}, err
	}
	i := mutants.Index(all, c.Mutant)
	if i < 0 {
		return testbin.Result{}, testbin.Outcome{},
			fmt.Errorf("replay: %s: %s has no mutant %s any more", file, o.Name, c.Mutant)
	}
	fmt.Fprintf(ws.out, "with the mutant %s, which breaks: %s\n", all[i].Name, all[i].Breaks)
	tester := o.tester(ws)
	return tester.Replay(ctx, all[i], c.Test, file)
}

// onlyTrace returns the file of the only trace in a directory.
func onlyTrace(dir string) (string, error) {
	found, err := fs.Glob(os.DirFS(dir), "*.jsonl")
	if err != nil || len(found) == 0 {
		return "", errors.Join(err, errors.New("the run left no trace"))
	}
	return filepath.Join(dir, found[0]), nil
}

// readOnlyTrace reads that trace.
func readOnlyTrace(dir string) (*trace.Trace, error) {
	path, err := onlyTrace(dir)
	if err != nil {
		return nil, err
	}
	return trace.Read(path)
}

// writePage writes the page of the only trace in a directory.
func writePage(path, dir string, lang words.Language) error {
	t, err := readOnlyTrace(dir)
	if err != nil {
		return err
	}
	return atomicfile.Replace(path,
		func(w io.Writer) error { return view.Formats[0].In(lang).Write(w, t, 0) })
}

// whyNotReplayed returns the reason why a process did not run a case: the line of its output that
// names the file, if there is one.
func whyNotReplayed(output, file string, c testbin.Case) string {
	for line := range strings.Lines(output) {
		if i := strings.Index(line, file); i >= 0 {
			return strings.TrimSpace(line[i:])
		}
	}
	if strings.Contains(output, "no tests to run") {
		return fmt.Sprintf("%s: %s has no test %s any more", file, c.Package, c.Test)
	}
	return fmt.Sprintf("%s did not run:\n%s", file, strings.TrimSpace(output))
}

// isRepo reports whether a path is a folder with a repository of the course.
func isRepo(path string) bool {
	_, err := course.Open(path)
	return err == nil
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// moduleOf returns the module with the package of a case: the one that the case names, else the
// user's current one, else ours.
func moduleOf(ctx context.Context, c testbin.Case) (string, error) {
	if isDir(c.Module) {
		return c.Module, nil
	}
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	place, _ := here.Find(dir) // its errors are about code for the course
	if (place.Kind == here.Module || place.Kind == here.Kit) &&
		isDir(filepath.Join(place.Root, c.Package)) {
		return place.Root, nil
	}
	if c.Module != "" && filepath.Base(c.Module) != suites.Newer {
		return "", fmt.Errorf("replay: the case is of the code in %s, which is gone: "+
			"run this in the folder of that code", c.Module)
	}
	return home.From(ctx, dir)
}
