package workspace

import (
	"context"
	"fmt"
	"slices"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// Solutions builds our two solutions of a lab: the package small, whose test of that name runs the
// suite, and the reference. The workspace must have no other builds.
func (ws *Workspace) Solutions(ctx context.Context, lab, small, test string) ([]*Built, error) {
	full, _, err := ws.Catalog.Resolve(ctx, lab)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(ws.Catalog.Also,
		func(s suites.Suite) bool { return s.ImportPath == small })
	if i < 0 {
		return nil, fmt.Errorf("the library has no package %s", small)
	}
	both := []suites.Suite{ws.Catalog.Also[i], full}
	both[0].Tests = []string{test}
	all := make([]*Built, len(both))
	for i, s := range both {
		if all[i], err = ws.build(ctx, i, s, gotool.BuildOptions{}); err != nil {
			return nil, err
		}
	}
	return all, nil
}
