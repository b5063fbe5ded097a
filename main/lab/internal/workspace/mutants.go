package workspace

import (
	"context"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin"
)

// CourseMapReduce is the folder of our own solution of the course's lab 1, in the source tree. It
// has mutants, but no package runs its suite, since lab must first rewrite it for the simulator.
const CourseMapReduce = "main/lab/internal/build/course/testdata/mapreduce"

// OpenCourseMapReduce builds [CourseMapReduce], if the source tree has it.
func (ws *Workspace) OpenCourseMapReduce(ctx context.Context) ([]*Built, error) {
	dir := filepath.Join(ws.Catalog.Root, CourseMapReduce)
	if !home.IsDir(dir) {
		return nil, nil
	}
	repo, err := course.Open(dir)
	if err != nil {
		return nil, err
	}
	o, err := ws.openMapReduce(ctx, repo, "mr", gotool.BuildOptions{})
	return []*Built{o}, err
}

// buildPatched builds a lab of a repository with the changes in an overlay, and writes the binary
// to out. It uses the directory of out as scratch space.
func (ws *Workspace) buildPatched(ctx context.Context, o *Built, overlay, out string) error {
	apart := *ws
	apart.Scratch, apart.Out = filepath.Dir(out), screen.Plain(io.Discard)
	apart.uncached = true
	repo, err := o.Repo.Patched(filepath.Join(apart.Scratch, "patched"), overlay)
	if err != nil {
		return err
	}
	all, err := apart.openCourse(ctx, repo, []string{o.Name},
		gotool.BuildOptions{Race: o.Binary.Race})
	if err != nil {
		return err
	}
	return os.Rename(all[0].Binary.Path, out)
}

// mutantPatience shortens the CPU time without progress after which a run counts as frozen.
// Mutants and unfinished code may freeze in every run, and each such run costs this long.
const mutantPatience = "-lab.patience=10s"

// Tester returns a tester of the suite's mutants.
func (o *Built) Tester(ws *Workspace) mutants.Tester {
	reference := o.Binary
	reference.Flags = append(slices.Clone(reference.Flags), mutantPatience)
	return mutants.Tester{Suite: o.Suite, Scenarios: o.once(), Reference: reference,
		Built: o.bundle,
		Build: func(ctx context.Context, overlay, out string) error {
			if o.Repo != nil {
				return ws.buildPatched(ctx, o, overlay, out)
			}
			return ws.ToolOf(o.Suite).BuildTest(ctx, o.ImportPath, out,
				ws.options(o.Suite, gotool.BuildOptions{Overlay: overlay, Race: reference.Race}))
		}}
}

// once returns each scenario once, although the package may run it with several variants of its
// implementation. It chooses the main variant, which is the one with the most seeds.
func (o *Built) once() (scenarios []testbin.Scenario) {
	at := map[string]int{}
	seeds := map[string]int{}
	for _, sc := range o.Scenarios {
		seeds[path.Dir(sc.Test)] += sc.Seeds
	}
	for _, sc := range o.Scenarios {
		i, known := at[sc.Name]
		switch {
		case !known:
			at[sc.Name] = len(scenarios)
			scenarios = append(scenarios, sc)
		case sc.Seeds > scenarios[i].Seeds, mutants.AboutStalls(sc) &&
			seeds[path.Dir(sc.Test)] > seeds[path.Dir(scenarios[i].Test)]:
			scenarios[i] = sc
		case sc.Seeds == scenarios[i].Seeds && earlierSubtest(sc.Test, scenarios[i].Test):
			scenarios[i] = sc
		}
	}
	return scenarios
}

// earlierSubtest reports whether a and b are subtests of one test, and a is the first by name.
// Their order in a list says nothing: a test may take them from a map.
func earlierSubtest(a, b string) bool {
	parent, _, _ := strings.Cut(a, "/")
	return strings.HasPrefix(b, parent+"/") && a < b
}

// OpenWithMutants opens the suite in a directory, with those of its mutants that are in shown. It
// builds one binary for the reference and for them all.
func (ws *Workspace) OpenWithMutants(ctx context.Context, dir string,
	shown []string) (*Built, error) {
	apart := *ws // build names binaries by their place in a directory
	var err error
	if apart.Scratch, err = os.MkdirTemp(ws.Scratch, "suite-"); err != nil {
		return nil, err
	}
	chosen, _, err := ws.Choose(ctx, []string{dir})
	if err != nil {
		return nil, err
	}
	suite := chosen[0]
	all, err := mutants.Load(suite.Mutants())
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(m *mutants.Mutant) bool {
		return !slices.Contains(shown, m.File)
	})
	bundle, overlay, err := mutants.Merge(suite.Root, apart.Scratch, all)
	if err != nil {
		return nil, err
	}
	o, err := apart.build(ctx, 0, suite, gotool.BuildOptions{Overlay: overlay})
	if err != nil {
		return nil, err
	}
	bundle.Path, o.bundle = o.Binary.Path, bundle
	return o, nil
}
