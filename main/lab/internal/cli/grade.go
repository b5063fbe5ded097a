package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/workspace"
	"6.824/main/lab/internal/workspace/grader"
)

// gradeCommand implements "lab grade", which awards points to one submission or to a whole class.
type gradeCommand struct {
	gradeOptions
	grader grader.Grader

	// resultMarker flags the -result file as stale until this run has updated it.
	resultMarker *sweep.Task
}

// defineGrade defines the flags of "lab grade" and returns its action.
func defineGrade(flags *flag.FlagSet) action {
	c := &gradeCommand{}
	c.define(flags)
	printRubric := flags.Bool("print-parts", false, "print the default of -parts")

	return func(ctx context.Context, args []string, out screen.Screen) (err error) {
		if *printRubric {
			_, err := out.Write(grade.DefaultYAML)
			return err
		}

		c.resultMarker, err = sweep.Begin(c.resultFile)
		if err != nil {
			return fmt.Errorf("grade: -result: %w", err)
		}
		defer func() { c.resultMarker.End(ctx, err) }()

		if err := c.parseOperands(args); err != nil {
			return fmt.Errorf("grade: %w", err)
		}
		if c.codePath != "" && !c.forGradescope() && inProtocolModule(c.codePath) {
			return errors.New("grade: a design of your own has no points; lab run tests it")
		}
		if err := c.policy.validate(flags); err != nil {
			return err
		}
		if err := c.run(ctx, out); err != nil {
			return fmt.Errorf("grade: %w", err)
		}
		return nil
	}
}

// run grades the submissions, and prints and saves the grades.
func (c *gradeCommand) run(ctx context.Context, out screen.Screen) error {
	if err := c.validate(); err != nil {
		return err
	}
	c.configureGrader()
	if err := c.checkEnvironment(); err != nil {
		return err
	}

	progressOut := out
	if c.exporter.asJSON {
		progressOut = screen.Of(os.Stderr) // Standard output must contain only JSON.
	}
	ws, err := workspace.InSourceTree(ctx, localize(progressOut, c.policy.hints.lang))
	if err != nil {
		return err
	}
	defer ws.Close()
	if c.resultFile != "" {
		// On a cluster, a node's temporary directory may be deleted when the job ends.
		if err := ws.SetTraceDir(sweep.TracesDir(c.resultFile), nil); err != nil {
			return err
		}
	}

	host := newGradeHost(ws, &c.grader, c.policy.hints, c.shrinkBudget)
	submissions, stored, err := c.listSubmissions(ctx)
	if err != nil {
		return err
	}
	if err := gotool.CheckCanGrade(c.grader.LibraryDir); err != nil {
		return err
	}
	if err := c.setUpContainment(ctx); err != nil {
		return err
	}
	c.grader.HasSuite = func(lab string) bool { return hasSuite(ctx, ws.Catalog, lab) }
	book, partial, err := host.gradeAll(ctx, submissions, stored)
	if err != nil {
		return err
	}
	return c.publishGrades(ctx, gradeResults{book: book, partial: partial, stored: stored}, out)
}

// configureGrader sets up c.grader from the flags.
func (c *gradeCommand) configureGrader() {
	// These files may lie inside a submission's directory, but are not part of the submission.
	excludedFiles := append(c.exporter.outputFiles(),
		c.feedbackDir, c.resultFile, c.gradescopeFile, c.exporter.rosterFile, c.policy.rubricFile)
	if c.resultFile != "" {
		excludedFiles = append(excludedFiles, sweep.PendingFile(c.resultFile),
			sweep.TracesDir(c.resultFile))
	}

	c.grader = grader.Grader{
		Settings:     c.policy.Settings,
		Workers:      c.jobs,
		Hints:        c.policy.hints.level,
		FeedbackRoot: c.feedbackDir,
		Outputs:      excludedFiles,
		Portable:     c.forGradescope(),

		// Tests differ between the years of the course, and the year is inferred from the
		// submission. For official grades, restrict this inference so that students cannot choose
		// their tests.
		StrictYear:    c.gradesClass() || c.forGradescope(),
		UseLatestYear: c.forGradescope(),
	}
	c.grader.ArchiveEncoding = c.archiveEncoding
	if c.deadline > 0 {
		c.grader.Deadline = time.Now().Add(c.deadline)
	}
	if c.policy.hints.lang == words.Chinese {
		c.grader.Lang = string(words.Chinese)
	}
}

// checkEnvironment checks that the grades can be saved. Grading a class can take hours, so such
// errors must be detected before grading starts.
func (c *gradeCommand) checkEnvironment() error {
	if c.feedbackDir != "" {
		if err := c.createFeedbackDir(); err != nil {
			return fmt.Errorf("-o: %w", err)
		}
	}
	return c.checkFiles()
}

// createFeedbackDir creates the directory for the students' reports, and checks that it is
// writable.
func (c *gradeCommand) createFeedbackDir() error {
	if c.gradesClass() {
		if err := handin.CheckFeedback(c.classPath, c.feedbackDir); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(c.feedbackDir, 0o755); err != nil {
		return err
	}
	probeFile := filepath.Join(c.feedbackDir, fmt.Sprint(".lab-", os.Getpid()))
	return outfile.Check(probeFile)
}

// checkFiles returns an error if an output file cannot be written, or would overwrite an input or
// another output.
func (c *gradeCommand) checkFiles() error {
	inputs := []outfile.Input{
		{Path: c.classPath, Description: "the class"},
		{Path: c.policy.rubricFile, Description: "the file of -parts"},
		// The result file counts as an input, because it is resumed and never overwritten.
		{Path: c.resultFile, Description: "the file of -result"},
	}
	// Mark identifies a file written by an earlier run, which is safe to overwrite.
	outputs := []outfile.Output{{Path: c.gradescopeFile, Mark: `{"score":`}}
	if !c.gradesClass() {
		inputs = append(inputs,
			outfile.Input{Path: handin.EnclosingRoot(c.codePath), Description: "the code"})
		outputs = append(outputs, c.grader.ReportFiles(handin.NewEntry(c.codePath))...)
	}
	return c.exporter.prepare(inputs, outputs...)
}

// listSubmissions returns the submissions that this process should grade, and the grades that
// earlier runs have stored in the result file.
func (c *gradeCommand) listSubmissions(
	ctx context.Context,
) ([]handin.Entry, *grade.ClassResults, error) {
	if !c.gradesClass() {
		submission := handin.NewEntry(c.codePath)
		submission.Path = handin.EnclosingRoot(c.codePath)
		return []handin.Entry{submission}, &grade.ClassResults{}, nil
	}

	share, err := parseShardFlag(c.shardSpec)
	if err != nil {
		return nil, nil, err
	}
	if c.exporter.roster != nil {
		c.grader.Roster = c.exporter.roster.Identify
	}
	return c.grader.OpenClass(ctx, c.classPath, share, c.resultFile)
}

// hasSuite reports whether this copy of the library has the tests of lab. The copy in a student's
// handout has the tests of only one lab.
func hasSuite(ctx context.Context, catalog *suites.Catalog, lab string) bool {
	_, _, err := catalog.Resolve(ctx, lab)
	_, isUnknown := errors.AsType[*suggest.UnknownError](err)
	return !isUnknown
}
