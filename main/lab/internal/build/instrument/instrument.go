// Package instrument adds sites to Go source at which a goroutine may stall: see package
// labrpc/labtest/stall. Sites go by syntax alone. One too many does no harm, since a real
// goroutine can be descheduled anywhere. It also marks the lines that a report may quote and
// the blocks that a seed may miss, and sends printed lines into the trace. No line changes its
// number.
package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// The packages that instrumented code imports.
const (
	stallPackage = "6.824/labrpc/labtest/stall"
	syncPackage  = "6.824/labrpc/labtest/standin/sync"
)

// A version of the kit can record indices if this package has this file.
const (
	JournalPackage = "6.824/labrpc/labtest/internal/stalls"
	IndexFile      = "index.go"
)

// A Detail says how much a package records for reports.
type Detail int

// The levels of detail.
const (
	NoNotes Detail = iota // for a package that is provided to the user's code
	Notes
	Indices // see indices.go
)

// Package instruments the files of a package, by path, and returns those that have changed. Unless
// blocks is nil, it marks the package's blocks, and appends them to those of the binary so far.
func Package(sources map[string][]byte, blocks *[]Block, detail Detail) (map[string][]byte,
	error) {
	fset := token.NewFileSet()
	var files []*file
	generic := map[string]bool{}
	for i, path := range slices.Sorted(maps.Keys(sources)) {
		syntax, err := edit.Parse(fset, path, sources[path])
		if err != nil {
			return nil, err
		}
		for _, decl := range syntax.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Type.TypeParams != nil {
				generic[f.Name.Name] = true
			}
		}
		files = append(files, &file{File: syntax, fset: fset, path: path, text: sources[path],
			generic: generic, table: fmt.Sprint("labSites", i), imports: map[string]string{},
			selected: map[*ast.SendStmt]string{}, detail: detail})
	}
	changed := map[string][]byte{}
	own := ownPrints(files)
	channels := channelsOf(files)
	for _, f := range files {
		f.durableLocks()
	}
	analyze(files)
	for _, f := range files {
		f.channelNames = channels
		f.instrument(blocks)
		f.prints(own)
		if len(f.edits) > 0 {
			changed[f.path] = f.result()
		}
	}
	return changed, nil
}

// A file is one that is being instrumented.
type file struct {
	*ast.File
	*program
	fset    *token.FileSet
	path    string
	text    []byte
	lines   []string          // as the author wrote them
	copied  bool              // lines are those of another file
	imports map[string]string // paths by name
	generic map[string]bool   // the package's functions with type parameters
	detail  Detail

	edits []edit.Edit
	table string   // the variable that holds the sites
	sites []string // its elements
	notes []string // those of a second table: see notes.go

	receives     []string                 // those of a third table: see channels.go
	selected     map[*ast.SendStmt]string // the wrappers of the sends in selects
	channelNames map[string]bool          // of the package

	fn      *ast.FuncDecl // the function at hand
	body    *ast.BlockStmt
	locals  map[string]ast.Expr // its variables: see declaredIn
	first   int                 // the index of its first site
	unnoted bool                // its lines get no notes
	helper  bool                // see isHelper

	// Where the last call or receive of the statements so far ends, and the last constant.
	lastCall, lastConst token.Pos
}

func (f *file) insert(at token.Pos, text string) {
	if text != "" {
		f.edits = append(f.edits, edit.Insert(at, text))
	}
}

func (f *file) instrument(blocks *[]Block) {
	original := f.text
	if name := f.fset.Position(f.Package).Filename; name != f.path { // a copy with a //line
		if text, err := os.ReadFile(name); err == nil {
			original, f.copied = text, true
		}
	}
	f.lines = strings.Split(string(original), "\n")
	if isTester(f.path) {
		return
	}
	if blocks != nil { // first, since a mark precedes all other edits at its position
		f.markBlocks(blocks)
	}
	f.emptyLoops()
	uninstrumented := len(f.edits)
	for _, decl := range f.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil && !exempt(fn) {
			f.fn, f.unnoted = fn, f.detail == NoNotes || f.loggers[fn] || isAboutKill(fn)
			f.noteBegin()
			for _, body := range mergedBodies(fn) { // a mutant has the same keys in any binary
				f.body, f.locals, f.first = body, declaredIn(fn), len(f.sites)
				f.helper = function{fn, f}.isHelper(body)
				ast.Inspect(body, f.visit)
			}
		}
	}
	if len(f.edits) > uninstrumented {
		f.insert(f.Name.End(), fmt.Sprintf("; import labstall %q", stallPackage))
	}
	if len(f.notes) > 0 {
		f.insert(f.FileEnd, fmt.Sprintf("\nvar %sNotes = [...]labstall.Note{\n%s}\n", f.table,
			strings.Join(f.notes, "")))
	}
	if len(f.receives) > 0 {
		f.insert(f.FileEnd, fmt.Sprintf("\nvar %sReceives = [...]labstall.Site{\n%s}\n", f.table,
			strings.Join(f.receives, "")))
	}
	if len(f.sites) > 0 {
		f.insert(f.FileEnd, fmt.Sprintf("\nvar %s = [...]labstall.Site{\n%s}\n", f.table,
			strings.Join(f.sites, "")))
	}
	if len(f.sites)+len(f.notes) > 0 {
		f.insert(f.FileEnd, "\nfunc init() { labstall.Enable() }\n")
	}
}

// durableLocks replaces package sync. Virtual time would stop for good if a goroutine waited for
// one of its locks while the holder stalls.
func (f *file) durableLocks() {
	for _, spec := range f.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		if path == "sync" || path == "6.824/raft/rafttest/adapt/sync" { // which only forwards
			path = syncPackage
			f.edits = append(f.edits,
				edit.Replace(spec.Path.Pos(), len(spec.Path.Value), strconv.Quote(path)))
		}
		name := filepath.Base(path)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		f.imports[name] = path
	}
	embedded := map[ast.Node]bool{}
	ast.Inspect(f.File, func(n ast.Node) bool {
		if s, ok := n.(*ast.StructType); ok {
			for _, field := range s.Fields.List {
				embedded[field.Type] = field.Names == nil
			}
		}
		if embedded[n] {
			return false // the field would change its name
		}
		x, ok := n.(*ast.SelectorExpr)
		if ok && x.Sel.Name == "Once" && f.imported(x.X) == syncPackage {
			f.insert(x.Sel.Pos(), "Durable")
		}
		return true
	})
}

// imported returns the path of the package that x names, "" if it names none.
func (f *file) imported(x ast.Expr) string {
	if id, ok := x.(*ast.Ident); ok {
		return f.imports[id.Name]
	}
	return ""
}

// isTester reports whether a file has tests, or is one of the course's testers.
func isTester(path string) bool {
	name := filepath.Base(path)
	dir := filepath.Base(filepath.Dir(path))
	return name == "test.go" || strings.HasSuffix(name, "_test.go") ||
		strings.HasSuffix(name, "_test_.go") || dir == "tester1" || dir == "kvtest1"
}

// exempt reports whether a function gets no sites.
func exempt(fn *ast.FuncDecl) bool {
	switch receiver(fn) {
	case "Persister", "config": // the course's disk and tester
		return true
	}
	// Package fmt calls these, perhaps only in a traced run. And the call of a small wrapper of a
	// lock is a site already, which says more than one inside.
	name := fn.Name.Name
	return name == "String" || name == "Error" ||
		(fn.Type.Results == nil && fn.Recv != nil && isLocking(name))
}

// isAboutKill reports whether a function kills its server, or only says whether that was done.
func isAboutKill(fn *ast.FuncDecl) bool {
	return fn.Name.Name == "Kill" || returnsOnly(fn, "bool") && stopping.MatchString(fn.Name.Name)
}

// receiver returns the name of a method's type, "" for a function.
func receiver(fn *ast.FuncDecl) (name string) {
	if fn.Recv != nil && len(fn.Recv.List) > 0 {
		ast.Inspect(fn.Recv.List[0].Type, func(n ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok && name == "" {
				name = id.Name
			}
			return true
		})
	}
	return name
}

// A place is a line, and what happens there.
type place struct {
	what string
	pos  token.Pos
}

// site adds a site before or after op, and returns an expression for it.
func (f *file) site(op place, after bool, other place) string {
	names := slices.DeleteFunc([]string{f.Name.Name, receiver(f.fn), f.fn.Name.Name},
		func(name string) bool { return name == "" })
	key := fmt.Sprintf("%s#%d", strings.Join(names, "."), len(f.sites)-f.first+1)
	f.sites = append(f.sites, fmt.Sprintf("{Key: %q, Func: %q, Op: %s, After: %t, Other: %s},\n",
		key, f.fn.Name.Name, f.literal(op), after, f.literal(other)))
	return fmt.Sprintf("&%s[%d]", f.table, len(f.sites)-1)
}

func (f *file) literal(p place) string {
	at := f.fset.Position(p.pos)
	return fmt.Sprintf("labstall.Place{What: %q, File: %q, Line: %d, Code: %.120q}", p.what,
		filepath.Base(at.Filename), at.Line, f.code(p.pos, p.pos))
}

// result returns the text with its edits.
func (f *file) result() []byte { return edit.Apply(f.edits, f.File, f.text) }
