package workspace

import (
	"context"
	"fmt"
	"path/filepath"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// simulate builds the MapReduce of a user's package for the simulator. Its own tests start real
// processes, so it is rewritten as code for the course is.
func (ws *Workspace) simulate(ctx context.Context, i int, s suites.Suite,
	opt gotool.BuildOptions) (*Built, error) {
	repo, err := course.Open(s.Dir)
	if err != nil || !repo.Alone() {
		return nil, fmt.Errorf("%s: without a function MakeCoordinator of its own, it runs only "+
			"as real processes: go test -v %s", s.ImportPath, shell.Path(s.Name))
	}
	return ws.openMapReduce(ctx, repo, fmt.Sprint("mr", i), opt)
}

// openMapReduce builds a repository's mr for the simulator. It works in its own folder of the
// scratch directory, so the workspace can still build other suites.
func (ws *Workspace) openMapReduce(ctx context.Context, repo *course.Repo, folder string,
	opt gotool.BuildOptions) (*Built, error) {
	apart := *ws
	apart.Scratch = filepath.Join(ws.Scratch, folder)
	all, err := apart.openCourse(ctx, repo, []string{"mr"}, opt)
	if err != nil {
		return nil, err
	}
	all[0].Within = filepath.Join(apart.Scratch, "code")
	return all[0], nil
}
