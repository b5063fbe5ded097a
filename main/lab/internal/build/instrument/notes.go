package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/scanner"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
)

// This file marks the lines that a report may quote: see stall.Note, which explains the kinds.

// A note is a stall.Note in the making.
type note struct {
	place
	end, until       token.Pos // end is that of the code to quote, if that may take several lines
	kind             string    // that of a handler is ""
	reads, on, calls keys
	plain            bool // see Note.Helper
}

// isHandler reports whether a method has the form of an RPC handler.
func isHandler(fn *ast.FuncDecl) bool {
	if fn.Recv == nil || !fn.Name.IsExported() || fn.Type.Results != nil ||
		fn.Type.Params.NumFields() != 2 {
		return false
	}
	_, pointer := fn.Type.Params.List[len(fn.Type.Params.List)-1].Type.(*ast.StarExpr)
	return pointer
}

// noteBegin marks the first line of the function at hand, which writes its parameters.
func (f *file) noteBegin() {
	n := note{place: place{f.fn.Name.Name, f.fn.Pos()}, kind: "begin", plain: true}
	if isHandler(f.fn) {
		n.kind = ""
	}
	for _, param := range parameters(f.fn.Recv, f.fn.Type.Params, f.fn.Type.Results) {
		n.on.add(f.localKey(param))
	}
	if !f.unnoted {
		f.noteOperation()
		f.insert(f.fn.Body.Lbrace+1, f.passes([]note{n}))
		f.noteRequest()
	}
}

// isHelper reports whether a function only computes a value in a few lines, not counting those
// that log. Its decisions matter only as a part of its caller's.
func (fn function) isHelper(body *ast.BlockStmt) bool {
	const few = 6 // statements
	statements, locks := 0, false
	ast.Inspect(body, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && isLocking(lastName(call.Fun)) {
			locks = true
		}
		s, ok := n.(ast.Stmt)
		if _, block := s.(*ast.BlockStmt); !ok || block {
			return true
		} else if fn.file.onlyLogs(s) {
			return false
		}
		statements++
		return true
	})
	own := *fn.FuncDecl
	own.Body = body
	isAPI := locks && fn.Name.IsExported() // as GetState is
	return fn.Type.Results != nil && statements <= few && !isAPI && !fn.file.effectOf(&own).acts
}

// notesOf returns the notes that precede a statement, and those that follow it. noteBranch adds
// those within.
func (f *file) notesOf(s ast.Stmt) (before, after []note) {
	_, isCase := s.(*ast.CaseClause)
	if _, isComm := s.(*ast.CommClause); isCase || isComm || f.unnoted || f.onlyLogs(s) {
		return nil, nil
	}
	if label, ok := s.(*ast.LabeledStmt); ok {
		return f.notesOf(label.Stmt)
	}
	if n, ok := f.opening(s); ok {
		before = append(before, n)
		_, returns := s.(*ast.ReturnStmt)
		if (n.kind == "wait" && returns) || (n.kind == "wait" || n.kind == "send") && goesOn(s) {
			after = append(after, note{place: n.place, kind: "resume"})
		}
	}
	if isSimple(s) {
		return before, append(after, f.writesIn(s)...)
	}
	return append(f.writesIn(s), before...), after
}

// opening returns the note that precedes a statement, if that communicates, returns, calls a
// function or may panic.
func (f *file) opening(s ast.Stmt) (n note, ok bool) {
	n = note{place: place{pos: s.Pos()}, end: f.endOf(s), kind: "enter",
		calls: f.called(s), plain: true}
	_, returns := s.(*ast.ReturnStmt)
	mayPanic := false
	inner := map[ast.Node]bool{}
	for part := range partsOf(s) {
		if x, ok := part.(ast.Expr); ok && !inner[x] {
			n.reads.add(f.reads(x)...)
			n.plain, n.until = n.plain && isPlain(x), max(n.until, x.End())
			for child := range ast.Preorder(x) {
				inner[child] = true
			}
		}
		switch x := part.(type) {
		case *ast.IndexExpr, *ast.SliceExpr, *ast.TypeAssertExpr, *ast.StarExpr:
			mayPanic = true
		case *ast.UnaryExpr:
			if x.Op == token.ARROW && (goesOn(s) || returns || f.decides(s)) { // a note follows
				n.kind, n.what, n.on = "wait", "a receive", keys{lastName(x.X)}
			}
		case *ast.CallExpr:
			mayPanic = mayPanic || fatal.MatchString(lastName(x.Fun))
			f.describeCall(&n, x)
		}
	}
	switch s := s.(type) {
	case *ast.ReturnStmt:
		if n.kind == "enter" {
			n.kind = "return"
		}
		// An accessor would be in every report.
		n.plain = n.plain || (f.helper && !returnsOnly(f.fn, "bool") &&
			!slices.ContainsFunc(s.Results, f.refers))
		if s.Results == nil {
			n.reads = f.reads(parameters(f.fn.Type.Results)...)
		}
	case *ast.SendStmt:
		n.kind, n.what, n.reads = "wait", "a send", f.reads(s.Value)
	case *ast.SelectStmt:
		f.describeSelect(&n, s)
	case *ast.RangeStmt:
		if _, ok := f.typeOf(s.X).Underlying().(*types.Map); ok && f.dependsOnOrder(s) {
			n.kind, n.plain = "range", false
		}
	}
	return n, n.kind != "enter" || n.calls != nil || mayPanic || n.what == "close"
}

// describeCall adds a call to the note of its statement.
func (f *file) describeCall(n *note, call *ast.CallExpr) {
	name := lastName(call.Fun)
	of := wholeOf(call.Fun)
	_, own := f.callee(call)
	method := !own && of != nil && f.packageOf(of) == ""
	args := call.Args
	if name == "Call" && len(args) == 4 { // the client of 2025 takes the server first
		args = args[1:]
	}
	switch {
	case method && len(args) > 0 && len(args) == sendsWith[name]:
		n.kind, n.what, n.reads = "send", "", f.reads(args[1])
		if v := f.info.Types[args[0]].Value; v != nil && v.Kind() == constant.String {
			n.what = constant.StringVal(v)
		}
		v := f.variable(root(args[1]))
		n.plain = v != nil && v.Kind() == types.ParamVar
	case method && args == nil && name == "Wait" && f.forEffect[call]:
		n.kind, n.what, n.on = "wait", name, keys{lastName(of)}
	case method && args == nil && (name == "Signal" || name == "Broadcast"):
		n.kind, n.on = "signal", keys{lastName(of)}
	case name == "close" && of == nil && !own:
		n.what = name
	case n.kind == "enter" && f.effectOfCall(call, f.forEffect[call]).acts:
		n.what = cmp.Or(n.what, name)
		n.on.add(name + "#")
	}
}

// sendsWith has the methods of labrpc.ClientEnd that send a message, and their numbers of
// arguments.
var sendsWith = map[string]int{"Send": 2, "Call": 3, "Do": 3, "Go": 4, "Begin": 4}

// describeSelect completes the note of a select. One that has a default can only signal.
func (f *file) describeSelect(n *note, s *ast.SelectStmt) {
	n.kind, n.what = "wait", "select"
	var sends keys
	for _, clause := range s.Body.List {
		switch comm := clause.(*ast.CommClause).Comm.(type) {
		case nil:
			n.kind = "signal"
		case *ast.SendStmt:
			n.pos = comm.Pos()
			sends.add(lastName(comm.Chan))
			n.reads.add(f.reads(comm.Value)...)
		default:
			receive, _ := f.opening(comm)
			n.on.add(receive.on...)
		}
	}
	if n.kind == "signal" {
		n.on = sends
	}
}

// writesIn returns the notes for what a statement writes outside of its blocks.
func (f *file) writesIn(s ast.Stmt) (all []note) {
	for part := range partsOf(s) {
		if _, loop := part.(*ast.RangeStmt); !loop {
			for _, n := range f.writeNotes(part) {
				n.calls = f.called(part)
				all = append(all, n)
			}
		}
	}
	return all
}

// called returns the names of the functions that a node calls, and that may have notes.
func (f *file) called(n ast.Node) (names keys) {
	for _, call := range callsIn(n) {
		name := lastName(call.Fun)
		of := wholeOf(call.Fun)
		if (f.callees(call) != nil || (of != nil && f.packageOf(of) != "time")) &&
			!isLocking(name) && !stopping.MatchString(name) {
			names.add(name)
		}
		if f.callsFuncValue(call) {
			names.add("func")
		}
	}
	return names
}

func (f *file) callsFuncValue(call *ast.CallExpr) bool {
	switch fun := ast.Unparen(call.Fun).(type) {
	case *ast.FuncLit:
		return true
	case *ast.SelectorExpr:
		return f.variable(fun.Sel) != nil
	}
	return f.variable(root(call.Fun)) != nil
}

// passes returns statements that record that notes were reached.
func (f *file) passes(notes []note) (text string) {
	for _, n := range notes {
		text += "labstall.Pass(" + f.note(n) + "); "
	}
	return text
}

// note adds a note, and returns an expression for it.
func (f *file) note(n note) string {
	at := f.fset.Position(n.pos)
	f.notes = append(f.notes, fmt.Sprintf(
		"{Place: labstall.Place{What: %q, File: %q, Line: %d, Code: %.1000q}, Package: %q, "+
			"Func: %q, Handler: %t, Kind: %q, Helper: %t, Until: %d, Reads: %q, Calls: %q, "+
			"On: %q},\n",
		n.what, filepath.Base(at.Filename), at.Line, f.code(n.pos, max(n.pos, n.end)), f.Name.Name,
		f.fn.Name.Name, n.kind == "", n.kind, n.plain, f.fset.Position(n.until).Line,
		strings.Join(n.reads, " "), strings.Join(n.calls, " "), strings.Join(n.on, " ")))
	return fmt.Sprintf("&%sNotes[%d]", f.table, len(f.notes)-1)
}

// endOf returns the end of a node if a report quotes all of it: it has a few lines, and no block.
func (f *file) endOf(n ast.Node) token.Pos {
	const few = 3
	for inner := range ast.Preorder(n) {
		if _, block := inner.(*ast.BlockStmt); block || f.line(n.End())-f.line(n.Pos()) >= few {
			return token.NoPos
		}
	}
	return n.End()
}

// line returns the number of a position's line in f.lines.
func (f *file) line(pos token.Pos) int { return f.fset.PositionFor(pos, f.copied).Line }

// code returns the lines from one position to another as one line, without their comments.
func (f *file) code(from, to token.Pos) string {
	var parts []string
	for n := f.line(from); n <= min(f.line(to), len(f.lines)); n++ {
		if part := strings.TrimSpace(withoutComment(f.lines[n-1])); part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, " ")
}

// withoutComment returns a line up to its //.
func withoutComment(line string) string {
	if !strings.Contains(line, "//") {
		return line
	}
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(line))
	s.Init(file, []byte(line), nil, scanner.ScanComments)
	for {
		switch pos, kind, text := s.Scan(); {
		case kind == token.EOF:
			return line
		case kind == token.COMMENT && strings.HasPrefix(text, "//"):
			return line[:file.Offset(pos)]
		}
	}
}
