package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"
	"unicode"

	"6.824/main/lab/internal/build/edit"
)

// A file is a source file that is being instrumented. Changes are collected as edits of its text.
type file struct {
	*ast.File
	*packageInfo
	funcContext

	fset    *token.FileSet
	path    string
	text    []byte
	imports map[string]string // import paths by local name
	detail  Detail

	// originalLines is the text as its author wrote it. If isCopy is set, the file is a generated
	// copy, and these are the lines of the file that its //line directive names.
	originalLines []string
	isCopy        bool

	edits    []edit.Edit
	sites    table // the points at which the simulator may pause a goroutine
	notes    table // the lines whose execution is recorded for failure reports
	receives table // the channel receives

	// sendWrappers holds the text to insert before the channel of each send in a select.
	sendWrappers map[*ast.SendStmt]string
}

// A funcContext describes the function that is currently being instrumented.
type funcContext struct {
	fn         *ast.FuncDecl
	body       *ast.BlockStmt      // fn's body, or a patched version; see [mergedBodies]
	locals     map[string]ast.Expr // the initial value or type of each name declared in fn
	firstSite  int                 // the index of the body's first site in file.sites
	wantsNotes bool                // whether reports may quote the function
	inHelper   bool                // whether body is short and only computes a value

	lastCallEnd  token.Pos // the end of the last call or receive in the statements visited so far
	lastConstEnd token.Pos // the end of the last constant declaration visited so far

	oldReads string // the statements that read old values, for the statement being visited
}

// parseFiles parses a package's sources, in the order of their paths.
func parseFiles(sources map[string][]byte) ([]*file, error) {
	fset := token.NewFileSet()
	var files []*file
	for _, path := range slices.Sorted(maps.Keys(sources)) {
		syntax, err := edit.Parse(fset, path, sources[path])
		if err != nil {
			return nil, err
		}
		files = append(files, &file{File: syntax, fset: fset, path: path, text: sources[path],
			imports: importsOf(syntax), sendWrappers: map[*ast.SendStmt]string{}})
	}
	return files, nil
}

// insert inserts text at a position. Insertions at one position keep their order.
func (f *file) insert(at token.Pos, text string) {
	if text != "" {
		f.edits = append(f.edits, edit.Insert(at, text))
	}
}

// replace replaces old, the source text that begins at the given position, with text.
func (f *file) replace(at token.Pos, old, text string) {
	f.edits = append(f.edits, edit.Replace(at, len(old), text))
}

// addImport adds an import on the line of the package clause.
func (f *file) addImport(name, path string) {
	f.insert(f.Name.End(), fmt.Sprintf("; import %s %q", name, path))
}

// wrap turns x into labstall.funcName(firstArg, x).
func (f *file) wrap(x ast.Expr, funcName, firstArg string) {
	f.enclose(x, "labstall."+funcName+"("+firstArg+", ")
}

// enclose puts opening before x, and a closing parenthesis after it.
func (f *file) enclose(x ast.Expr, opening string) {
	offset := f.fset.Position(x.Pos()).Offset
	if unicode.IsLetter(rune(f.text[offset-1])) { // x touches a keyword, as in if(ok)
		opening = " " + opening
	}
	f.insert(x.Pos(), opening)
	// Put this edit first. If x ends its statement, the parenthesis must come before any code that
	// was already inserted after the statement.
	f.edits = slices.Insert(f.edits, 0, edit.Insert(x.End(), ")"))
}

// editedText returns the file's text with all edits applied.
func (f *file) editedText() []byte { return edit.Apply(f.edits, f.File, f.text) }

// A table is a generated array at the end of a file. Inserted calls point to its elements.
type table struct {
	name        string
	elementType string   // a type of package stall
	elements    []string // composite literals
}

// add appends an element, and returns an expression for its address, such as "&labSites0[3]".
func (t *table) add(element string) string {
	t.elements = append(t.elements, element)
	return fmt.Sprintf("&%s[%d]", t.name, len(t.elements)-1)
}

// declaration returns the source of the array, or "" if it is empty.
func (t *table) declaration() string {
	if len(t.elements) == 0 {
		return ""
	}
	return fmt.Sprintf("\nvar %s = [...]labstall.%s{\n%s,\n}\n", t.name, t.elementType,
		strings.Join(t.elements, ",\n"))
}
