package course

import (
	"go/ast"
	"go/token"
	"maps"
	"slices"

	"6.824/labrpc/labtest/syllabus"
)

// The course hands out skeleton code whose methods are stubs: they do nothing, or return
// placeholder values. This file detects the stubs that a student has not filled in yet.

// A stubSet maps the names of stub methods to their positions.
type stubSet map[string]token.Position

func (s stubSet) contains(method string) bool {
	_, ok := s[method]
	return ok
}

// CheckStarted returns an error that matches [ErrMissing] if the student has not started the named
// lab, which means that a method that every test needs is still a stub.
func (r *Repo) CheckStarted(lab string) error {
	spec := syllabus.Of(r.LibraryLabName(lab))
	if !spec.TakesCourseCode() {
		return nil
	}

	pkg := parsePackage(r.Dir(spec.Name))
	stubs := pkg.stubs()
	for _, subpackage := range spec.Subpackages() {
		maps.Copy(stubs, parsePackage(r.Dir(subpackage)).stubs())
	}

	position, isStub := stubs[spec.Code.Essential]
	if !isStub || pkg.hasAlternativeHandler(spec.Code.Essential) {
		return nil
	}
	return missingf("%s is not written yet: %v: %s does nothing",
		syllabus.Base(spec.Name), position, spec.Code.Essential)
}

// stubs returns the package's stub methods. If several types have a method of the same name, the
// name is included only if all of those methods are stubs.
func (p *parsedPackage) stubs() stubSet {
	stubs := stubSet{}
	index := newDeclIndex(p.files)
	for name, funcs := range index.funcs {
		var methods []*ast.FuncDecl
		for _, fn := range funcs {
			if isServerMethod(fn) {
				methods = append(methods, fn)
			}
		}
		if len(methods) > 0 && !slices.ContainsFunc(methods, index.isImplemented) {
			stubs[name] = p.fset.Position(methods[0].Pos())
		}
	}
	return stubs
}

// isServerMethod reports whether fn is a method of any type except the client type Clerk, whose
// methods have the same names as the server's.
func isServerMethod(fn *ast.FuncDecl) bool {
	return fn.Recv.NumFields() > 0 && receiverTypeName(fn) != "Clerk"
}

// isImplemented reports whether a method is more than a stub: it uses its receiver or a
// package-level variable, or it makes a call that may change some state.
func (index *declIndex) isImplemented(method *ast.FuncDecl) bool {
	if method.Body == nil {
		return true // implemented outside Go
	}
	return hasNode(method.Body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.Ident:
			return node.Name == receiverName(method) || index.globals[node.Name]
		case *ast.CallExpr:
			return !isReadOnlyCall(node)
		default:
			return false
		}
	})
}

// skeletonHandlers are the RPC handlers in the course's skeletons of the services.
var skeletonHandlers = []string{
	"Get", "Put", "Append", "PutAppend", "Join", "Leave", "Move", "Query",
}

// hasAlternativeHandler reports whether another RPC handler may do the work of the named stub.
// Some students send all client requests to a single handler, and leave the other stubs in place.
func (p *parsedPackage) hasAlternativeHandler(stub string) bool {
	if !slices.Contains(skeletonHandlers, stub) {
		return false
	}
	index := newDeclIndex(p.files)
	for fn := range funcDecls(p.files...) {
		if !isRPCHandler(fn) {
			continue
		}
		addedByStudent := !slices.Contains(skeletonHandlers, fn.Name.Name)
		if addedByStudent || index.isImplemented(fn) {
			return true
		}
	}
	return false
}

// isRPCHandler reports whether fn has the form func (*Server) Name(args, reply). It ignores
// unexported types, which belong to the course's tests.
func isRPCHandler(fn *ast.FuncDecl) bool {
	if !isServerMethod(fn) || fn.Body == nil {
		return false
	}
	isExported := ast.IsExported(receiverTypeName(fn)) && fn.Name.IsExported()
	return isExported && fn.Type.Params.NumFields() == 2 && fn.Type.Results == nil
}
