package course

import (
	"go/ast"
	"regexp"
)

// A declIndex lists the declarations in a student's code by name. It has no type information, so
// its users must assume that a call may refer to any function or method of that name.
type declIndex struct {
	studentFiles    []*ast.File                // all files except the course's test harness
	funcs           map[string][]*ast.FuncDecl // functions and methods, keyed by unqualified name
	globals         map[string]bool            // names of the package-level variables
	persisterFields map[string]bool            // names of the fields of the type Persister
}

// newDeclIndex indexes files, which may belong to several packages. It omits the functions of the
// course's test harness, except for the methods of Persister, which the student's code calls.
func newDeclIndex(files []*ast.File) *declIndex {
	index := &declIndex{
		funcs:           map[string][]*ast.FuncDecl{},
		globals:         map[string]bool{},
		persisterFields: map[string]bool{},
	}
	for _, file := range files {
		isStudentFile := !isHarnessFile(file)
		if isStudentFile {
			index.studentFiles = append(index.studentFiles, file)
		}
		for fn := range funcDecls(file) {
			if isStudentFile || isPersisterMethod(fn) {
				index.funcs[fn.Name.Name] = append(index.funcs[fn.Name.Name], fn)
			}
		}
	}

	for _, name := range globalVariableNames(files) {
		index.globals[name] = true
	}
	for _, spec := range typeSpecs(files) {
		if typ, ok := spec.Type.(*ast.StructType); ok && spec.Name.Name == "Persister" {
			index.addPersisterFields(typ)
		}
	}
	return index
}

func (index *declIndex) addPersisterFields(persister *ast.StructType) {
	for _, field := range persister.Fields.List {
		for _, ident := range field.Names {
			index.persisterFields[ident.Name] = true
		}
	}
}

// methods returns the methods with the given name whose signatures satisfy match.
func (index *declIndex) methods(name string, match func(*ast.FuncType) bool) []*ast.FuncDecl {
	var methods []*ast.FuncDecl
	for _, fn := range index.funcs[name] {
		if fn.Recv != nil && match(fn.Type) {
			methods = append(methods, fn)
		}
	}
	return methods
}

// harnessTypeName matches the types, such as rfsrv and RsmProxy, through which the course's tests
// have controlled a server since 2025.
var harnessTypeName = regexp.MustCompile(`^(?i:(rf|rsm)(srv|proxy))$`)

// isHarnessFile reports whether file is part of the course's test harness. The course keeps much
// of its harness in files whose names don't end in _test.go.
func isHarnessFile(file *ast.File) bool {
	if file.Name.Name == "tester" || importsPackage(file, "testing") {
		return true
	}
	return hasNode(file, func(node ast.Node) bool {
		spec, ok := node.(*ast.TypeSpec)
		return ok && harnessTypeName.MatchString(spec.Name.Name)
	})
}

func isPersisterMethod(fn *ast.FuncDecl) bool { return receiverTypeName(fn) == "Persister" }
