package mutate

import (
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/build/edit"
)

// A file is a parsed source file, as the compiler sees it. For a student's repository, that is an
// instrumented copy of the original file. The copy has the same line numbers, but some lines
// contain inserted code.
type file struct {
	tree *ast.File
	fset *token.FileSet
	info *types.Info
	path string
	text string

	originalPath  string   // path of the original file
	relativePath  string   // originalPath relative to the directory passed to [Generate]
	originalLines []string // content of the original file
}

// readOriginal sets f.originalLines, and sets f.relativePath relative to dir.
func (f *file) readOriginal(dir string) error {
	text, err := textfile.ReadFile(f.originalPath)
	if err != nil {
		return err
	}
	f.originalLines = strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	f.relativePath, err = filepath.Rel(dir, f.originalPath)
	return err
}

func (f *file) offset(pos token.Pos) int { return f.fset.Position(pos).Offset }
func (f *file) line(pos token.Pos) int   { return f.fset.Position(pos).Line }

// source returns the text of node.
func (f *file) source(node ast.Node) string {
	return f.text[f.offset(node.Pos()):f.offset(node.End())]
}

// editedText returns the file's text with edits applied.
func (f *file) editedText(edits []edit.Edit) string {
	return string(edit.Apply(edits, f.tree, []byte(f.text)))
}

// originalPosition returns the zero-based line and column that pos has in the original file.
func (f *file) originalPosition(pos token.Pos) (line, column int) {
	line = f.line(pos) - 1
	offset := f.offset(pos)
	lineStart := strings.LastIndexByte(f.text[:offset], '\n') + 1
	before := f.text[lineStart:offset]
	if strings.HasPrefix(f.originalLines[line], before) {
		return line, len(before)
	}

	// Code was inserted before pos, so count from the end of the line.
	after, _, _ := strings.Cut(f.text[offset:], "\n")
	after = strings.TrimSuffix(after, "\r")
	return line, max(0, len(f.originalLines[line])-len(after))
}

// A function is a declared function or method, including the function literals inside it.
type function struct {
	*file
	decl *ast.FuncDecl
}

// functions returns the functions of the file that have a body.
func (f *file) functions() []*function {
	var functions []*function
	for _, decl := range f.tree.Decls {
		if decl, ok := decl.(*ast.FuncDecl); ok && decl.Body != nil {
			functions = append(functions, &function{file: f, decl: decl})
		}
	}
	return functions
}

// qualifiedName returns the function's name. For a method it includes the type, as in
// "Raft.Start".
func (fn *function) qualifiedName() string {
	if fn.decl.Recv == nil {
		return fn.decl.Name.Name
	}
	receiver, _, _ := strings.Cut(types.ExprString(fn.decl.Recv.List[0].Type), "[")
	return strings.TrimPrefix(receiver, "*") + "." + fn.decl.Name.Name
}

// receiverName returns the name of a method's receiver, or "" if it has none.
func (fn *function) receiverName() string {
	if fn.decl.Recv == nil || len(fn.decl.Recv.List[0].Names) != 1 {
		return ""
	}
	return fn.decl.Recv.List[0].Names[0].Name
}

// A sourceLine refers to a line of the original code, as a compiler error or a failure report
// does.
type sourceLine struct {
	dir    string // base name of the directory, or "" if it is not known
	file   string // base name of the file
	number int
}

// containsLine reports whether line lies within the function.
func (fn *function) containsLine(line sourceLine) bool {
	if line.file != filepath.Base(fn.originalPath) {
		return false
	}
	if line.dir != "" && line.dir != filepath.Base(filepath.Dir(fn.originalPath)) {
		return false
	}
	return fn.line(fn.decl.Pos()) <= line.number && line.number <= fn.line(fn.decl.End())
}
