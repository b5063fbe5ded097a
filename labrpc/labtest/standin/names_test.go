package standin

import (
	"go/ast"
	"go/build"
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// exported returns a package's names, with the methods of those that are types. An alias has nil.
func exported(t *testing.T, dir string) map[string][]string {
	found, err := build.ImportDir(dir, 0)
	require.NoError(t, err)
	fset := token.NewFileSet()
	var files []*ast.File
	for _, name := range found.GoFiles {
		file, err := parser.ParseFile(fset, filepath.Join(dir, name), nil, 0)
		require.NoError(t, err)
		files = append(files, file)
	}
	p, err := doc.NewFromFiles(fset, files, "p", doc.AllMethods)
	require.NoError(t, err)
	names := map[string][]string{}
	values, funcs := slices.Concat(p.Consts, p.Vars), p.Funcs
	for _, typ := range p.Types {
		values, funcs = slices.Concat(values, typ.Consts, typ.Vars), append(funcs, typ.Funcs...)
		if names[typ.Name] = nil; !typ.Decl.Specs[0].(*ast.TypeSpec).Assign.IsValid() {
			names[typ.Name] = []string{}
		}
		for _, m := range typ.Methods {
			names[typ.Name] = append(names[typ.Name], m.Name)
		}
	}
	for _, f := range funcs {
		names[f.Name] = nil
	}
	for _, v := range values {
		for _, name := range v.Names {
			names[name] = nil
		}
	}
	return names
}

func TestStandInsHaveEveryNameOfTheInstalledGo(t *testing.T) {
	for real, dir := range map[string]string{"crypto/rand": "rand", "math/rand/v2": "rand2",
		"sync": "sync", "testing": "own/testing"} {
		ours := exported(t, dir)
		theirs := exported(t, filepath.Join(build.Default.GOROOT, "src", real))
		require.NotEmpty(t, theirs)
		for name, methods := range theirs {
			has, ok := ours[name]
			if assert.True(t, ok, "no %s.%s", real, name); has != nil {
				assert.Subset(t, has, methods, "%s.%s", real, name)
			}
		}
	}
}
