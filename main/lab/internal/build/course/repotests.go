package course

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
)

// This file finds the tests that come with a student's repository, as opposed to the library's
// suites, and generates a module that runs them in the simulator.

// repoTestsPackage runs such tests. The path is relative to the library's module path.
const repoTestsPackage = "/labrpc/labtest/standin/own"

// untestedDirs are the directories whose tests are ignored. The library replaces the first three,
// and main contains only programs.
var untestedDirs = []string{"labrpc", "labgob", testerPackage, "main"}

// PackagesWithTests returns the repository's packages that have tests, as slash-separated relative
// paths such as "kvraft1/rsm".
func (r *Repo) PackagesWithTests() []string {
	var packages []string
	_ = filepath.WalkDir(r.dir, func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil // skip files and unreadable directories
		}
		pkg := r.packagePath(dir)
		isHiddenSubdir := pkg != "." && isHidden(entry)
		if isHiddenSubdir || slices.Contains(untestedDirs, pkg) {
			return fs.SkipDir
		}
		if len(findTests(dir)) > 0 {
			packages = append(packages, pkg)
		}
		return nil
	})
	return packages
}

// TestNames returns the names of the test functions in pkg, which is one of the paths returned by
// [Repo.PackagesWithTests].
func (r *Repo) TestNames(pkg string) []string {
	var names []string
	for _, test := range findTests(filepath.Join(r.dir, pkg)) {
		names = append(names, test.Name)
	}
	return names
}

// A repoTest is a test function in the repository.
type repoTest struct {
	Name       string
	Doc        string // the first line of the doc comment
	SkipReason string // why the test can't run in the simulator, or "" if it can
}

// findTests returns the test functions in the [internalTestFiles] of dir.
func findTests(dir string) []repoTest {
	var tests []repoTest
	for _, name := range internalTestFiles(dir) {
		const mode = parser.ParseComments | parser.SkipObjectResolution
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, mode)
		if err != nil {
			continue // the compiler will report the error
		}
		for fn := range funcDecls(file) {
			if isTestFunc(fn) {
				tests = append(tests, newRepoTest(fn))
			}
		}
	}
	return tests
}

func isTestFunc(fn *ast.FuncDecl) bool {
	hasTestName := strings.HasPrefix(fn.Name.Name, "Test") && fn.Name.Name != "TestMain"
	return hasTestName && fn.Recv == nil && len(fn.Type.Params.List) == 1
}

func newRepoTest(fn *ast.FuncDecl) repoTest {
	firstLine, _, _ := strings.Cut(strings.TrimSpace(fn.Doc.Text()), "\n")
	test := repoTest{Name: fn.Name.Name, Doc: firstLine}
	if fn.Body != nil && hasIdent(fn.Body, "ReadMemStats") {
		test.SkipReason = "it measures memory, and the simulation needs some of its own; " +
			"go test runs it"
	}
	return test
}

// hasUsableTestMain reports whether the package in dir has a TestMain that calls m.Run itself. A
// TestMain that delegates to a library is not used, because a library such as goleak would report
// the simulator's goroutines as leaks.
func hasUsableTestMain(dir string) bool {
	for fn := range funcDecls(parseFiles(internalTestFiles(dir))...) {
		if qualifiedName(fn) == "TestMain" && fn.Body != nil {
			return hasIdent(fn.Type, "M") && hasIdent(fn.Body, "Run")
		}
	}
	return false
}

// internalTestFiles returns the test files in dir, except those of an external _test package.
func internalTestFiles(dir string) []string {
	return slices.DeleteFunc(testFiles(dir), func(name string) bool {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly)
		return err == nil && strings.HasSuffix(file.Name.Name, "_test")
	})
}

// WriteRepoTests generates a module in outDir that runs the tests of pkg in the simulator. pkg is
// one of the paths returned by [Repo.PackagesWithTests].
func (r *Repo) WriteRepoTests(outDir string, kit Kit, pkg string) (*GeneratedTest, error) {
	// An earlier call may have left the files of a different version of the tester, the course's
	// test harness.
	if err := os.RemoveAll(filepath.Join(outDir, copyModule)); err != nil {
		return nil, err
	}

	pkgDir := filepath.Join(r.dir, pkg)
	writer := newModuleWriter(r, kit, outDir)
	writer.repoTestsDir = pkgDir
	sharingWarning := writer.planServerIsolation([]string{pkgDir})
	if _, err := writer.copyPackage(pkgDir); err != nil {
		return nil, err
	}
	daemons, err := writer.copyDaemons()
	if err != nil {
		return nil, err
	}
	overlayFile, err := writer.finishModule()
	if err != nil {
		return nil, err
	}

	testPackage := path.Join("own", pkg)
	testFile := filepath.Join(outDir, testPackage, generatedTestFile)
	err = writeTemplate(testFile, repoTestsTemplate, repoTestsData{
		SuiteName:     pkg,
		RunnerImport:  kit.ModulePath + repoTestsPackage,
		PackageImport: writer.importPathOfCopy(pkgDir),
		TesterImport:  writer.importPathOfCopy(r.testerDir()),
		Daemons:       daemons,
		HasTestMain:   hasUsableTestMain(pkgDir),
		Tests:         findTests(pkgDir),
	})
	if err != nil {
		return nil, err
	}
	return &GeneratedTest{
		ImportPath:             path.Join(generatedModule, testPackage),
		Test:                   generatedTestFunc,
		Dir:                    pkgDir,
		Overlay:                overlayFile,
		SharedVariablesWarning: sharingWarning,
	}, nil
}

// repoTestsData is the input of [repoTestsTemplate].
type repoTestsData struct {
	SuiteName     string
	RunnerImport  string   // the import path of repoTestsPackage
	PackageImport string   // the import path of the copied package with the tests
	TesterImport  string   // the import path of the copied tester
	Daemons       []daemon // the server programs that the tests start
	HasTestMain   bool
	Tests         []repoTest
}

// repoTestsTemplate generates the test that runs the repository's tests.
var repoTestsTemplate = template.Must(template.New("").Parse(`//go:debug randseednop=0
package lab

import (
	"testing"

	"{{.RunnerImport}}"
	their "{{.PackageImport}}"
{{- if .Daemons}}
	tester "{{.TesterImport}}"
{{- end}}
{{- range .Daemons}}
	{{.Name}} "{{.ImportPath}}"
{{- end}}
)

func init() {
{{- range .Daemons}}
	tester.Program({{printf "%q" .Name}}, {{.Name}}.{{.Constructor}})
{{- end}}
}
{{if .HasTestMain}}
func TestMain(m *testing.M) { their.TestMain(m) }
{{end}}
func TestCourse(t *testing.T) {
	own.Run(t, {{printf "%q" .SuiteName}}, []own.Test{
{{- range .Tests}}
		{ {{printf "%q, %q, %q" .Name .Doc .SkipReason}}, their.{{.Name}} },
{{- end}}
	})
}
`))
