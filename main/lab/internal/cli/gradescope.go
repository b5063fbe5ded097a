package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/gradescope"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/workspace"
	"6.824/main/lab/internal/workspace/grader"
)

// gradescopeMemoryMB is the default memory limit of a test process on Gradescope's machines.
const gradescopeMemoryMB = 512

// gradescopeCommand implements "lab gradescope", which writes an autograder for the Gradescope
// service. The autograder is a zip file with a Linux build of lab, and runs "lab grade" on each
// submission.
type gradescopeCommand struct {
	flags      *flag.FlagSet
	policy     gradingPolicy
	outputFile string
	timeout    time.Duration
}

// defineGradescope defines the flags of "lab gradescope" and returns its action.
func defineGradescope(flags *flag.FlagSet) action {
	c := &gradescopeCommand{flags: flags}
	c.policy.define(flags, gradescopeMemoryMB)
	flags.StringVar(&c.outputFile, "o", "autograder.zip", "write the autograder to `FILE`")
	flags.DurationVar(&c.timeout, "timeout", 10*time.Minute,
		"the assignment's timeout on Gradescope")
	return c.run
}

// run writes the autograder for the lab named by args[0].
func (c *gradescopeCommand) run(ctx context.Context, args []string, out screen.Screen) error {
	c.policy.Lab = syllabus.Normalize(optionalOperand(args))
	if err := c.validate(); err != nil {
		return err
	}
	if err := c.checkRubricTests(ctx, out); err != nil {
		return fmt.Errorf("gradescope: -parts: %w", err)
	}

	fmt.Fprintln(out, "building lab for Linux …")
	executable, goVersion, err := buildLabForLinux(ctx, out)
	if err != nil {
		return fmt.Errorf("gradescope: %w", err)
	}

	autograder := gradescope.Autograder{
		Lab:        c.policy.Lab,
		SchemeYAML: c.policy.rubricText,
		Secret:     c.policy.Secret,
		Timeout:    c.timeout,
		Flags:      c.flagsToForward(),
		Program:    executable,
		GoVersion:  goVersion,
	}
	if err := atomicfile.Replace(c.outputFile, autograder.Write); err != nil {
		return fmt.Errorf("gradescope: -o: %w", err)
	}
	fmt.Fprintf(out, "Upload %s under Configure Autograder. "+
		"Keep it from students: it has our solutions.\n", c.outputFile)
	return nil
}

// validate checks the lab, the flags and the output file.
func (c *gradescopeCommand) validate() error {
	if !slices.Contains(grade.Labs(), c.policy.Lab) {
		return missingArgError(fmt.Sprint("one of the labs ", grade.Labs()))
	}
	if c.timeout < gradescope.MinTimeout {
		return fmt.Errorf("gradescope: -timeout must be %v or more", gradescope.MinTimeout)
	}

	inputs := []outfile.Input{{Path: c.policy.rubricFile, Description: "the file of -parts"}}
	return errors.Join(
		c.policy.validate(c.flags),
		outfile.CheckAgainst(inputs, outfile.Output{Path: c.outputFile}),
	)
}

// flagsToForward returns the flags that the autograder passes to "lab grade", such as "-seeds=20".
func (c *gradescopeCommand) flagsToForward() []string {
	// These flags configure the zip file itself, or become files in it.
	notForwarded := []string{"o", "timeout", "parts", "seed"}

	var args []string
	c.flags.VisitAll(func(f *flag.Flag) {
		value := f.Value.String()
		isUnset := value == "" || value == "0"
		if !isUnset && !slices.Contains(notForwarded, f.Name) {
			args = append(args, "-"+f.Name+"="+value)
		}
	})
	return args
}

// checkRubricTests returns an error if a custom rubric names a test that the lab does not have.
// Otherwise the mistake would show only when the first student submits. To list the tests, it
// builds the lab's starter code.
func (c *gradescopeCommand) checkRubricTests(ctx context.Context, out screen.Screen) error {
	lab := c.policy.Lab
	// There is no starter code for a lab's predecessor, so its tests cannot be listed.
	lacksStarterCode := syllabus.Of(lab).Predecessor().IsIn(c.policy.Year)
	if c.policy.rubricFile == "" || lacksStarterCode {
		return nil
	}

	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	var builder grader.Grader
	ws.NewHost(&builder) // Configure the grader to build in this workspace.

	starterDir := filepath.Join(ws.Scratch, "skeleton")
	if err := skeleton.Write(lab, starterDir, builder.LibraryDir); err != nil {
		return err
	}
	tests, _, err := builder.Open(ctx, starterDir, lab)
	if err != nil {
		return err
	}
	return c.policy.Scheme.CheckTests(lab, tests.Names())
}

// buildLabForLinux builds a self-contained lab command for Gradescope's machines. It returns the
// content of the executable, and the version of Go that built it.
func buildLabForLinux(ctx context.Context, out screen.Screen) ([]byte, string, error) {
	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return nil, "", err
	}
	defer ws.Close()
	goVersion, err := ws.Tool.Output(ctx, "env", "GOVERSION")
	if err != nil {
		return nil, "", err
	}

	path := filepath.Join(ws.Scratch, "lab")
	target := bundle.Target{OS: "linux", Arch: "amd64"}
	if err := bundle.Build(ctx, ws.Catalog.Root, target, path); err != nil {
		return nil, "", err
	}
	executable, err := os.ReadFile(path)
	return executable, goVersion, err
}
