package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/here"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/testbin"
)

// runAsProcesses is lab run -processes.
func (s *subject) runAsProcesses(ctx context.Context, race bool, out screen.Screen) error {
	switch {
	case s.code == "" && s.place.Kind == here.Module:
		return errors.New("run: -processes is for a repository of the course; here, go test " +
			"runs your MapReduce as real processes")
	case s.code == "":
		return errors.New("run: -processes needs your code: -code DIR says where it is")
	case strings.HasPrefix(s.arg, "mr/"):
		return errors.New("run: -processes runs all tests of mr, and takes no scenario")
	case s.arg != "" && s.arg != "mr":
		return fmt.Errorf("run: -processes is only for mr, not for %s", s.arg)
	}
	s.arg = "mr"
	s.announce(out)
	return s.runProcesses(ctx, s.code, race, out)
}

// meansOneLab reports whether the command line names neither a scenario nor all labs of a
// repository. Call it before the build, which changes the argument.
func (s *subject) meansOneLab() bool {
	return s.arg == "mr" || s.repo == nil && (s.arg == "" || isDir(s.arg))
}

// needsProcesses is the error for a MapReduce that builds, but not for the simulator.
type needsProcesses struct{ code, why string }

func (e *needsProcesses) Error() string {
	return fmt.Sprintf("mr: %s; so it has no seeds, and runs only with lab run mr -processes "+
		"-code %s", e.why, shell.Path(e.code))
}

// unmodelled takes the result of running seeds. If the simulator could not follow a MapReduce, it
// returns the reason, and the tallies of other code.
func (s *subject) unmodelled(err error, all []*runner.Tally) (*needsProcesses, []*runner.Tally) {
	beyond, ok := errors.AsType[*runner.UnmodelledError](err)
	if !ok {
		return nil, all
	}
	code := s.code
	if i := slices.IndexFunc(all, beyond.Voids); !s.handedIn && i >= 0 {
		code = all[i].Job.Binary.Code
	}
	return &needsProcesses{code, beyond.What}, slices.DeleteFunc(slices.Clone(all), beyond.Voids)
}

// fallBack runs a MapReduce as real processes, and says why.
func (s *subject) fallBack(ctx context.Context, real *needsProcesses, race bool,
	out screen.Screen) error {
	fmt.Fprintln(out, "mr runs as real processes, without seeds:", real.why)
	return s.runProcesses(ctx, real.code, race, out)
}

// A processVerdict says how a MapReduce has done as real processes; "" if it has not run so.
type processVerdict string

const processesPass, processesFail processVerdict = "passes", "fails"

// catchUp runs the MapReduce that a run of several labs has skipped, if real processes can.
func (s *subject) catchUp(ctx context.Context, ws *workspace, race bool) processVerdict {
	if ws.real == nil {
		return ""
	}
	result := processesPass
	if err := s.fallBack(ctx, ws.real, race, ws.out); errors.Is(err, errFailed) {
		result = processesFail
	} else if err != nil { // so it stays skipped
		fmt.Fprintln(ws.out, "mr:", err)
		return ""
	}
	i := slices.Index(ws.untested, "mr")
	ws.untested, ws.skipped = slices.Delete(ws.untested, i, i+1), slices.Delete(ws.skipped, i, i+1)
	return result
}

// whyNotSimulated takes the error of building a MapReduce for the simulator. If the code does not
// build as it is either, it returns that error, which is the one to show.
func (ws *workspace) whyNotSimulated(ctx context.Context, repo *course.Repo, race bool,
	err error) error {
	var why string
	if reach, ok := errors.AsType[*course.ReachError](err); ok {
		why = reach.Error()
	} else if broken, ok := errors.AsType[*gotool.BuildError](err); ok {
		why = withoutStandIn(broken.First())
	} else if _, ok := errors.AsType[testbin.StartError](err); ok {
		why = "its packages fail to initialize with the stand-ins"
	} else {
		return err
	}
	dir := filepath.Join(ws.scratch, "processes")
	if _, err := ws.buildProcesses(ctx, repo, dir, race); err != nil {
		return err
	}
	return &needsProcesses{repo.String(), why}
}

// undefined matches the compiler's error about something that a stand-in lacks.
var undefined = regexp.MustCompile(
	`([^/\\]+\.go:\d+)(?::\d+)?: (?:undefined: (\S+)|(\S+) undefined \()`)

// withoutStandIn rewords the compiler's error for code that builds only with the real packages.
func withoutStandIn(message string) string {
	if m := undefined.FindStringSubmatch(message); m != nil {
		return fmt.Sprintf("%s uses %s, which has no stand-in", m[1], m[2]+m[3])
	}
	return "it does not build with the stand-ins: " + message
}

// runProcesses runs the course's tests of the MapReduce in code as processes in real time. There
// are no seeds, and nothing to shrink.
func (s *subject) runProcesses(ctx context.Context, code string, race bool,
	out screen.Screen) error {
	ws, err := newWorkspace(ctx, sourceTree(), out)
	if err != nil {
		return err
	}
	defer ws.close()
	if s.handedIn {
		built, err := s.openHandedIn(ctx, ws, race, true)
		if err != nil {
			return err
		}
		return (&processes{built.Binary, built.Scenarios[0].Test}).show(ctx, ws.out)
	}
	repo, err := course.Open(code)
	if err != nil {
		return fmt.Errorf("-code %s: %w", code, err)
	}
	p, err := ws.buildProcesses(ctx, repo, filepath.Join(ws.scratch, "code"), race)
	if err != nil {
		return fmt.Errorf("-code %s: %w", code, err)
	}
	return p.show(ctx, out)
}

// show runs the test and prints its output.
func (p *processes) show(ctx context.Context, out screen.Screen) error {
	err := p.run(ctx, func(line string) { fmt.Fprintln(out, line) })
	if ctx.Err() != nil {
		return errInterrupted
	} else if err != nil {
		return errFailed
	}
	if !p.binary.Race {
		fmt.Fprintln(out, racesUnseen)
	}
	return nil
}

// processes is a test that starts processes.
type processes struct {
	binary testbin.Binary
	test   string // its name
}

// buildProcesses builds the test of a repository's mr as real processes. Its module replaces dir.
func (ws *workspace) buildProcesses(ctx context.Context, repo *course.Repo, dir string,
	race bool) (*processes, error) {
	chosen, _, err := ws.choose(ctx, []string{"mr"})
	if err != nil {
		return nil, err
	}
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	test := filepath.Join(ws.scratch, "mr.test")
	ready, err := repo.Write(dir,
		course.Kit{Path: suites.Module, Dir: chosen[0].Root, Processes: true}, "mr")
	if err != nil {
		return nil, err
	}
	return &processes{testbin.Binary{Path: test, Dir: ws.scratch, Race: race}, ready.Test},
		ws.tool.InWritten(dir).BuildTest(ctx, ready.ImportPath, test,
			gotool.BuildOptions{Race: race})
}

// run runs the test and calls each with the lines that it prints. It returns an error if the test
// fails.
func (p *processes) run(ctx context.Context, each func(line string)) error {
	return p.binary.Verbose(ctx, p.test, func(line string) {
		if line = strings.TrimSpace(line); !strings.HasPrefix(line, "=== ") {
			each(strings.Replace(line, p.test+"/", "", 1))
		}
	})
}
