package seeded

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"regexp"
	"strings"
)

// VariablesFile is the name for the result of [Variables] in its package.
const VariablesFile = "lab_seeded_variables.go"

// oncePerProcess matches the imports of a package whose initialization may claim a port or a name
// of the process. The simulated processes of a MapReduce initialize their packages themselves.
var oncePerProcess = regexp.MustCompile(`^.(net|net/http.*|expvar|.*/mrtest/standin/.*).$`)

// Variables returns a source file that registers the package-level variables in a package's files,
// so that the kit can undo what a run does to them. It returns "" if there is no file or one can't
// be read, which the compiler will report.
func Variables(importPath string, paths []string) string {
	var name string
	repeatable := true
	var pointers strings.Builder
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return ""
		}
		file := parse(text)
		name = file.Name.Name
		for _, spec := range file.Imports {
			if oncePerProcess.MatchString(spec.Path.Value) {
				repeatable = false
			}
		}
		for _, decl := range file.Decls {
			d, ok := decl.(*ast.GenDecl)
			if !ok || d.Tok != token.VAR {
				continue
			}
			for _, spec := range d.Specs {
				for _, id := range spec.(*ast.ValueSpec).Names {
					if id.Name != "_" {
						pointers.WriteString(", &" + id.Name)
					}
				}
			}
		}
	}
	if name == "" {
		return ""
	}
	return fmt.Sprintf("package %s\n\nimport labruntime \"runtime\"\n\n"+
		"func init() { labruntime.LabRegister(%q%s); labruntime.LabRepeatable(%q, %t) }\n",
		name, importPath, &pointers, importPath, repeatable)
}
