package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/explain/debugger"
	"6.824/main/lab/internal/workspace"
)

// stopAtFailure is the default value of -at: the debugger stops before the failing event.
const stopAtFailure = -1

// replayCommand implements "lab replay", which runs a case again. A case is a saved run: either a
// failing test run that lab minimized, or a session of the playground.
type replayCommand struct {
	flags       *flag.FlagSet
	hints       *hintFlags
	codeDir     string // -code: the code to run the case on, or ""
	pageFile    string // -o: path of the HTML page, or ""
	race        bool
	verbose     bool
	debug       bool
	stopAtEvent int // -at: an event number, or stopAtFailure
}

// defineReplay defines the flags of "lab replay" and returns its action.
func defineReplay(flags *flag.FlagSet) action {
	c := &replayCommand{flags: flags, hints: defineHintFlags(flags)}
	flags.BoolVar(&c.race, "race", goenv.Read().Race(), "enable the race detector")
	flags.StringVar(&c.pageFile, "o", "", "write a page to step through the run to `PAGE.html`")
	flags.StringVar(&c.codeDir, "code", "",
		"run the case on the code in `DIR`, not on yours in this folder")
	flags.BoolVar(&c.verbose, "v", false, "print the whole report, not one screen")
	flags.BoolVar(&c.debug, "debug", false,
		"open Delve just before the failing event, and print a launch configuration for VS Code")
	flags.IntVar(&c.stopAtEvent, "at", stopAtFailure,
		"with -debug: stop before event `N`, as lab view numbers them")
	return c.run
}

// run replays the case in args[0], which is a file or a link to the playground.
func (c *replayCommand) run(ctx context.Context, args []string, out screen.Screen) error {
	if len(args) == 0 {
		return missingArgError("a file")
	}
	if err := c.validate(); err != nil {
		return err
	}
	out = localize(out, c.hints.lang)

	source := args[0]
	if isPlaygroundLink(source) {
		if err := c.checkPageFile("", c.codeDir); err != nil {
			return err
		}
		return c.replayPlaygroundCase(ctx, source, out)
	}

	path, err := filepath.Abs(source)
	if err != nil {
		return err
	}
	saved, err := readCaseFile(path)
	if err != nil {
		return fmt.Errorf("replay: %w", err)
	}
	if saved.isFromPlayground() {
		if err := c.checkPageFile(path, c.codeDir); err != nil {
			return err
		}
		return c.replayPlaygroundCase(ctx, source, out)
	}

	if err := workspace.ChooseCaseCode(ctx, &saved.header, c.codeDir); err != nil {
		return fmt.Errorf("replay: %w", err)
	}
	codeDir := cmp.Or(saved.header.CodeDir, saved.header.ModuleDir)
	if err := c.checkPageFile(path, codeDir); err != nil {
		return err
	}
	return c.replayTestCase(ctx, saved, out)
}

// validate checks the parsed flags.
func (c *replayCommand) validate() error {
	if err := c.hints.validate(c.flags); err != nil {
		return err
	}
	if c.stopAtEvent != stopAtFailure && (!c.debug || c.stopAtEvent < 0) {
		return errors.New("replay: -at needs -debug, and the number of an event")
	}
	return nil
}

// checkPageFile returns an error if c.pageFile cannot be written, or would overwrite the case or
// the code. casePath is "" if the case comes from a link.
func (c *replayCommand) checkPageFile(casePath, codeDir string) error {
	inputs := []outfile.Input{
		{Path: casePath, Description: "the case"},
		{Path: codeDir, Description: "the code"},
	}
	page := outfile.Output{Path: c.pageFile, Mark: outfile.PageMark}
	if err := outfile.CheckAgainst(inputs, page); err != nil {
		return fmt.Errorf("replay: -o: %w", err)
	}
	return nil
}

// replayTestCase replays a case saved by a test suite. It builds the code under test, runs the
// case, and prints the result.
func (c *replayCommand) replayTestCase(ctx context.Context, saved caseFile,
	out screen.Screen) error {
	header := &saved.header
	if c.debug && header.Mutant != "" {
		return fmt.Errorf("replay: -debug would show the source without the mutant: apply %s, "+
			"and remove the line that names it from the case", header.Mutant)
	}

	announcement := workspace.DescribeCaseCode(*header, out) + "\n"
	fmt.Fprint(out, announcement)

	buildOpts := gotool.BuildOptions{Race: c.race, Debug: c.debug}
	ws, built, restorePaths, err := workspace.OpenCase(ctx, header, buildOpts, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	binary, err := saved.testBinary(ctx, ws, built[0])
	if err != nil {
		return err
	}

	traceDir := filepath.Join(ws.Scratch, "traces")
	result, outcome, err := saved.replay(ctx, binary, traceDir, ws.Out)
	if err != nil {
		return err
	}
	// Replayed is empty if the test process exited without running the case.
	if result.Replayed == "" {
		if c.debug && outcome.ExitErr != nil && !strings.Contains(outcome.Output, saved.path) {
			// The code has ended the process. Delve stops at a panic or a fatal error by itself.
			return startDebugger(ctx, ws, binary, saved, debugger.Stop{})
		}
		return fmt.Errorf("replay: %w", saved.notRunError(outcome.Output))
	}

	if result.OK && result.Untried != "" {
		return fmt.Errorf("replay: no verdict: %s", result.Untried)
	}

	reporter := &replayReporter{
		options:      c,
		out:          out,
		announcement: announcement,
		ws:           ws,
		explainer:    c.hints.newExplainer(ws.Catalog),
		restorePaths: restorePaths,
		savedCase:    saved,
		binary:       binary,
		result:       result,
		traceDir:     traceDir,
	}
	return reporter.report(ctx)
}
