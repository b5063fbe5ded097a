package course

import (
	"path"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/syllabus"
)

// Names in the temporary module. The package comment shows its layout.
const (
	generatedModule   = "lab" // the module path of the temporary module
	generatedTestFile = "lab_test.go"
	generatedTestFunc = "TestCourse"

	// copyModule is both the module path and the directory of the copy of the repository.
	copyModule = "your.code"
)

// CopiesPattern is the pattern by which the go command finds all copied packages in the temporary
// module.
const CopiesPattern = copyModule + "/..."

// A moduleWriter generates one temporary module, which combines a rewritten copy of a student's
// code with this library.
type moduleWriter struct {
	repo   *Repo
	kit    Kit
	outDir string // the root of the temporary module

	// Exactly one of these three fields is set. It says what the module runs.
	lab          syllabus.Lab // the library's suite for this lab; see [Repo.Write]
	repoTestsDir string       // the repository's tests here; see [Repo.WriteRepoTests]
	isRealServer bool         // a real key/value server; see [Repo.WriteServer]

	// isolatesServers gives each simulated server its own package-level variables.
	isolatesServers bool

	// The packages that have been processed so far, keyed by their original directories.
	copiedPackages   map[string]*parsedPackage
	isolatedPackages map[string]*isolatedPackage

	// Facts that are collected while packages are copied.
	imports           importSummary
	daemonNames       map[string]bool // the server programs that the copied tests start
	writtenForModules bool            // whether the code was written for Go modules
}

func newModuleWriter(repo *Repo, kit Kit, outDir string) *moduleWriter {
	return &moduleWriter{
		repo:             repo,
		kit:              kit,
		outDir:           outDir,
		copiedPackages:   map[string]*parsedPackage{},
		isolatedPackages: map[string]*isolatedPackage{},
		imports:          importSummary{replacedPaths: map[string]string{}},
		daemonNames:      map[string]bool{},
	}
}

// usesRepoTests reports whether the module runs the repository's own tests.
func (w *moduleWriter) usesRepoTests() bool { return w.repoTestsDir != "" }

// isMapReduce reports whether the module runs the suite for a MapReduce.
func (w *moduleWriter) isMapReduce() bool { return w.lab.Kind == syllabus.MapReduce }

// labPackages returns the lab's own package, followed by its companions.
func (w *moduleWriter) labPackages() []string {
	return append([]string{w.lab.Name}, w.lab.Code.Companions...)
}

// runsInRealTime reports whether the code runs outside the simulator.
func (w *moduleWriter) runsInRealTime() bool {
	return w.isRealServer || (w.isMapReduce() && w.kit.UseRealProcesses)
}

// simulatesMapReduce reports whether the module runs a MapReduce in the simulator.
func (w *moduleWriter) simulatesMapReduce() bool {
	return w.isMapReduce() && !w.kit.UseRealProcesses
}

// sharesTypesWithSuite reports whether the copied code must use the library's versions of the
// [sharedTypePackages].
func (w *moduleWriter) sharesTypesWithSuite() bool {
	return !w.usesRepoTests() && w.kit.Tester != RepoTester
}

// persisterHookPackage returns the import path of the package to which the copied Persister
// reports its saves.
func (w *moduleWriter) persisterHookPackage() string {
	if w.isRealServer {
		return serverHookPackage
	}
	return w.kit.ModulePath + "/raft/rafttest/adapt"
}

// relativeDir returns the path of the package in dir relative to the repository's module. A
// package of the library's nested module gets the path that it would have in the repository.
func (w *moduleWriter) relativeDir(dir string) string {
	if rest, ok := strings.CutPrefix(dir, w.kit.nestedModuleDir()); ok {
		dir = w.repo.dir + rest
	}
	rel, err := filepath.Rel(w.repo.root, dir)
	if err != nil {
		return filepath.Base(dir)
	}
	return rel
}

// dirOfCopy returns the directory of the copy of the package in dir.
func (w *moduleWriter) dirOfCopy(dir string) string {
	return filepath.Join(w.outDir, copyModule, w.relativeDir(dir))
}

// importPathOfCopy returns the import path of the copy of the package in dir.
func (w *moduleWriter) importPathOfCopy(dir string) string {
	return path.Join(copyModule, filepath.ToSlash(w.relativeDir(dir)))
}

// finishModule writes the files that depend on which packages have been copied. It returns the
// file to pass to "go build -overlay", or "" if none is needed.
func (w *moduleWriter) finishModule() (overlayFile string, err error) {
	if w.kit.Tester == RepoTypes {
		overlayFile, err = w.writeTypesOverlay()
		if err != nil {
			return "", err
		}
	}
	return overlayFile, w.writeGoModFiles()
}
