package seeded

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
)

// A hook is a textual edit that makes a file of the standard library call the code in the
// directory _added. Hooks add no lines, so line numbers in tracebacks stay correct.
type hook struct {
	file    string // path relative to GOROOT/src
	scope   string // name of a function, method ("Type.method") or struct, or wholeFile
	kind    hookKind
	oldText string // the text that a replaceHook replaces
	newText string
}

// wholeFile is the scope of a hook that is not confined to one declaration.
const wholeFile = ""

// A hookKind says where in its scope a hook puts its text.
type hookKind int

const (
	prependHook hookKind = iota
	appendHook
	replaceHook
)

// prependTo returns a hook that inserts statements at the start of a function.
func prependTo(file, scope, statements string) hook {
	return hook{file: file, scope: scope, kind: prependHook, newText: statements + ";"}
}

// appendTo returns a hook that inserts text at the end of a function or a struct.
func appendTo(file, scope, text string) hook {
	return hook{file: file, scope: scope, kind: appendHook, newText: text}
}

// replaceIn returns a hook that replaces oldText, which must occur exactly once in the scope. In
// newText, "$0" stands for oldText.
func replaceIn(file, scope, oldText, newText string) hook {
	newText = strings.ReplaceAll(newText, "$0", oldText)
	return hook{file: file, scope: scope, kind: replaceHook, oldText: oldText, newText: newText}
}

// A span is the range of byte offsets [start, end) in a file.
type span struct{ start, end int }

// applyHooks returns the text of the file at path with the hooks applied.
func applyHooks(path string, hooks []hook) (string, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	src := string(data)
	scopes := findScopes(data)

	type edit struct {
		span
		text string
	}
	var edits []edit
	for _, h := range hooks {
		target, err := h.locate(src, scopes)
		if err != nil {
			return "", err
		}
		edits = append(edits, edit{span: target, text: h.newText})
	}

	// Apply the edits from back to front, so that the remaining offsets stay valid.
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Compare(b.start, a.start) })
	for _, e := range edits {
		src = src[:e.start] + e.text + src[e.end:]
	}
	return src, nil
}

// locate returns the span of src that the hook replaces. The span of an insertion is empty.
func (h hook) locate(src string, scopes map[string]span) (span, error) {
	scope, ok := scopes[h.scope]
	if !ok {
		return span{}, fmt.Errorf("%s has no %s", h.file, h.scope)
	}
	switch h.kind {
	case prependHook:
		return span{start: scope.start, end: scope.start}, nil
	case appendHook:
		return span{start: scope.end, end: scope.end}, nil
	}

	body := src[scope.start:scope.end]
	if n := strings.Count(body, h.oldText); n != 1 {
		return span{}, fmt.Errorf("%s has %q %d times, not once", h.file, h.oldText, n)
	}
	start := scope.start + strings.Index(body, h.oldText)
	return span{start: start, end: start + len(h.oldText)}, nil
}

// findScopes returns the span between the braces of each function and struct in src, keyed by the
// name that a hook uses as its scope.
func findScopes(src []byte) map[string]span {
	file := parseLeniently(src)
	between := func(lbrace, rbrace token.Pos) span {
		return span{start: int(lbrace-file.FileStart) + 1, end: int(rbrace - file.FileStart)}
	}

	scopes := map[string]span{wholeFile: {start: 0, end: len(src)}}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.TypeSpec:
			if typ, ok := node.Type.(*ast.StructType); ok {
				scopes[node.Name.Name] = between(typ.Fields.Opening, typ.Fields.Closing)
			}
		case *ast.FuncDecl:
			name := node.Name.Name
			if node.Recv != nil {
				receiver := types.ExprString(node.Recv.List[0].Type)
				name = strings.TrimPrefix(receiver, "*") + "." + name
			}
			if node.Body != nil {
				scopes[name] = between(node.Body.Lbrace, node.Body.Rbrace)
			}
			return false
		}
		return true
	})
	return scopes
}

// parseLeniently parses as much of src as it can. It ignores syntax errors, because the user's
// compiler may be newer than this parser.
func parseLeniently(src []byte) *ast.File {
	const mode = parser.SkipObjectResolution | parser.AllErrors
	file, _ := parser.ParseFile(token.NewFileSet(), "", src, mode)
	return file
}
