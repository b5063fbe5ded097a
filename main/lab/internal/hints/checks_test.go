package hints

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// checksOf lists the names of the checks that the packages in and below a directory can report, as
// their source has them. The name of a check is what becomes the first argument of a method
// Violate: as a constant, through functions that pass it on, or as a result called check.
func checksOf(dir string) ([]string, error) {
	files, err := parse(dir)
	if err != nil {
		return nil, err
	}
	s := &search{consts: map[string]string{},
		takes: map[string]int{"Violate": 0, "Abort": 0, "Require": 1, "newViolation": 0,
			"violate": 0, "late": 0, "ViolateBeyond": 0, "Overdue": 0}}
	for _, file := range files {
		s.constants(file)
	}
	for before := map[string]int(nil); !maps.Equal(before, s.takes); { // until all is known
		before = maps.Clone(s.takes)
		s.found, s.err = map[string]bool{}, nil
		for _, file := range files {
			s.file(file)
		}
	}
	return slices.Sorted(maps.Keys(s.found)), s.err
}

// declaredIn lists the checks that the values of sim.Kinds in and below a directory name.
func declaredIn(dir string) (checks []string, err error) {
	files, err := parse(dir)
	for _, file := range files {
		for n := range ast.Preorder(file) {
			lit, ok := n.(*ast.CompositeLit)
			if !ok || lit.Type == nil || !strings.HasSuffix(types.ExprString(lit.Type), "Kinds") {
				continue
			}
			for n := range ast.Preorder(lit) {
				if name, ok := n.(*ast.BasicLit); ok {
					checks = append(checks, strings.Trim(name.Value, `"`))
				}
			}
		}
	}
	return checks, err
}

// parse parses the files below a directory, without tests and their data.
func parse(dir string) (files []*ast.File, err error) {
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || entry.Name() == "mutants"):
			return fs.SkipDir
		case filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		files = append(files, file)
		return err
	})
	return files, err
}

// A search collects the names of checks.
type search struct {
	takes  map[string]int    // functions that take a name, and as which argument
	consts map[string]string // by name
	found  map[string]bool
	err    error
}

func (s *search) file(file *ast.File) {
	for n := range ast.Preorder(file) { // a type rule has the name of its check first
		if lit, ok := n.(*ast.CompositeLit); ok && lit.Type != nil && len(lit.Elts) > 0 &&
			types.ExprString(lit.Type) == "rule" {
			s.name(lit.Elts[0], "", nil)
		}
	}
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok || f.Body == nil {
			continue
		}
		params := names(f.Type.Params)
		s.results(f.Type, f.Body, f.Name.Name, params)
		ast.Inspect(f.Body, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncLit:
				s.results(n.Type, n.Body, f.Name.Name, params)
			case *ast.KeyValueExpr:
				if key, ok := n.Key.(*ast.Ident); ok && key.Name == "Check" {
					s.name(n.Value, f.Name.Name, params)
				}
			case *ast.CallExpr:
				if at, takes := s.takes[callee(n)]; takes && at < len(n.Args) {
					s.name(n.Args[at], f.Name.Name, params)
				}
			}
			return true
		})
	}
}

// isCheck reports whether a result or variable of this name has the name of a check, which
// [search.results] finds where it comes from.
func isCheck(name string) bool { return name == "check" || name == "rule" }

// results notes what a function returns as the name of a check, if it does.
func (s *search) results(t *ast.FuncType, body *ast.BlockStmt, function string, params []string) {
	i := slices.IndexFunc(names(t.Results), isCheck)
	if i < 0 {
		return
	}
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.ReturnStmt:
			if i < len(n.Results) && len(n.Results) == len(names(t.Results)) {
				s.name(n.Results[i], function, params)
			}
		}
		return true
	})
}

// name notes the name of a check, or that a function takes one as a parameter.
func (s *search) name(e ast.Expr, function string, params []string) {
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil && text != "" {
			s.found[text] = true
		}
	case *ast.Ident:
		if i := slices.Index(params, e.Name); i >= 0 {
			s.takes[function] = i
		} else if text, ok := s.consts[e.Name]; ok {
			s.found[text] = true
		} else if !isCheck(e.Name) {
			s.err = fmt.Errorf("%s: the check %s is no constant", function, e.Name)
		}
	case *ast.SelectorExpr: // a constant of the kit's, or a check that is passed on
		if text, ok := s.consts[e.Sel.Name]; ok {
			s.found[text] = true
		}
	case *ast.UnaryExpr: // a whole violation, whose field Check is found by itself
	default:
		s.err = fmt.Errorf("%s: a check is no constant", function)
	}
}

// constants notes the constants of a file that are strings.
func (s *search) constants(file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		v, ok := n.(*ast.ValueSpec)
		if !ok || len(v.Names) != len(v.Values) {
			return true
		}
		for i, name := range v.Names {
			if lit, ok := v.Values[i].(*ast.BasicLit); ok && lit.Kind == token.STRING {
				s.consts[name.Name], _ = strconv.Unquote(lit.Value)
			}
		}
		return true
	})
}

// callee returns the name of the function or method that is called.
func callee(call *ast.CallExpr) string {
	switch f := call.Fun.(type) {
	case *ast.SelectorExpr:
		return f.Sel.Name
	case *ast.Ident:
		return f.Name
	}
	return ""
}

// names returns the names of parameters or results, "" for those that are no strings.
func names(fields *ast.FieldList) (all []string) {
	if fields == nil {
		return nil
	}
	for _, f := range fields.List {
		of, _ := f.Type.(*ast.Ident)
		for _, name := range f.Names {
			if of == nil || of.Name != "string" {
				name = &ast.Ident{}
			}
			all = append(all, name.Name)
		}
	}
	return all
}
