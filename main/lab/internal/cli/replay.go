package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/goenv"
	"6.824/main/internal/outfile"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// replayOptions are the flags of lab replay.
type replayOptions struct {
	flags                *flag.FlagSet
	race, verbose, debug bool
	page, code           string
	at                   int
	hint                 *hintFlags
}

// replayCmd runs a case, which is a shrunk failure or was saved in the playground.
func replayCmd(f *flag.FlagSet) action {
	o := &replayOptions{flags: f, hint: newHintFlags(f)}
	f.BoolVar(&o.race, "race", goenv.Read().Race(), "enable the race detector")
	f.StringVar(&o.page, "o", "", "write a page to step through the run to `PAGE.html`")
	f.StringVar(&o.code, "code", "",
		"run the case on the code in `DIR`, not on that which it names")
	f.BoolVar(&o.verbose, "v", false, "print the whole report, not one screen")
	f.BoolVar(&o.debug, "debug", false,
		"open Delve just before the failing event, and print a launch configuration for VS Code")
	f.IntVar(&o.at, "at", -1, "with -debug: stop before event `N`, as lab view numbers them")
	return o.run
}

func (o *replayOptions) run(ctx context.Context, args []string, out screen.Screen) error {
	if len(args) == 0 {
		return needs("a file")
	}
	if err := o.hint.check(o.flags); err != nil {
		return err
	}
	out = o.hint.screen(out)
	if o.at != -1 && (!o.debug || o.at < 0) {
		return errors.New("replay: -at needs -debug, and the number of an event")
	}
	played := func() error {
		if o.race {
			return errors.New("replay: -race does not go with a case of the playground")
		}
		if o.debug {
			return errors.New("replay: -debug does not go with a case of the playground")
		}
		if o.hint.steps > 0 {
			return errors.New("replay: -hints does not go with a case of the playground: " +
				"open it in lab play, which has the hints")
		}
		err := replayPlayed(ctx, args[0], o.code, o.page, o.hint.lang, out)
		if wrong, ok := errors.AsType[*play.Text](err); ok {
			err = errors.New(wrong.In(o.hint.lang))
		}
		if err != nil {
			return fmt.Errorf("replay: %w", err)
		}
		return nil
	}
	if isLink(args[0]) {
		if err := checkPage(o.page, "", o.code); err != nil {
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
	if err := checkPage(o.page, file, cmp.Or(o.code, c.Code, c.Module)); err != nil {
		return err
	}
	if strings.HasPrefix(c.Case, play.Area) && c.Package == play.Package {
		return played()
	}
	if o.code != "" {
		c.Code = o.code
		c.Mutant = ""
		c.Graded = !c.Own
	}
	if o.debug && c.Mutant != "" {
		return fmt.Errorf("replay: -debug would show the source without the mutant: apply %s, "+
			"and remove the line that names it from the case", c.Mutant)
	}
	ws, all, paths, err := workspace.OpenCase(ctx, &c,
		gotool.BuildOptions{Race: o.race, Debug: o.debug}, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	traces := filepath.Join(ws.Scratch, "traces")
	b, err := binaryFor(ctx, ws, all[0], c, file)
	if err != nil {
		return err
	}
	result, outcome, err := replay(ctx, b.Tracing(traces), c, file, ws.Out)
	switch {
	case err != nil:
		return err
	case result.Replayed == "":
		return fmt.Errorf("replay: %s", whyNotReplayed(outcome.Output, file, c))
	}
	failure := runner.FailureOf(result)
	if failure.Stored == nil && o.verbose { // of a library of an earlier release
		failure.Text = cmp.Or(result.Unabridged, failure.Text)
	}
	for i, field := range failure.Report().More {
		switch more := failure.Report().More; {
		case field.Label == contract.StoryField && o.verbose && result.WholeStory != nil:
			more[i].Lines = result.WholeStory
		case field.Label == contract.AgainField && o.code != "":
			more[i] = contract.NewField(field.Label,
				contract.Verbatim(field.Text(nil)+" -code "+shell.Path(o.code)))
		}
	}
	word := out.Paint(screen.Good, out.Say("ok"))
	explainer := o.hint.explainer(ws.Catalog)
	var recorded *trace.Trace // nil unless the case fails
	if !result.OK {
		word = out.Paint(screen.Bad, out.Say("FAIL"))
		failure.Report().Trace, _ = testbin.OnlyTrace(traces)
		// The code may have changed since, so the case need not be the smallest one.
		failure.Shrunk = &contract.Shrunk{File: file, Digest: result.Digest, Stopped: true}
		b.WithoutRace = nil // a replay is not worth a second build
		job := runner.Job{Binary: b,
			Scenario: testbin.Scenario{Suite: result.Suite, Name: result.Scenario, Test: c.Test}}
		explainer.Investigate(ctx, runner.FailedSeed{Tally: runner.NewTally(job), Failure: failure},
			triage.Options{}, out)
		if recorded, err = triage.ReadTraceIn(traces); err == nil {
			failure.Log = triage.SaveLog(recorded, filepath.Join(ws.Traces, "replay.log"))
		}
	}
	text := report.Whole(out, failure)
	cut := false
	if !result.OK && !o.verbose {
		const others = 3 // rows: the first line, the page and the tip
		text, cut = report.Brief(out, failure, report.Screenful-others)
		text = failure.Report().Title.In(out.Words) + "\n" + text
		cut = cut || result.Unabridged != ""
	}
	fmt.Fprintf(out, "%s %s%s", word, paths(text), report.Notes(out, failure))
	if o.page != "" {
		if recorded == nil {
			err = triage.WritePage(o.page, traces, o.hint.lang)
		} else {
			page := triage.Page{Trace: recorded, Failure: failure, Paths: paths,
				Name: b.InYear(result.Scenario)}
			if c.Mutant == "" { // otherwise the files are not the code that ran
				page.Code = b.Code
			}
			err = explainer.SavePage(ctx, o.page, page, out)
		}
		if err != nil {
			return fmt.Errorf("replay: -o: %w", err)
		}
		fmt.Fprint(out, out.Field(contract.PageField, o.page))
	}
	if o.debug {
		if err := debugCase(ctx, ws, b, c.Test, file, traces, o.at); err != nil {
			return fmt.Errorf("replay: -debug: %w", err)
		}
	} else if cut {
		fmt.Fprintln(out, out.Paint(screen.Faint, out.Say(
			"-v prints the whole report, and -debug opens a debugger at the failing event.")))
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

// replay runs a case, and shows that it does.
func replay(ctx context.Context, b testbin.Binary, c testbin.Case, file string,
	out screen.Screen) (testbin.Result, testbin.Outcome, error) {
	defer progress.Doing(out, out.Say("replaying %s", c.Case)).Stop()
	return b.Replay(ctx, c.Test, file)
}

// binaryFor returns the test binary of a suite, or that of the mutant that a case names.
func binaryFor(ctx context.Context, ws *workspace.Workspace, o *workspace.Built, c testbin.Case,
	file string) (testbin.Binary, error) {
	if c.Mutant == "" {
		return o.Binary, nil
	}
	all, err := mutants.Load(o.Mutants())
	if err != nil {
		return testbin.Binary{}, err
	}
	i := mutants.Index(all, c.Mutant)
	if i < 0 {
		return testbin.Binary{},
			fmt.Errorf("replay: %s: %s has no mutant %s any more", file, o.Name, c.Mutant)
	}
	fmt.Fprintf(ws.Out, "with the mutant %s, which breaks: %s\n", all[i].Name, all[i].Breaks)
	defer progress.Doing(ws.Out, ws.Out.Say("building")).Stop()
	tester := o.Tester(ws)
	return tester.Binary(ctx, all[i])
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
