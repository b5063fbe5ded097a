package course

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// stubs returns the positions of the methods that are still stubs, by name. A name counts only if
// all methods with that name are stubs. It ignores the Clerk, whose methods may have the same
// names as the server's.
func (s *source) stubs() map[string]token.Position {
	found := map[string]token.Position{}
	p := newIndex(s.files)
	for name, all := range p.functions {
		all = slices.DeleteFunc(slices.Clone(all), func(f *ast.FuncDecl) bool {
			return f.Recv.NumFields() == 0 || typeOf(f.Recv.List[0].Type) == "Clerk"
		})
		if len(all) > 0 && !slices.ContainsFunc(all, p.isBegun) {
			found[name] = s.fset.Position(all[0].Pos())
		}
	}
	return found
}

// isBegun reports whether a method is more than a stub: it uses its receiver or a package-level
// variable, or makes a call that is not a [readOnlyCall].
func (p *index) isBegun(f *ast.FuncDecl) bool {
	if f.Body == nil {
		return true
	}
	receiver := f.Recv.List[0].Names
	return hasNode(f.Body, func(n ast.Node) bool {
		id, ok := n.(*ast.Ident)
		return ok && (p.variables[id.Name] || (len(receiver) > 0 && id.Name == receiver[0].Name))
	}) || hasNode(f.Body, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && !readOnlyCall.MatchString(types.ExprString(call.Fun))
	})
}

// Unbegun returns an [ErrMissing] if the method that all of a lab's tests need is still a stub.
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

// handlers are the names of the RPC handlers that the course hands out for services.
var handlers = []string{"Get", "Put", "Append", "PutAppend", "Join", "Leave", "Move", "Query"}

// ownHandler reports whether another RPC handler may have replaced a stub. Some students send all
// client requests to one handler, and leave the stubs in place.
func (s *source) ownHandler(stub string) bool {
	if !slices.Contains(handlers, stub) {
		return false
	}
	p := newIndex(s.files)
	for f := range funcDecls(s.files...) {
		if f.Recv.NumFields() == 0 || f.Body == nil {
			continue
		}
		of := typeOf(f.Recv.List[0].Type) // unexported types belong to the course's tests
		if of != "Clerk" && ast.IsExported(of) && f.Name.IsExported() &&
			f.Type.Params.NumFields() == 2 && f.Type.Results == nil &&
			(!slices.Contains(handlers, f.Name.Name) || p.isBegun(f)) {
			return true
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
	return hasNode(body, func(n ast.Node) bool {
		id, ok := n.(*ast.Ident)
		return ok && id.Name == name
	})
}
