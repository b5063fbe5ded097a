package cli

import (
	"context"
	"fmt"
	"path/filepath"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/suites"
)

// simulate builds the MapReduce of a user's package for the simulator. Its own tests start real
// processes, so it is rewritten as code for the course is.
func (ws *workspace) simulate(ctx context.Context, i int, s suites.Suite,
	opt gotool.BuildOptions) (*opened, error) {
	repo, err := course.Open(s.Dir)
	if err != nil || !repo.Alone() {
		return nil, fmt.Errorf("%s: without a function MakeCoordinator of its own, it runs only "+
			"as real processes: go test -v %s", s.ImportPath, shell.Path(s.Name))
	}
	return ws.openMapReduce(ctx, repo, fmt.Sprint("mr", i), opt)
}

// opinionOnMapReduce returns what must be said beside a failure of one of the course's tests of
// lab 1, if anything. The repository's own tests start programs, so they can't be asked.
func opinionOnMapReduce(t *runner.Tally) (o grade.Opinion, ok bool) {
	switch ours := t.Happened[contract.OurVersion]; {
	case t.Job.Scenario.Suite != "mr" || !t.Job.Scenario.Course || t.Job.Binary.Code == "":
	case t.Counted() == 0 && ours > 0:
		return grade.Opinion{Kind: grade.Contradicted, Text: fmt.Sprintf("ours fails %s of %s, "+
			"but none with inputs and speeds like the course's", count(ours),
			plural(t.Done, "seed"))}, true
	case t.Counted() > 0 && t.Counted() < t.Done:
		return unconfirmed("only some seeds fail, so the course's own test may pass"), true
	}
	return o, false
}

// openMapReduce builds a repository's mr for the simulator in a folder of the scratch directory,
// and leaves the workspace as it is for other suites.
func (ws *workspace) openMapReduce(ctx context.Context, repo *course.Repo, folder string,
	opt gotool.BuildOptions) (*opened, error) {
	apart := *ws
	apart.scratch = filepath.Join(ws.scratch, folder)
	all, err := apart.openCourse(ctx, repo, []string{"mr"}, opt)
	if err != nil {
		return nil, err
	}
	all[0].Within = filepath.Join(apart.scratch, "code")
	return all[0], nil
}
