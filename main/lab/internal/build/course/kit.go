package course

import "path/filepath"

// module5840 is the module path that the course has used since 2023. The library has a nested
// module of the same name, which contains the suites for the labs since 2024 and replacements for
// some of the course's packages.
const module5840 = "6.5840"

// A Kit holds the location of this library, and the options for building a student's code against
// it.
type Kit struct {
	ModulePath string // the module path of the library, "6.824"
	Dir        string // the root of the library's source tree
	Tester     Tester // which implementation of the course's test harness to use

	// ForPlayground, if true, builds a Raft for the interactive playground in the browser, instead
	// of for its test suite.
	ForPlayground bool

	// UseRealProcesses, if true, builds a MapReduce to run as real processes, instead of in the
	// simulator.
	UseRealProcesses bool
}

// nestedModuleDir returns the directory of the library's module 6.5840.
func (k Kit) nestedModuleDir() string { return filepath.Join(k.Dir, "main", module5840) }

func (k Kit) goModFile() string { return filepath.Join(k.Dir, "go.mod") }

// modulePaths returns the paths of the library's two modules and of the modules that it requires.
func (k Kit) modulePaths() []string {
	paths := []string{k.ModulePath, module5840}
	for _, args := range readDirectives(k.goModFile(), "require") {
		paths = append(paths, args[0])
	}
	return paths
}
