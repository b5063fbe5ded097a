package gotool

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"6.824/main/internal/killed"
)

// A dependency is one of the packages that a binary is built from. The fields come from the output
// of "go list -json".
type dependency struct {
	ImportPath     string
	Dir            string
	Module         *moduleInfo // nil for the standard library
	Standard       bool        // whether the package is in the standard library
	DepOnly        bool        // false for the packages named on the command line
	DefaultGODEBUG string      // set only for main packages
	Error          *PackageError

	// File names, relative to Dir.
	GoFiles, CgoFiles, SFiles, HFiles, CFiles      []string
	EmbedFiles, SysoFiles, SwigFiles, SwigCXXFiles []string
}

// dependencyFields lists the fields of [dependency] for the -json flag of "go list".
const dependencyFields = "ImportPath,Dir,GoFiles,CgoFiles,SFiles,HFiles,CFiles,EmbedFiles," +
	"SysoFiles,SwigFiles,SwigCXXFiles,Module,Standard,DefaultGODEBUG,DepOnly,Error"

// A moduleInfo describes the module of a [dependency].
type moduleInfo struct {
	Path      string
	Version   string // "" for the main module
	GoVersion string
	Replace   *struct{ Path, Version string } // Version is "" if the replacement is a directory
}

// isLocal reports whether the module is in a local directory, as opposed to being downloaded.
func (m *moduleInfo) isLocal() bool {
	isReplacedByDir := m.Replace != nil && m.Replace.Version == ""
	return m.Version == "" || isReplacedByDir
}

// plainImportPath returns the import path without the suffix that "go list" adds to a package that
// is recompiled for a test, as in "a/b [a/b.test]".
func (d dependency) plainImportPath() string {
	path, _, _ := strings.Cut(d.ImportPath, " ")
	return path
}

// isTestMain reports whether the package is the main package that "go test" generates.
func (d dependency) isTestMain() bool { return strings.HasSuffix(d.ImportPath, ".test") }

// isLocal reports whether the package is in a local directory, as opposed to being standard,
// downloaded or generated.
func (d dependency) isLocal() bool {
	return d.Module != nil && !d.isTestMain() && d.Module.isLocal()
}

// sourceFiles returns the names of the package's Go, assembly, C and embedded files.
func (d dependency) sourceFiles() []string {
	return slices.Concat(d.GoFiles, d.CgoFiles, d.SFiles, d.HFiles, d.CFiles, d.EmbedFiles)
}

// withoutTestFiles returns the names that don't end in _test.go.
func withoutTestFiles(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names),
		func(name string) bool { return strings.HasSuffix(name, "_test.go") })
}

// listDependencies runs "go list -deps" with args, which are build flags and package patterns.
func (t Tool) listDependencies(ctx context.Context, args []string) ([]dependency, error) {
	args = append([]string{"list", "-e", "-deps", "-json=" + dependencyFields}, args...)
	stdout, stderr, err := t.run(ctx, nil, args...)
	if killed.GoCommand(err, string(stderr)) {
		return nil, fmt.Errorf("go list: %w", killed.Err)
	}
	if err != nil {
		return nil, fmt.Errorf("go list: %s", failureMessage(stderr, err))
	}
	return decodeList[dependency](stdout)
}

// listTestDependencies returns all packages in the test binary of pkg.
func (t Tool) listTestDependencies(ctx context.Context, pkg string, opt BuildOptions) (
	[]dependency, error) {
	return t.listDependencies(ctx, append(opt.sourceFlags(), "-test", pkg))
}

// newDependencyLister returns a function that runs [Tool.listTestDependencies] on its first call,
// and returns the same result on later calls.
func (t Tool) newDependencyLister(ctx context.Context, pkg string,
	opt BuildOptions) func() ([]dependency, error) {
	return sync.OnceValues(func() ([]dependency, error) {
		return t.listTestDependencies(ctx, pkg, opt)
	})
}

// localPackages returns the packages of the test binary that are in local directories, with plain
// import paths. These are the packages that a build may rewrite.
func (opt BuildOptions) localPackages() ([]dependency, error) {
	packages, err := opt.listDependencies()
	if err != nil {
		return nil, err
	}
	var local []dependency
	for _, pkg := range packages {
		if pkg.isLocal() {
			pkg.ImportPath = pkg.plainImportPath()
			local = append(local, pkg)
		}
	}
	return local, nil
}
