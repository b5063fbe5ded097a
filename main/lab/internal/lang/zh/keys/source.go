package keys

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
)

const (
	module   = "6.824/"
	kit      = "labrpc/labtest"
	standIns = "mr/mrtest/standin" // which reach the kit through another package
)

// skipped are the directories whose checks are in no report of lab's.
var skipped = []string{"testdata", "mutants", "main/foreign", "main/kv", "main/internal/torture",
	"main/agreement/internal/protocol", "main/agreement/internal/trial",
	"main/agreement/internal/report", "main/pow/internal/target"}

// A source is what the packages that use the kit declare. Its names are DIR.Name, and DIR:Name for
// a method or a field.
type source struct {
	positions *token.FileSet
	scopes    []*scope
	globals   map[string][]value     // constants and variables
	fields    map[string][]string    // of structs, as [stringNames] returns them
	declared  map[string][]*function // also the types and fields that are functions
	exported  map[string][]*function // methods, by their bare names
	typed     map[string][]string    // the named types of fields
}

// A scope is a declaration of a file. Its blocks are not told apart.
type scope struct {
	dir       string
	imports   map[string]string // directories, by name
	nodes     []ast.Node        // those that can have keys
	locals    map[string][]value
	kinds     map[string]ast.Expr // the types of parameters
	functions []*function         // the outer ones first
}

// A value is given to a name. The expression is nil if it is not known.
type value struct {
	in   *scope
	expr ast.Expr
}

type function struct {
	id       string
	name     string   // of the variable that has it, if any
	params   []string // as [stringNames] returns them
	result   string   // the named type of its first result, if it is declared with one
	variadic bool
	opaque   bool // it is only a type: what it does is not known
	from, to token.Pos
}

func newFunction(id string, t *ast.FuncType, whole ast.Node) *function {
	f := &function{id: id, params: stringNames(t.Params), opaque: whole == t,
		from: whole.Pos(), to: whole.End()}
	if n := len(t.Params.List); n > 0 {
		_, f.variadic = t.Params.List[n-1].Type.(*ast.Ellipsis)
	}
	return f
}

func (f *function) accepts(call *ast.CallExpr) bool {
	return len(call.Args) == len(f.params) || (f.variadic && len(call.Args) >= len(f.params)-1)
}

// load parses the packages in which a file mentions the kit.
func load(tree fs.FS) (*source, error) {
	s := &source{positions: token.NewFileSet(), globals: map[string][]value{},
		fields: map[string][]string{}, declared: map[string][]*function{},
		exported: map[string][]*function{}, typed: map[string][]string{}}
	var names []string
	texts := map[string][]byte{}
	uses := map[string]bool{}
	err := fs.WalkDir(tree, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case e.IsDir() && ((name != "." && e.Name()[0] == '.') ||
			slices.Contains(skipped, name) || slices.Contains(skipped, e.Name())):
			return fs.SkipDir
		case isSource(name):
			names = append(names, name)
			texts[name], err = fs.ReadFile(tree, name)
			if strings.HasPrefix(name, kit) || strings.HasPrefix(name, standIns) ||
				bytes.Contains(texts[name], []byte(module+kit)) {
				uses[path.Dir(name)] = true
			}
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !uses[path.Dir(name)] {
			continue
		}
		file, err := parser.ParseFile(s.positions, name, texts[name], parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		s.add(path.Dir(name), file)
	}
	return s, nil
}

func (s *source) add(dir string, file *ast.File) {
	imports := map[string]string{}
	for _, spec := range file.Imports {
		imported := strings.TrimPrefix(unquote(spec.Path), module)
		if spec.Name != nil {
			imports[spec.Name.Name] = imported
		} else {
			imports[path.Base(imported)] = imported
		}
	}
	for _, decl := range file.Decls {
		sc := &scope{dir: dir, imports: imports, locals: map[string][]value{},
			kinds: map[string]ast.Expr{}}
		s.scopes = append(s.scopes, sc)
		for n := range ast.Preorder(decl) {
			s.index(sc, n)
		}
		if _, ok := decl.(*ast.GenDecl); ok {
			for name, values := range sc.locals {
				s.globals[dir+"."+name] = append(s.globals[dir+"."+name], values...)
			}
		}
	}
}

// index notes what a node declares.
func (s *source) index(sc *scope, n ast.Node) {
	switch n := n.(type) {
	case *ast.FuncDecl:
		id := sc.dir + "." + n.Name.Name
		if n.Recv != nil {
			id = sc.dir + ":" + n.Name.Name
		}
		f := s.declare(id, n.Type, n)
		if n.Type.Results.NumFields() > 0 {
			f.result = sc.qualified(n.Type.Results.List[0].Type)
		}
		if n.Recv != nil && n.Name.IsExported() {
			s.exported[n.Name.Name] = append(s.exported[n.Name.Name], f)
		}
		sc.functions = append(sc.functions, f)
	case *ast.FuncLit:
		f := newFunction(fmt.Sprint(n.Pos()), n.Type, n)
		for name, values := range sc.locals {
			if values[len(values)-1].expr == n {
				f.name = name
			}
		}
		sc.functions = append(sc.functions, f)
	case *ast.TypeSpec:
		switch t := n.Type.(type) {
		case *ast.StructType:
			s.fields[sc.qualified(n.Name)] = stringNames(t.Fields)
		case *ast.FuncType:
			s.declare(sc.qualified(n.Name), t, t)
		}
		return
	case *ast.Field:
		for _, name := range n.Names {
			sc.kinds[name.Name] = n.Type
			if t, ok := n.Type.(*ast.FuncType); ok {
				s.declare(sc.dir+":"+name.Name, t, t)
			} else if t := sc.qualified(n.Type); t != "" {
				s.typed[sc.dir+":"+name.Name] = append(s.typed[sc.dir+":"+name.Name], t)
			}
		}
		return
	case *ast.ValueSpec:
		for i, name := range n.Names {
			if n.Values != nil && (n.Type == nil || types.ExprString(n.Type) == "string") {
				sc.assign(name, n.Values, i, len(n.Names))
			}
		}
	case *ast.AssignStmt:
		for i, to := range n.Lhs {
			if n.Tok == token.ADD_ASSIGN {
				sc.assign(to, nil, i, len(n.Lhs))
			} else {
				sc.assign(to, n.Rhs, i, len(n.Lhs))
			}
		}
	case *ast.CallExpr, *ast.CompositeLit:
	default:
		return
	}
	sc.nodes = append(sc.nodes, n)
}

func (s *source) declare(name string, t *ast.FuncType, whole ast.Node) *function {
	id := name + strings.Repeat("'", len(s.declared[name])) // methods of several types
	f := newFunction(id, t, whole)
	s.declared[name] = append(s.declared[name], f)
	return f
}

// assign notes that the ith of n names gets its value.
func (sc *scope) assign(to ast.Expr, values []ast.Expr, i, n int) {
	if name, ok := to.(*ast.Ident); ok {
		v := value{in: sc}
		if len(values) == n {
			v.expr = values[i]
		}
		sc.locals[name.Name] = append(sc.locals[name.Name], v)
	}
}

func (sc *scope) assigned(name string) bool { return sc.locals[name] != nil }

// qualified returns DIR.Name for a name of this package or of an imported one, or else "".
func (sc *scope) qualified(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return sc.qualified(e.X)
	case *ast.Ident:
		return sc.dir + "." + e.Name
	case *ast.SelectorExpr:
		if x, ok := e.X.(*ast.Ident); ok && sc.imports[x.Name] != "" && !sc.assigned(x.Name) {
			return sc.imports[x.Name] + "." + e.Sel.Name
		}
	}
	return ""
}

// typeOf returns the named type of a parameter, or of a field that has a test, or else "".
func (s *source) typeOf(in *scope, e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		if !in.assigned(e.Name) {
			return in.qualified(in.kinds[e.Name])
		}
	case *ast.SelectorExpr:
		if slices.Contains(s.typed[in.dir+":"+e.Sel.Name], "testing.T") {
			return "testing.T"
		}
	}
	return ""
}

// callees returns the functions that an expression may be.
func (s *source) callees(in *scope, e ast.Expr) (all []*function) {
	switch e := e.(type) {
	case *ast.CallExpr: // of a method that returns a function
		if method, ok := e.Fun.(*ast.SelectorExpr); ok {
			for _, f := range s.callees(in, method) {
				all = append(all, s.declared[f.result]...)
			}
		}
		return all
	case *ast.IndexExpr:
		return s.callees(in, e.X)
	case *ast.SelectorExpr:
		if name := in.qualified(e); name != "" {
			return s.declared[name]
		}
		if t := s.typeOf(in, e.X); strings.HasPrefix(t, "testing.") {
			return nil
		} else if dir, _, _ := strings.Cut(t, "."); s.declared[dir+":"+e.Sel.Name] != nil {
			return s.declared[dir+":"+e.Sel.Name]
		}
		all = slices.Clone(s.declared[in.dir+":"+e.Sel.Name])
		for _, t := range s.typed[in.dir+":"+e.Sel.Name] {
			all = append(all, s.declared[t]...)
		}
		if all != nil {
			return all
		}
		return s.exported[e.Sel.Name]
	case *ast.Ident:
		if t, ok := in.kinds[e.Name].(*ast.FuncType); ok {
			return []*function{newFunction("", t, t)}
		} else if t := in.kinds[e.Name]; t != nil {
			return s.declared[in.qualified(t)]
		}
		for _, v := range in.locals[e.Name] {
			switch v.expr.(type) {
			case *ast.SelectorExpr, *ast.CallExpr:
				all = append(all, s.callees(in, v.expr)...)
			}
		}
		for _, f := range in.functions {
			if f.name == e.Name {
				all = append(all, f)
			}
		}
		return slices.Concat(all, s.declared[in.qualified(e)])
	}
	return nil
}

// stringNames returns the names of parameters, results or fields, "" for those that are neither
// strings nor checks.
func stringNames(fields *ast.FieldList) (all []string) {
	if fields == nil {
		return nil
	}
	for _, f := range fields.List {
		of, _ := f.Type.(*ast.Ident)
		if f.Names == nil {
			all = append(all, "")
		}
		for _, name := range f.Names {
			if (of == nil || of.Name != "string") && types.ExprString(f.Type) != "sim.Check" {
				name = &ast.Ident{}
			}
			all = append(all, name.Name)
		}
	}
	return all
}

func unquote(lit *ast.BasicLit) string {
	text, _ := strconv.Unquote(lit.Value) // the parser has checked it
	return text
}
