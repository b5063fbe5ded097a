package course

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// stubs returns the methods that do nothing with their receiver, by name: the course hands them
// out like that. Those of clients are left out, as they may have the names of the servers'.
func (s *source) stubs() map[string]token.Position {
	found := map[string]token.Position{}
	for _, file := range s.files {
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Recv.NumFields() == 0 || f.Body == nil ||
				typeOf(f.Recv.List[0].Type) == "Clerk" {
				continue
			}
			if names := f.Recv.List[0].Names; len(names) == 0 || !mentions(f.Body, names[0].Name) {
				found[f.Name.Name] = s.fset.Position(f.Pos())
			}
		}
	}
	return found
}

// Unbegun returns an [ErrMissing] if a lab still has a stub without which nothing can work.
func (r *Repo) Unbegun(name string) error {
	i := slices.IndexFunc(labs, func(l lab) bool { return l.name == r.Lab(name) })
	if i < 0 {
		return nil
	}
	l := labs[i]
	pkg := parseSource(r.Dir(l.name))
	stubs := pkg.stubs()
	for _, other := range l.besides {
		if l.newer {
			maps.Copy(stubs, parseSource(r.Dir(other)).stubs())
		}
	}
	if at, ok := stubs[l.begun]; ok && !pkg.ownHandler(l.begun) {
		return missing("%s is not written yet: %v: %s does nothing", theirName(l.name), at,
			l.begun)
	}
	return nil
}

// parseSource parses the package in dir, as far as it can.
func parseSource(dir string) *source {
	s := &source{fset: token.NewFileSet()}
	for _, name := range sources(dir) {
		file, _ := parser.ParseFile(s.fset, name, nil, parser.SkipObjectResolution)
		if file != nil {
			s.files = append(s.files, file)
		}
	}
	return s
}

// handlers are the names of the RPC handlers that the course hands out for services.
var handlers = []string{"Get", "Put", "Append", "PutAppend", "Join", "Leave", "Move", "Query"}

// ownHandler reports whether a handler of another name may have taken the place of a stub: some
// students send all requests of clients to one handler, and leave the stubs where they are.
func (s *source) ownHandler(stub string) bool {
	if !slices.Contains(handlers, stub) {
		return false
	}
	for _, file := range s.files {
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Recv.NumFields() == 0 || f.Body == nil {
				continue
			}
			of := typeOf(f.Recv.List[0].Type) // a config is in the course's tests
			if of != "Clerk" && ast.IsExported(of) && f.Name.IsExported() &&
				f.Type.Params.NumFields() == 2 && f.Type.Results == nil &&
				!slices.Contains(handlers, f.Name.Name) {
				return true
			}
		}
	}
	return false
}

func typeOf(receiver ast.Expr) string {
	if star, ok := receiver.(*ast.StarExpr); ok {
		receiver = star.X
	}
	id, _ := receiver.(*ast.Ident)
	if id == nil {
		return ""
	}
	return id.Name
}

func mentions(body ast.Node, name string) bool {
	found := false
	ast.Inspect(body, func(n ast.Node) bool {
		id, ok := n.(*ast.Ident)
		found = found || ok && id.Name == name
		return !found
	})
	return found
}

// Skip returns why a scenario of raft can't pass yet, "" if it can: students write the lab in
// parts, 2A to 2D, and each has methods that are stubs before.
func (w *Written) Skip(scenario string) string {
	for _, part := range []struct{ method, passes, what string }{
		{"Start", "A", "only elections can work"},
		{"persist", "AB", "servers forget everything in a crash"},
	} {
		at, stub := w.stubs[part.method]
		if !stub || w.ImportPath != module+"/raft" {
			continue
		}
		name, last := scenario[:max(0, len(scenario)-1)], scenario[max(0, len(scenario)-1):]
		if !strings.HasSuffix(name, "2") || !strings.Contains(part.passes, last) {
			return fmt.Sprintf("%s does nothing yet (%v), so %s", part.method, at, part.what)
		}
	}
	return ""
}
