package course

import (
	"cmp"
	"go/ast"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"text/template"

	"6.824/labrpc/labtest/syllabus"
)

// This file generates the test that passes a student's constructors to one of the library's
// suites, as in rafttest.RunCourse(t, raft.Make, options...).

// suiteTestData is the input of [suiteTestTemplate].
type suiteTestData struct {
	LibraryModule string
	SuiteImport   string            // the import path of the suite
	LabImports    map[string]string // the import paths of the lab's packages, keyed by local name
	ImportsTester bool
	ImportsOS     bool

	RunFunc      string            // the function of the suite to call
	Constructors string            // Go source for the constructors that are passed to RunFunc
	WrapperDecls string            // Go source for the helper functions that Constructors uses
	Controller   *legacyController // not nil if the shard controller needs an adapter

	IsSimulated bool                // whether the suite is simulated, and so takes options
	Year        int                 // the year whose tests apply
	Behaviors   []syllabus.Behavior // the behaviors of that year's harness to imitate
	ExtraOption string              // Go source for one more option, or ""

	RegistersOp  bool // whether the test registers the type rsm.Op with labgob
	IsPlayground bool // whether to run the interactive browser demo instead of the suite
}

var suiteTestTemplate = template.Must(template.New("").Parse(`//go:debug randseednop=0
package lab

import (
	"testing"
{{if .RegistersOp}}
	"{{.LibraryModule}}/labgob"
{{- end}}
	"{{.LibraryModule}}/labrpc/labtest"
{{- if .Behaviors}}
	"{{.LibraryModule}}/raft/rafttest/adapt"
{{- end}}
	suite "{{.SuiteImport}}"
{{- if .ImportsOS}}
	"os"
{{- end}}
{{- if .ImportsTester}}
	tester "6.5840/tester1"
{{- end}}
{{- if .Controller}}
	"6.5840/shardkv1/shardcfg"
	kvtest "6.5840/kvtest1"
{{- end}}
{{- range $name, $path := .LabImports}}
	{{$name}} "{{$path}}"
{{- end}}
)

var options = []labtest.Option{labtest.Year({{.Year}}),
	{{range .Behaviors}}labtest.Can(adapt.{{.}}), {{end}}{{.ExtraOption}} }
{{if .RegistersOp}}
func init() {
	defer func() { recover() }() // the code may have registered it under another name
	labgob.Register(rsm.Op{})
}
{{end}}
func TestCourse(t *testing.T) {
{{- if .IsPlayground}}
	suite.Roles = raft.LabRoles
{{- end}}
	suite.{{.RunFunc}}(t, {{.Constructors}}{{if .IsSimulated}}, options...{{end}})
}
{{with .Controller}}{{template "controllerAdapter" .}}{{end}}
{{- .WrapperDecls}}` + controllerAdapterTemplate))

// writeSuiteTest writes the test for the lab whose package is labPkg. stubs contains the lab's
// unimplemented methods. predatesSnapshots is true for a Raft from a year without snapshots.
func (w *moduleWriter) writeSuiteTest(labPkg *parsedPackage, stubs stubSet,
	predatesSnapshots bool) error {
	data := &suiteTestData{
		LibraryModule: w.kit.ModulePath,
		SuiteImport:   w.suiteImportPath(),
		RunFunc:       cmp.Or(w.lab.Code.Run, "RunCourse"),
		Constructors:  w.lab.Code.Constructors,
		Controller:    w.detectLegacyController(stubs),
		IsSimulated:   !w.runsInRealTime(),
		Year:          w.repo.Year(),
		Behaviors:     w.repo.harnessBehaviors(w.lab.Name),
		ExtraOption:   w.extraSuiteOption(predatesSnapshots),
		IsPlayground:  w.kit.ForPlayground,
	}

	if w.isMapReduce() {
		w.configureMapReduce(data, labPkg)
	} else if w.lab.Code.Constructors2026 != "" && w.repo.UsesDaemons() {
		data.Constructors = w.lab.Code.Constructors2026
		data.ImportsTester = true
	}
	if w.lab.Code.RegistersOp {
		// Students may rely on the course's tests to register Op.
		data.RegistersOp = declaredNames(labPkg.files)["Op"] && !hasCustomOpName(labPkg.files)
	}
	if data.Controller != nil {
		data.Constructors = useControllerAdapter(data.Constructors)
		data.ImportsTester = true
	}
	w.addLabImports(data)

	if w.kit.ForPlayground {
		if err := w.writeRoleTable(w.repo.Dir(w.lab.Name), labPkg); err != nil {
			return err
		}
	}
	testFile := filepath.Join(w.outDir, w.lab.Name, generatedTestFile)
	return writeTemplate(testFile, suiteTestTemplate, data)
}

// suiteImportPath returns the import path of the package that runs the student's code.
func (w *moduleWriter) suiteImportPath() string {
	switch {
	case w.kit.ForPlayground:
		return w.kit.ModulePath + playgroundPackage
	case w.simulatesMapReduce():
		return w.lab.Suite + "/lab1"
	default:
		return w.lab.Suite
	}
}

// extraSuiteOption returns Go source for an option that adjusts what the suite requires of the
// code, or "". Standalone modules created by "lab new" must meet stricter requirements than the
// course's labs. labtest.Can enables a requirement, and labtest.Cannot disables one.
func (w *moduleWriter) extraSuiteOption(predatesSnapshots bool) string {
	repo := w.repo
	switch {
	case w.lab.MayLack(repo.Year(), "stops"), repo.UsesDaemons() && w.lab.Optional["stops"] != "":
		return "labtest.Cannot(suite.Stops)"
	case repo.standaloneLab == w.lab.Name && w.lab.Code.Stricter != "":
		return "labtest.Can(suite." + w.lab.Code.Stricter + ")"
	case predatesSnapshots:
		return "labtest.Cannot(suite.Snapshots)"
	case w.simulatesMapReduce():
		if repo.standaloneLab != "" || isMapReduceWithLibraryTests(repo.dir) {
			return `labtest.Can("assignment")`
		}
	}
	return ""
}

// configureMapReduce adapts data to the API of the MapReduce in pkg. It examines only that
// package, because a MapReduce is often submitted without the rest of the repository.
func (w *moduleWriter) configureMapReduce(data *suiteTestData, pkg *parsedPackage) {
	data.Year = w.repo.mapReduceYear(pkg.files)

	if coordinatorTakesSocket(pkg.files) {
		data.Constructors = w.lab.Code.Constructors2026
		if w.simulatesMapReduce() {
			data.Constructors = strings.ReplaceAll(data.Constructors,
				`os.Getenv("MR_SOCKET")`, "suite.Socket")
		} else {
			data.ImportsOS = true
		}
	}
	if declaresFunc(pkg.files, "MakeMaster") { // the constructor's name in 2020
		data.Constructors = strings.Replace(data.Constructors, "MakeCoordinator", "MakeMaster", 1)
	}
}

// addLabImports adds the imports of the lab's packages to data, and wraps any constructors that
// the student has made variadic.
func (w *moduleWriter) addLabImports(data *suiteTestData) {
	data.LabImports = map[string]string{}
	for _, name := range w.labPackages() {
		dir := w.repo.Dir(name)
		importPath := w.importPathOfCopy(dir)
		pkg := w.copiedPackages[dir]
		if w.usesLibraryImplementation(name) {
			importPath = w.kit.ModulePath + "/" + name
			pkg = parsePackage(filepath.Join(w.kit.Dir, name))
		}
		localName := strings.TrimSuffix(path.Base(name), "1") // kvraft1 is imported as kvraft
		data.LabImports[localName] = importPath

		constructors, wrapperDecls := wrapVariadicConstructors(data.Constructors, localName, pkg)
		data.Constructors = constructors
		data.WrapperDecls += wrapperDecls
	}
}

// opPointer is a regular expression for the start of an expression of type *Op.
const opPointer = `(&Op\b|new\(Op\)|\(\*Op\))`

// customOpRegistration matches the calls that register Op under a non-default name, such as
// labgob.Register(&Op{}) and labgob.RegisterName("op", Op{}).
var customOpRegistration = regexp.MustCompile(
	`\.Register\(` + opPointer + `|\.RegisterName\(.*, (Op\b|` + opPointer + `)`)

// hasCustomOpName reports whether files register the type Op with gob under a name other than the
// default. The test must not register Op then, because gob allows only one name per type.
func hasCustomOpName(files []*ast.File) bool {
	return anyFileHasNode(files, func(node ast.Node) bool {
		call, ok := node.(*ast.CallExpr)
		return ok && customOpRegistration.MatchString(types.ExprString(call))
	})
}
