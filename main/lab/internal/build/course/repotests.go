package course

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"6.824/main/lab/internal/build/edit"
)

// Own lists the repository's packages that have tests, as paths below [Repo.String]. It leaves out
// labrpc, labgob and the tester, since ours replace them.
func (r *Repo) Own() (packages []string) {
	_ = filepath.WalkDir(r.dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return nil
		}
		rel, _ := filepath.Rel(r.dir, name)
		rel = filepath.ToSlash(rel)
		switch {
		case rel == "labrpc" || rel == "labgob" || rel == tester || rel == "main" ||
			(rel != "." && strings.HasPrefix(path.Base(rel), ".")):
			return filepath.SkipDir
		case len(tests(name)) > 0:
			packages = append(packages, rel)
		}
		return nil
	})
	return packages
}

// OwnTests returns the names of the tests of a package that [Repo.Own] lists.
func (r *Repo) OwnTests(name string) (names []string) {
	for _, test := range tests(filepath.Join(r.dir, filepath.FromSlash(name))) {
		names = append(names, test.Name)
	}
	return names
}

// A testFunc is one of the repository's tests.
type testFunc struct {
	Name string
	Doc  string
	Skip string // why it can't run in a simulation, "" if it can
}

// tests lists the test functions in the [testFiles] of a package.
func tests(dir string) (found []testFunc) {
	for _, name := range testFiles(dir) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil,
			parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			continue // the compiler will report it
		}
		for f := range funcDecls(file) {
			if f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") &&
				f.Name.Name != "TestMain" && len(f.Type.Params.List) == 1 {
				test := testFunc{Name: f.Name.Name}
				test.Doc, _, _ = strings.Cut(strings.TrimSpace(f.Doc.Text()), "\n")
				if f.Body != nil && mentions(f.Body, "ReadMemStats") {
					test.Skip = "it measures memory, and the simulation needs some of its own; " +
						"go test runs it"
				}
				found = append(found, test)
			}
		}
	}
	return found
}

// setsUp reports whether a package has a TestMain that calls Run itself. One that leaves that to a
// library, such as goleak, would blame the tests for the goroutines of the simulation.
func setsUp(dir string) bool {
	for f := range funcDecls(parse(testFiles(dir))...) {
		if qualifiedName(f) == "TestMain" && f.Body != nil {
			return mentions(f.Type, "M") && mentions(f.Body, "Run")
		}
	}
	return false
}

// testFiles lists the test files of a package, without those of its external _test package.
func testFiles(dir string) []string {
	return slices.DeleteFunc(goFiles(dir, true), func(name string) bool {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly)
		return err == nil && strings.HasSuffix(file.Name.Name, "_test")
	})
}

// WriteOwn writes the tests of a package that [Repo.Own] lists, like [Repo.Write].
func (r *Repo) WriteOwn(dir string, kit Kit, name string) (*Written, error) {
	w := &writer{repo: r, dir: dir, kit: kit, done: map[string]*source{}, own: true,
		daemons: map[string]bool{}, rewritten: map[string]*rewritten{},
		test: filepath.Join(r.dir, filepath.FromSlash(name))}
	// An earlier attempt may have left the files of another tester.
	if err := os.RemoveAll(filepath.Join(dir, theirs)); err != nil {
		return nil, err
	}
	w.planVariables(w.test)
	if _, err := w.copy(w.test); err != nil {
		return nil, err
	}
	programs, err := w.programs()
	if err != nil {
		return nil, err
	}
	ready := &Written{ImportPath: path.Join(module, "own", name), Test: "TestCourse", Dir: w.test,
		Sharing: w.sharing}
	if kit.Tester == TheirTypes {
		if ready.Overlay, err = w.theirTypes(); err != nil {
			return nil, err
		}
	}
	if err := w.module(); err != nil {
		return nil, err
	}
	to := filepath.Join(w.dir, "own", filepath.FromSlash(name))
	if err := os.MkdirAll(to, 0o755); err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = ownFile.Execute(&b, map[string]any{"Kit": kit.Path, "Suite": name,
		"Package": path.Join(theirs, filepath.ToSlash(w.rel(w.test))), "Tests": tests(w.test),
		"Tester":   path.Join(theirs, filepath.ToSlash(w.rel(filepath.Join(r.dir, tester)))),
		"Programs": programs, "SetsUp": setsUp(w.test)})
	if err != nil {
		return nil, err
	}
	return ready, os.WriteFile(filepath.Join(to, "lab_test.go"), b.Bytes(), 0o644)
}

var ownFile = template.Must(template.New("").Parse(`//go:debug randseednop=0
package lab

import (
	"testing"

	"{{.Kit}}/labrpc/labtest/standin/own"
	their "{{.Package}}"
{{if .Programs}}	tester "{{.Tester}}"
{{end}}{{range .Programs}}	{{.Name}} "{{.Package}}"
{{end}})

func init() {
{{range .Programs}}	tester.Program({{printf "%q, %s.%s" .Name .Name .Func}})
{{end}}}
{{if .SetsUp}}
func TestMain(m *testing.M) { their.TestMain(m) }
{{end}}
func TestCourse(t *testing.T) {
	own.Run(t, {{printf "%q" .Suite}}, []own.Test{
{{range .Tests}}		{ {{printf "%q, %q, %q, their.%s" .Name .Doc .Skip .Name}} },
{{end}}	})
}
`))

// ours returns the new path of an import in the repository's own tests if one of our packages
// replaces it, and otherwise "".
func (w *writer) ours(by, name string) (renamed, dir string) {
	switch name {
	case "testing", "github.com/anishathalye/porcupine", w.repo.module + "/labrpc",
		today + "/labrpc":
		return w.kit.Path + "/labrpc/labtest/standin/own/" + path.Base(name), ""
	}
	if !strings.HasPrefix(by, w.kit.today()) {
		return "", ""
	}
	// Our tester imports packages of the module 6.5840. Use the repository's package of that name,
	// or ours if it has none.
	rest, inside := strings.CutPrefix(name, today+"/")
	if !inside {
		return name, ""
	}
	dir = filepath.Join(w.repo.dir, rest)
	if len(sources(dir)) == 0 {
		dir = filepath.Join(w.kit.today(), rest)
	}
	return path.Join(theirs, filepath.ToSlash(w.rel(dir))), dir
}

// sources lists the files of a package that are copied.
func (w *writer) sources(dir string) []string {
	if w.own && w.ourTester(dir) {
		return sources(filepath.Join(w.kit.today(), tester))
	}
	if dir == w.test {
		return append(sources(dir), testFiles(dir)...)
	}
	return sources(dir)
}

// copied returns the file name of a copy. Test files become ordinary files, so that another
// package can call the tests.
func copied(name string) string {
	return strings.Replace(filepath.Base(name), "_test.go", "_test_.go", 1)
}

// exits returns the edits that make log.Fatal and os.Exit end only the run. The course's tests
// call them when a server applies a wrong command. The edits also disable rand.Seed and
// runtime.GOMAXPROCS, since the simulation controls both.
func (w *writer) exits(file *ast.File) (edits []edit.Edit) {
	const own = "labown."
	used := map[string]bool{}
	replace := func(call *ast.SelectorExpr, pkg, text string) {
		used[pkg+"."+call.Sel.Name] = true
		edits = append(edits, edit.Replace(call.Pos(), int(call.End()-call.Pos()), text))
	}
	ast.Inspect(file, func(n ast.Node) bool {
		call, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		pkg, _ := call.X.(*ast.Ident)
		if pkg == nil || !imports(file, pkg.Name) {
			return true
		}
		switch name := pkg.Name + "." + call.Sel.Name; name {
		case "log.Fatal", "log.Fatalf", "log.Fatalln", "os.Exit":
			replace(call, pkg.Name, own+call.Sel.Name)
		case "rand.Seed":
			replace(call, pkg.Name, "func(int64) {}")
		case "runtime.GOMAXPROCS":
			replace(call, pkg.Name, "func(int) {}")
		}
		return true
	})
	if len(edits) == 0 {
		return nil
	}
	edits = append(edits, edit.Insert(file.Name.End(),
		fmt.Sprintf("; import labown %q", w.kit.Path+"/labrpc/labtest/standin/own")))
	rest := "\nvar _ = labown.Exit\n"
	for name := range used { // the import may have no other use
		rest += "var _ = " + name + "\n"
	}
	return append(edits, edit.Insert(file.FileEnd, rest))
}

// imports reports whether a file imports a package of the standard library by its own name.
func imports(file *ast.File, name string) bool {
	return slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool {
		imported, _ := strconv.Unquote(spec.Path.Value)
		return spec.Name == nil && path.Base(imported) == name
	})
}
