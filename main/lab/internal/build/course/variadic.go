package course

import (
	"fmt"
	"go/ast"
	"regexp"
	"strings"
)

// withoutOptions wraps constructors such as Make to which a student has added variadic parameters.
// The course's tests compile with those, but a suite needs the exact signature. start is Go source
// that refers to pkg as name. The results are start with each such constructor wrapped, and the
// declarations of the wrappers.
func withoutOptions(start, name string, pkg *source) (wrapped, declarations string) {
	for f := range funcDecls(pkg.files...) {
		if f.Recv != nil || !isVariadic(f) || f.Type.Results.NumFields() != 1 {
			continue
		}
		use := regexp.MustCompile(`\b` + name + `\.` + f.Name.Name + `\b`)
		if !use.MatchString(start) {
			continue
		}
		wrapper := name + f.Name.Name
		start = use.ReplaceAllString(start, wrapper+"($0)")
		var types, params, args strings.Builder
		for i := range f.Type.Params.NumFields() - 1 {
			fmt.Fprintf(&types, "P%d, ", i)
			fmt.Fprintf(&params, "p%d P%[1]d, ", i)
			fmt.Fprintf(&args, "p%d, ", i)
		}
		declarations += fmt.Sprintf(wrapperSource, wrapper, &types, &params, &args)
	}
	return start, declarations
}

// wrapperSource is the format of a wrapper. It takes the wrapper's name, and the course's
// parameters three times: their types, their declarations and their names.
const wrapperSource = `
func %s[%s O, R any](f func(%[2]s ...O) R) func(%[2]s) R {
	return func(%s) R { return f(%s) }
}
`

func isVariadic(f *ast.FuncDecl) bool {
	params := f.Type.Params.List
	if len(params) == 0 {
		return false
	}
	_, ok := params[len(params)-1].Type.(*ast.Ellipsis)
	return ok
}
