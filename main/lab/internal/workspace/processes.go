package workspace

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
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// ChooseProcesses checks that lab run -processes fits the subject, and prints whose code is
// tested.
func (s *Subject) ChooseProcesses(out screen.Screen) error {
	switch {
	case s.Code == "" && s.Place.Kind == here.Module:
		return errors.New("run: -processes is for a repository of the course; here, go test " +
			"runs your MapReduce as real processes")
	case s.Code == "":
		return errors.New("run: -processes needs your code: -code DIR says where it is")
	case strings.HasPrefix(s.Arg, "mr/"):
		return errors.New("run: -processes runs all tests of mr, and takes no scenario")
	case s.Arg != "" && s.Arg != "mr":
		return fmt.Errorf("run: -processes is only for mr, not for %s", s.Arg)
	}
	s.Arg = "mr"
	s.announce(out)
	return nil
}

// MeansOneLab reports whether the command line names neither a scenario nor all labs of a
// repository. Call it before [Subject.Open], which changes Arg.
func (s *Subject) MeansOneLab() bool {
	return s.Arg == "mr" || (s.Repo == nil && (s.Arg == "" || home.IsDir(s.Arg)))
}

// NeedsProcessesError is the error for a MapReduce that builds, but not for the simulator.
type NeedsProcessesError struct {
	Code string // where the code is
	Why  string
}

func (e *NeedsProcessesError) Error() string {
	return fmt.Sprintf("mr: %s; so it has no seeds, and runs only with lab run mr -processes "+
		"-code %s", e.Why, shell.Path(e.Code))
}

// Unmodelled checks whether running seeds has failed with err because a MapReduce did something
// that the simulator does not model. If so, it returns the reason and the tallies of the other
// labs; if not, nil and all tallies.
func (s *Subject) Unmodelled(err error,
	all []*runner.Tally) (*NeedsProcessesError, []*runner.Tally) {
	beyond, ok := errors.AsType[*runner.UnmodelledError](err)
	if !ok || beyond.Suite != "mr" {
		return nil, all
	}
	code := s.Code
	if i := slices.IndexFunc(all, beyond.Voids); !s.HandedIn && i >= 0 {
		code = all[i].Job.Binary.Code
	}
	others := slices.DeleteFunc(slices.Clone(all), beyond.Voids)
	return &NeedsProcessesError{code, beyond.What}, others
}

// whyNotSimulated explains err, the error of building a MapReduce for the simulator. If the code
// builds as real processes, it returns a [NeedsProcessesError], and otherwise the error of that
// build, which is about the code as it was written.
func (ws *Workspace) whyNotSimulated(ctx context.Context, repo *course.Repo, race bool,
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
	dir := filepath.Join(ws.Scratch, "processes")
	if _, err := ws.buildProcesses(ctx, repo, dir, race); err != nil {
		return err
	}
	return &NeedsProcessesError{repo.String(), why}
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

// BuildProcesses builds the course's tests of the MapReduce in code as real processes. The result
// has one scenario, whose Test runs them all.
func (s *Subject) BuildProcesses(ctx context.Context, ws *Workspace, code string, race bool) (
	*Built, error) {
	if s.HandedIn {
		built, err := s.openHandedIn(ctx, ws, race, true)
		if err != nil {
			return nil, err
		}
		return &Built{Binary: built.Binary, Scenarios: built.Scenarios}, nil
	}
	repo, err := course.Open(code)
	if err != nil {
		return nil, fmt.Errorf("-code %s: %w", code, err)
	}
	o, err := ws.buildProcesses(ctx, repo, filepath.Join(ws.Scratch, "code"), race)
	if err != nil {
		return nil, fmt.Errorf("-code %s: %w", code, err)
	}
	return o, nil
}

// buildProcesses builds the test of a repository's mr as real processes. It deletes dir, and
// writes the test's module there.
func (ws *Workspace) buildProcesses(ctx context.Context, repo *course.Repo, dir string,
	race bool) (*Built, error) {
	chosen, _, err := ws.Choose(ctx, []string{"mr"})
	if err != nil {
		return nil, err
	}
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	test := filepath.Join(ws.Scratch, "mr.test")
	ready, err := repo.Write(dir,
		course.Kit{Path: suites.Module, Dir: chosen[0].Root, Processes: true}, "mr")
	if err != nil {
		return nil, err
	}
	o := &Built{Binary: testbin.Binary{Path: test, Dir: ws.Scratch, Race: race},
		Scenarios: []testbin.Scenario{{Test: ready.Test}}}
	defer ws.ShowBuild("mr").Stop()
	return o, ws.Tool.InWritten(dir).BuildTest(ctx, ready.ImportPath, test,
		gotool.BuildOptions{Race: race, Cached: !ws.uncached})
}
