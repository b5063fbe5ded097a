package suites

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// OfUser returns the packages of a user's module that arg means, and the scenario in arg. The
// name of a lab means those that run its suite, and there may be none. Anything else is taken as
// a scenario of the packages in and below cwd, or of the whole module if there are none.
func (c *Catalog) OfUser(ctx context.Context, root, cwd, arg string) (all []Suite,
	scenario string, err error) {
	if err := c.LoadNewer(ctx); err != nil {
		return nil, "", err
	}
	labs := c.Labs
	wanted := []string{kit}
	lab, scenario, named := c.lab(strings.Replace(arg, "raft1", "raft", 1))
	if l, rest, ok := c.lab(arg); ok {
		lab = l
		scenario = rest
		named = true
	}
	if named {
		labs = []Suite{lab}
		wanted = nil
	} else {
		scenario = strings.TrimPrefix(arg, "*/")
	}
	for _, l := range labs {
		wanted = append(wanted, path.Join(l.ImportPath, filepath.Base(l.Conformance)))
	}
	packages, err := c.tool.In(root).List(ctx, "./...")
	if err != nil {
		return nil, "", err
	}
	// The go command can't look into the module, as below a go.work that does not list it.
	if len(packages) == 1 && packages[0].Dir == "" && packages[0].Error != nil {
		return nil, "", fmt.Errorf("go list in %s: %s", root, packages[0].Error.Err)
	}
	var near []Suite
	for _, p := range packages {
		if !slices.ContainsFunc(slices.Concat(p.TestImports, p.XTestImports),
			func(imported string) bool { return slices.Contains(wanted, imported) }) {
			continue
		}
		rel, err := filepath.Rel(cwd, p.Dir)
		if err != nil {
			return nil, "", err
		}
		name := filepath.ToSlash(rel)
		if !isDir(name) {
			name = "./" + name
		}
		all = append(all, c.suiteIn(name, p))
		if filepath.IsLocal(rel) {
			near = append(near, all[len(all)-1])
		}
	}
	if len(near) > 0 {
		all = near
	}
	return all, scenario, nil
}

// RunsProcesses reports whether the suite's tests only run a MapReduce as real processes.
func (s Suite) RunsProcesses() bool {
	var tests strings.Builder
	files, _ := fs.Glob(os.DirFS(s.Dir), "*_test.go")
	for _, name := range files {
		text, _ := os.ReadFile(filepath.Join(s.Dir, name)) // the build reports the error
		tests.Write(text)
	}
	calls := func(name string) bool { return strings.Contains(tests.String(), "mrtest."+name+"(") }
	return s.Conformance == "" && calls("RunCourse") && !calls("Run") && !calls("Suite")
}

// IsPackage reports whether arg names a directory, not a lab.
func IsPackage(arg string) bool { return isDir(arg) }
