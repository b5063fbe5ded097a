package seeded

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// VariablesFile is the file name under which the result of [GenerateVariablesFile] is added to a
// package.
const VariablesFile = "lab_seeded_variables.go"

// variablesFormat is the source of [VariablesFile]. Its arguments are the package name, the import
// path, the variables in the form ", &a, &b", and whether the package can be initialized again.
const variablesFormat = `package %[1]s

import labruntime "runtime"

func init() { labruntime.LabRegister(%[2]q%[3]s); labruntime.LabRepeatable(%[2]q, %[4]t) }
`

// initOnceImport matches the imports that prevent a package from being initialized again. With
// net, net/http or expvar, the initialization may claim a port or register a global name. A
// package that imports mrtest/standin is initialized by the simulated MapReduce processes instead.
var initOnceImport = regexp.MustCompile(`^(net|net/http.*|expvar|.*/mrtest/standin/.*)$`)

// GenerateVariablesFile generates a Go file that registers a package's package-level variables
// with the patched runtime, so that the test framework can reset them between runs. paths lists
// the package's source files.
//
// It returns "" if there are no files, or if a file is unreadable, which the compiler will report.
func GenerateVariablesFile(importPath string, paths []string) string {
	var pkgName string
	var pointers strings.Builder
	canReinitialize := true
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return ""
		}
		file := parseLeniently(text)
		pkgName = file.Name.Name

		if slices.ContainsFunc(file.Imports, preventsReinitialization) {
			canReinitialize = false
		}
		for _, name := range variableNames(file) {
			pointers.WriteString(", &" + name)
		}
	}
	if pkgName == "" {
		return ""
	}
	return fmt.Sprintf(variablesFormat, pkgName, importPath, pointers.String(), canReinitialize)
}

func preventsReinitialization(spec *ast.ImportSpec) bool {
	path, err := strconv.Unquote(spec.Path.Value)
	return err == nil && initOnceImport.MatchString(path)
}

// variableNames returns the names of the package-level variables that file declares.
func variableNames(file *ast.File) []string {
	var names []string
	for _, decl := range file.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != token.VAR {
			continue
		}
		for _, spec := range group.Specs {
			for _, ident := range spec.(*ast.ValueSpec).Names {
				if ident.Name != "_" {
					names = append(names, ident.Name)
				}
			}
		}
	}
	return names
}
