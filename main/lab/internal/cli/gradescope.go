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

	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/gradescope"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/workspace"
	"6.824/main/lab/internal/workspace/grader"
)

// gradescopeCmd writes the autograder of a lab.
func gradescopeCmd(f *flag.FlagSet) action {
	var terms termFlags
	terms.register(f, 512)
	to := f.String("o", "autograder.zip", "write the autograder to `FILE`")
	timeout := f.Duration("timeout", 10*time.Minute, "the assignment's timeout on Gradescope")
	return func(ctx context.Context, args []string, out screen.Screen) error {
		if len(args) == 0 || !slices.Contains(grade.Labs(), course.Today(args[0])) {
			return needs(fmt.Sprint("one of the labs ", grade.Labs()))
		}
		if *timeout < gradescope.MinTimeout {
			return fmt.Errorf("gradescope: -timeout must be %v or more", gradescope.MinTimeout)
		}
		terms.Lab = course.Today(args[0])
		parts := []outfile.Input{{Path: terms.parts, What: "the file of -parts"}}
		err := errors.Join(terms.check(f), outfile.CheckAgainst(parts, outfile.Output{Path: *to}))
		if err != nil {
			return err
		}
		if err := terms.checkTests(ctx, out); err != nil {
			return fmt.Errorf("gradescope: -parts: %w", err)
		}
		a := gradescope.Autograder{Lab: terms.Lab, Parts: terms.text, Timeout: *timeout}
		f.VisitAll(func(given *flag.Flag) {
			value := given.Value.String()
			if value != "" && (value != "0" || given.Name == "seed") &&
				!slices.Contains([]string{"o", "timeout", "parts"}, given.Name) {
				a.Flags = append(a.Flags, "-"+given.Name+"="+value)
			}
		})
		fmt.Fprintln(out, "building lab for Linux …")
		if a.Program, a.Go, err = linuxLab(ctx, out); err != nil {
			return fmt.Errorf("gradescope: %w", err)
		}
		if err := atomicfile.Replace(*to, a.Write); err != nil {
			return fmt.Errorf("gradescope: -o: %w", err)
		}
		fmt.Fprintf(out,
			"Upload %s under Configure Autograder. Keep it from students: it has our "+
				"solutions.\n", *to)
		return nil
	}
}

// checkTests returns an error if the parts name a test that the lab does not have. Otherwise the
// first student to submit would find out.
func (t *termFlags) checkTests(ctx context.Context, out screen.Screen) error {
	if t.parts == "" || t.Lab == "kvsrv" && t.Year == 2024 { // there is no skeleton of that kvsrv
		return nil
	}
	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	g := &grader.Grader{}
	dir := filepath.Join(ws.Scratch, "skeleton")
	ws.Host(g)
	if err := skeleton.Write(t.Lab, dir, g.Kit); err != nil {
		return err
	}
	built, _, err := g.Open(ctx, dir, t.Lab)
	if err != nil {
		return err
	}
	return t.Scheme.CheckTests(t.Lab, built.Names())
}

// linuxLab returns a self-contained lab for Gradescope's machines, and the version of its Go.
func linuxLab(ctx context.Context, out screen.Screen) (program []byte, version string, err error) {
	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return nil, "", err
	}
	defer ws.Close()
	if version, err = ws.Tool.Output(ctx, "env", "GOVERSION"); err != nil {
		return nil, "", err
	}
	file := filepath.Join(ws.Scratch, "lab")
	target := bundle.Target{OS: "linux", Arch: "amd64"}
	if err := bundle.Build(ctx, ws.Catalog.Root, target, file); err != nil {
		return nil, "", err
	}
	program, err = os.ReadFile(file)
	return program, version, err
}
