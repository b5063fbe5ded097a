package course

import (
	"fmt"
	"go/ast"
	"regexp"
)

// wrapVariadicConstructors handles constructors to which a student has added a variadic parameter,
// as in Make(peers, me, persister, applyCh, options ...Option). The course's tests can still call
// such a function, but a suite takes it as a value and needs the exact signature.
//
// src is Go source that refers to pkg as pkgName. In the returned source, each variadic
// constructor of pkg is wrapped: raft.Make becomes raftMake(raft.Make). wrapperDecls declares the
// wrappers.
func wrapVariadicConstructors(src, pkgName string, pkg *parsedPackage) (
	newSrc, wrapperDecls string) {
	for fn := range funcDecls(pkg.files...) {
		if fn.Recv != nil || !isVariadic(fn) || fn.Type.Results.NumFields() != 1 {
			continue
		}
		reference := regexp.MustCompile(`\b` + pkgName + `\.` + fn.Name.Name + `\b`)
		if !reference.MatchString(src) {
			continue
		}

		wrapperName := pkgName + fn.Name.Name
		src = reference.ReplaceAllString(src, wrapperName+"($0)")
		fixedParamCount := fn.Type.Params.NumFields() - 1
		wrapperDecls += variadicWrapper(wrapperName, fixedParamCount)
	}
	return src, wrapperDecls
}

// variadicWrapper returns the source of a function that drops the variadic parameter of another
// function. It is generic, so that it need not name the student's types. With one fixed parameter,
// it is equivalent to:
//
//	func name[P0, O, R any](f func(P0, ...O) R) func(P0) R {
//		return func(p0 P0) R { return f(p0) }
//	}
func variadicWrapper(name string, fixedParamCount int) string {
	var paramTypes, params, args string
	for i := range fixedParamCount {
		paramTypes += fmt.Sprintf("P%d, ", i)
		params += fmt.Sprintf("p%d P%d, ", i, i)
		args += fmt.Sprintf("p%d, ", i)
	}

	const format = `
func %[1]s[%[2]s O, R any](f func(%[2]s ...O) R) func(%[2]s) R {
	return func(%[3]s) R { return f(%[4]s) }
}
`
	return fmt.Sprintf(format, name, paramTypes, params, args)
}

func isVariadic(f *ast.FuncDecl) bool {
	params := f.Type.Params.List
	if len(params) == 0 {
		return false
	}
	_, ok := params[len(params)-1].Type.(*ast.Ellipsis)
	return ok
}
