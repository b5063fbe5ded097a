package gotool

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"6.824/main/internal/killed"
)

// A dependency is a package that a test is built from.
type dependency struct {
	source
	SysoFiles, SwigFiles, SwigCXXFiles []string

	DefaultGODEBUG string // of the test's main package
	DepOnly        bool   // it is not the package of the test
	Error          *PackageError
}

// lister returns a function that lists all packages of a test when it is first called.
func (t Tool) lister(ctx context.Context, pkg string,
	opt BuildOptions) func() ([]dependency, error) {
	return sync.OnceValues(func() ([]dependency, error) {
		return t.dependencies(ctx, append(opt.flags(), "-test", pkg))
	})
}

// dependencies lists the packages that the arguments of go list name, and all that they import.
func (t Tool) dependencies(ctx context.Context, args []string) ([]dependency, error) {
	const fields = "ImportPath,Dir,GoFiles,CgoFiles,SFiles,HFiles,CFiles,EmbedFiles,SysoFiles," +
		"SwigFiles,SwigCXXFiles,Module,Standard,DefaultGODEBUG,DepOnly,Error"
	out, errOut, err := t.run(ctx, nil,
		slices.Concat([]string{"list", "-e", "-deps", "-json=" + fields}, args)...)
	if killed.GoCommand(err, string(errOut)) {
		return nil, fmt.Errorf("go list: %w", killed.Err)
	}
	if err != nil {
		return nil, fmt.Errorf("go list: %s", complaint(errOut, err))
	}
	return decodeAll[dependency](out)
}

// editables lists the packages of a test that an overlay may change.
func (opt BuildOptions) editables() (packages []dependency, err error) {
	all, err := opt.packages()
	for _, p := range all {
		if p.editable() {
			p.ImportPath, _, _ = strings.Cut(p.ImportPath, " ") // a variant for a test names that
			packages = append(packages, p)
		}
	}
	return packages, err
}

// editable reports whether a package is neither downloaded, standard nor generated.
func (p source) editable() bool {
	m := p.Module
	return m != nil && !strings.HasSuffix(p.ImportPath, ".test") &&
		(m.Version == "" || (m.Replace != nil && m.Replace.Version == ""))
}
