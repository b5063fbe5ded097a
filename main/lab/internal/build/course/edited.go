package course

import (
	_ "embed"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"hash/crc32"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// handouts has the [fingerprints] of labrpc and labgob as the course handed them out.
//
//go:embed handouts.txt
var handouts string

// Edited returns a warning if the repository's labrpc or labgob differs from the course's, and
// otherwise "". Our packages replace both, so code that depends on the difference fails.
func (r *Repo) Edited() string {
	var changed []string
	how := "is edited"
	if r.foreign() { // another university may have handed out this version
		how = "is no version that lab knows"
	}
	for _, pkg := range []string{"labrpc", "labgob"} {
		all := fingerprints(filepath.Join(r.dir, pkg))
		maps.DeleteFunc(all, func(_, sum string) bool { return strings.Contains(handouts, sum) })
		names := slices.Sorted(maps.Keys(all))
		if len(names) > 4 {
			names = append(names[:3], fmt.Sprintf("%d more", len(names)-3))
		}
		if len(names) > 0 {
			changed = append(changed,
				fmt.Sprintf("%s %s (%s)", pkg, how, strings.Join(names, ", ")))
		}
	}
	if len(changed) == 0 {
		return ""
	}
	return "this repository's " + strings.Join(changed, " and ") + ". lab uses its own, which " +
		"behaves as the course's does: code that depends on the change fails here."
}

// fingerprints returns a checksum for each function and constant of a package, by name. A checksum
// covers only the selected fields and methods, the numbers, and the comparisons with numbers, in
// order. So comments, added logging and reformatting do not change it.
func fingerprints(dir string) map[string]string {
	all := map[string]string{}
	add := func(name string, n ast.Node) {
		all[name] = fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(name+" "+outline(n))))
	}
	for _, file := range parse(sources(dir)) {
		for _, decl := range file.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				add(qualifiedName(d), d)
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if v, ok := spec.(*ast.ValueSpec); ok && d.Tok == token.CONST {
						add(v.Names[0].Name, v)
					}
				}
			}
		}
	}
	return all
}

func outline(n ast.Node) string {
	var words []string
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			return !strings.Contains(types.ExprString(n.Fun), "Print")
		case *ast.SelectorExpr:
			words = append(words, strings.Replace(n.Sel.Name, "Pointer", "Ptr", 1))
		case *ast.BinaryExpr:
			if _, ok := n.Y.(*ast.BasicLit); ok {
				words = append(words, n.Op.String())
			}
		case *ast.BasicLit:
			if n.Kind != token.STRING {
				words = append(words, n.Value)
			}
		}
		return true
	})
	return strings.Join(words, " ")
}
