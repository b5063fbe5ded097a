package workspace

import (
	"context"
	"fmt"
	"path/filepath"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
)

// buildUserMapReduce builds a MapReduce package in a user's module for the simulator. The
// package's own tests start real processes, so they are not used. Instead, the package is
// rewritten in the same way as a course repository. id must be unique among the workspace's
// builds.
func (ws *Workspace) buildUserMapReduce(ctx context.Context, id int, suite suites.Suite,
	opt gotool.BuildOptions) (*BuiltSuite, error) {
	repo, err := course.Open(suite.Dir)
	if err != nil || !repo.IsStandaloneMapReduce() {
		return nil, fmt.Errorf("%s: without a function MakeCoordinator of its own, it runs only "+
			"as real processes: go test -v %s", suite.ImportPath, shell.Path(suite.Name))
	}
	return ws.buildSimulatedMapReduce(ctx, repo, fmt.Sprint("mr", id), opt)
}

// CourseMapReduceDir is the directory, relative to the library's source tree, of a sample solution
// of the course's MapReduce lab. The solution is not in the catalog of suites, because it must be
// rewritten before it can run in the simulator.
const CourseMapReduceDir = "main/lab/internal/build/course/testdata/mapreduce"

// OpenCourseMapReduce builds [CourseMapReduceDir] for the simulator, so that its mutants (versions
// with injected bugs) can be tested. It returns no builds if the source tree lacks the directory.
func (ws *Workspace) OpenCourseMapReduce(ctx context.Context) ([]*BuiltSuite, error) {
	dir := filepath.Join(ws.Catalog.Root, CourseMapReduceDir)
	if !home.IsDir(dir) {
		return nil, nil
	}
	repo, err := course.Open(dir)
	if err != nil {
		return nil, err
	}
	built, err := ws.buildSimulatedMapReduce(ctx, repo, "mr", gotool.BuildOptions{})
	if err != nil {
		return nil, err
	}
	return []*BuiltSuite{built}, nil
}

// buildSimulatedMapReduce builds the MapReduce in repo for the simulator. It works in the given
// subdirectory of the scratch directory, so that the workspace can still build other suites.
func (ws *Workspace) buildSimulatedMapReduce(ctx context.Context, repo *course.Repo, subdir string,
	opt gotool.BuildOptions) (*BuiltSuite, error) {
	child := ws.withScratch(filepath.Join(ws.Scratch, subdir))
	builds, err := child.buildCourseLabs(ctx, repo, []string{"mr"}, opt)
	if err != nil {
		return nil, err
	}
	built := builds[0]
	built.BuildDir = child.generatedModuleDir()
	return built, nil
}
