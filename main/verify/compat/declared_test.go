package compat

import (
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/go/packages"
)

func isSource(name string) bool {
	return path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go")
}

var (
	flagDeclaration = regexp.MustCompile(
		`\.(?:Bool|Duration|Float64|Int|Int64|String|Text|Uint|Uint64)?(?:Var|Func)?` +
			`\((?:[^",\n]+,\s+)?"([a-z][\w.-]*)",`)
	testFlag = regexp.MustCompile(`"(lab\.[a-z]+)"`) // some are declared with a constant
	variable = regexp.MustCompile(`"([A-Z]+_[A-Z_]+)"`)
	jsonTag  = regexp.MustCompile("`json:\"(\\w+)")
)

// addSettings adds the flags, environment variables and fields of JSON in a file of Go.
func (n names) addSettings(source []byte) {
	for pattern, prefix := range map[*regexp.Regexp]string{
		flagDeclaration: "-", testFlag: "-", variable: "", jsonTag: "",
	} {
		for _, match := range pattern.FindAllSubmatch(source, -1) {
			n[prefix+string(match[1])] = true
		}
	}
}

// addAPI adds the importable packages of the module in dir, and all that they export.
func (n names) addAPI(t *testing.T, dir string) {
	// With NeedDeps, the types come from the source. Without it, Go compiles the whole module.
	mode := packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedDeps
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: mode}, "./...")
	require.NoError(t, err)
	for _, p := range loaded {
		require.Empty(t, p.Errors)
		if p.Name == "main" || strings.Contains(p.PkgPath+"/", "/internal/") {
			continue
		}
		n[strings.TrimPrefix(p.PkgPath, "6.824/")] = true
		for _, name := range p.Types.Scope().Names() {
			object := p.Types.Scope().Lookup(name)
			if !object.Exported() {
				continue
			}
			n.add(p.Name + "." + name)
			if _, isType := object.(*types.TypeName); isType {
				for _, member := range members(object.Type()) {
					n.add(p.Name + "." + name + "." + member)
				}
			}
		}
	}
}

// members returns the exported fields and methods of a variable of type t, promoted ones too.
func members(t types.Type) (found []string) {
	for _, receiver := range []types.Type{t, types.NewPointer(t)} {
		for method := range types.NewMethodSet(receiver).Methods() {
			if method.Obj().Exported() {
				found = append(found, method.Obj().Name())
			}
		}
	}
	seen := map[*types.Struct]bool{}
	var visit func(types.Type)
	visit = func(t types.Type) {
		if p, ok := t.Underlying().(*types.Pointer); ok {
			t = p.Elem()
		}
		s, ok := t.Underlying().(*types.Struct)
		if !ok || seen[s] {
			return
		}
		seen[s] = true
		for f := range s.Fields() {
			if f.Exported() {
				found = append(found, f.Name())
			}
			if f.Embedded() {
				visit(f.Type())
			}
		}
	}
	visit(t)
	return found
}

// declared returns the names that a tree offers to users. modules has its libraries' folders.
func declared(t *testing.T, root string, modules []string) names {
	n := names{}
	eachFile(t, root, isSource, n.addSettings)
	for _, module := range modules {
		n.addAPI(t, filepath.Join(root, module))
	}
	return n
}
