package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// This file marks the lines that a report may quote: see stall.Note, which explains the kinds.

// A note is a stall.Note in the making.
type note struct {
	place
	end  token.Pos // of the code to quote, if that may take several lines
	kind string    // that of a handler is ""
	inputs
	on     []string
	until  token.Pos
	origin ast.Node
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

// noteHandler marks the first line of an RPC handler.
func (f *file) noteHandler(fn *ast.FuncDecl) {
	if isHandler(fn) {
		f.fn, f.helper = fn, false
		f.pass(fn.Body.Lbrace+1, note{place: place{fn.Name.Name, fn.Pos()}})
	}
}

// The names of the functions that save state, and of those that read it back.
var (
	storing = regexp.MustCompile(`(?i)^(persist|save|snapshot$|encode|marshal)`)
	loading = regexp.MustCompile(`(?i)^(read(persist|snap|raft)|restore|decode|unmarshal)`)
)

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

// noteVerdicts marks where a predicate returns the value of an expression.
func (f *file) noteVerdicts() {
	if f.logger || !returnsOnly(f.fn, "bool") || stopping.MatchString(f.fn.Name.Name) {
		return
	}
	ast.Inspect(f.body, func(n ast.Node) bool {
		if r, ok := n.(*ast.ReturnStmt); ok && len(r.Results) == 1 {
			_, plain := r.Results[0].(*ast.Ident)
			if x := r.Results[0]; !plain && !f.isRoutine(x) {
				f.wrap(x, "If", f.note(f.decision("verdict", x, r)))
			}
		}
		_, closure := n.(*ast.FuncLit)
		return !closure
	})
}

// noteStatement marks a statement that assigns to fields, saves state or reads it back, calls a
// function that acts, waits, signals, makes an RPC, or returns from an exported method.
func (f *file) noteStatement(s ast.Stmt) {
	if f.logger || f.helper {
		return
	}
	mark := func(kind, what string, in inputs, on ...string) {
		f.pass(s.Pos(), note{place: place{what, s.Pos()}, kind: kind, inputs: in, on: on})
	}
	calls := callsIn(s)
	if i := slices.IndexFunc(calls, func(c *ast.CallExpr) bool {
		return storageCall(c) != ""
	}); i >= 0 {
		mark("call", storageCall(calls[i]), f.inputsOf(asNodes(calls[i].Args)...))
	}
	for _, call := range calls {
		if slices.ContainsFunc(f.callees(call), func(fn function) bool {
			return fn.effect().acts && !exempt(fn.FuncDecl)
		}) {
			mark("enter", lastName(call.Fun), inputs{})
		}
	}
	if method, ok := sentTo(s); ok {
		mark("send", method, inputs{})
	}
	for _, x := range targetsOf(s) {
		if kind, what := f.target(x); kind != "" {
			mark(kind, what, f.inputsOf(valuesOf(s)...))
		}
	}
	if waits, signals := rendezvous(s); signals != nil {
		mark("signal", "", inputs{}, signals...)
	} else if op, _ := f.operationIn(s); waits != nil {
		mark("wait", op.what, inputs{}, waits...)
	}
	// The first note after a reply shows which goroutine has made the call.
	if op, ok := f.operationIn(s); ok && op.what == "Call" && goesOn(s) {
		f.insert(s.End(), "; labstall.Pass("+f.note(note{place: op.place, kind: "resume"})+")")
	}
	switch s := s.(type) {
	case *ast.ReturnStmt:
		if len(s.Results) > 0 && f.fn.Name.IsExported() {
			mark("return", "", inputs{})
		}
	case *ast.SendStmt:
		mark("wait", "a send", f.inputsOf(s.Value))
	case *ast.RangeStmt:
		if f.isMap(s.X) && f.dependsOnOrder(s) {
			mark("range", "", inputs{})
		}
	}
}

// inputsOf is [function.inputsOf] for the function at hand.
func (f *file) inputsOf(nodes ...ast.Node) inputs {
	return function{f.fn, f}.inputsOf(f.locals, nodes...)
}

// valuesOf returns the right-hand side of an assignment.
func valuesOf(s ast.Stmt) []ast.Node {
	if s, ok := s.(*ast.AssignStmt); ok {
		return asNodes(s.Rhs)
	}
	return nil
}

// target returns the kind of the note for an assignment to x, and the name of what changes. The
// kind is "" for a plain variable.
func (f *file) target(x ast.Expr) (kind, what string) {
	_, element := x.(*ast.IndexExpr)
	root := rootName(x)
	if what = fieldName(x); what == "" && !element {
		return "", ""
	}
	what = cmp.Or(what, fieldName(f.locals[root]), root) // the variable may stand for a field
	switch {
	case f.inMessage(x, f.locals):
		return "fill", what
	case isFresh(f.locals[root]) && !constructor.MatchString(f.fn.Name.Name):
		return "local", what
	}
	return "write", what
}

var constructor = regexp.MustCompile(`^(Start|Make|New)`)

// rendezvous returns the names of the condition variable or the channels on which a statement
// waits, and of those that it signals without waiting for a receiver.
func rendezvous(s ast.Stmt) (waits, signals []string) {
	switch s := s.(type) {
	case *ast.ExprStmt:
		switch x := s.X.(type) {
		case *ast.UnaryExpr:
			return []string{lastName(x.X)}, nil
		case *ast.CallExpr:
			switch method, _ := x.Fun.(*ast.SelectorExpr); lastName(x.Fun) {
			case "Wait":
				if method != nil {
					return []string{lastName(method.X)}, nil
				}
			case "Signal", "Broadcast":
				if method != nil && len(x.Args) == 0 {
					return nil, []string{lastName(method.X)}
				}
			}
		}
	case *ast.SelectStmt:
		var sends []string
		blocks := true
		for _, clause := range s.Body.List {
			switch comm := clause.(*ast.CommClause).Comm.(type) {
			case nil:
				blocks = false
			case *ast.SendStmt:
				sends = append(sends, lastName(comm.Chan))
			default:
				receives, _ := rendezvous(comm)
				waits = append(waits, receives...)
			}
		}
		if !blocks {
			return nil, sends
		}
	}
	return waits, nil
}

// storageCall returns the name of the method that is called, if that saves state or reads it back.
func storageCall(call *ast.CallExpr) string {
	name := fieldName(call.Fun)
	if storing.MatchString(name) && name != "PersistBytes" || loading.MatchString(name) {
		return name
	}
	return ""
}

// callsIn returns the calls that a statement makes at once, outside of its blocks.
func callsIn(s ast.Stmt) (calls []*ast.CallExpr) {
	ast.Inspect(s, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause, *ast.DeferStmt, *ast.GoStmt:
			return false
		case *ast.IfStmt:
			return n == s // the condition of an else branch may not be reached
		case *ast.CallExpr:
			calls = append(calls, n)
		}
		return true
	})
	return calls
}

// noteBranch marks the condition of an if or a loop, or the cases of a switch.
func (f *file) noteBranch(n ast.Node) {
	if f.logger {
		return
	}
	switch n := n.(type) {
	case *ast.IfStmt:
		kind := "if"
		if exits(n.Body.List) {
			kind = "exit"
		}
		branches := &ast.BlockStmt{List: []ast.Stmt{n.Body}}
		if n.Else != nil {
			branches.List = append(branches.List, n.Else)
		}
		if checksStorage(n) { // that nothing has gone wrong explains no failure
			f.pass(n.Body.Lbrace+1, f.decision(kind, n.Cond, n))
			return
		}
		// Branches may be empty because the author has commented out what they logged.
		if f.effectOf(branches).acts && !f.isRoutine(n.Cond) {
			f.wrap(n.Cond, "If", f.note(f.decision(kind, n.Cond, n)))
		}
	case *ast.ForStmt:
		if n.Post == nil && n.Cond != nil && !f.isRoutine(n.Cond) { // with Post, it counts
			f.wrap(n.Cond, "If", f.note(f.decision("if", n.Cond, n)))
		}
	case *ast.SwitchStmt:
		f.noteCases(n.Body)
	case *ast.TypeSwitchStmt:
		f.noteCases(n.Body)
	}
}

// checksStorage reports whether an if tests for an error, and either panics or has got that error
// from saving state or reading it back.
func checksStorage(s *ast.IfStmt) bool {
	test, ok := s.Cond.(*ast.BinaryExpr)
	if !ok || test.Op != token.NEQ || lastName(test.Y) != "nil" || len(s.Body.List) == 0 {
		return false
	}
	stores := func(c *ast.CallExpr) bool { return storageCall(c) != "" }
	panics := func(c *ast.CallExpr) bool { return fatal.MatchString(lastName(c.Fun)) }
	return slices.ContainsFunc(callsIn(s), stores) ||
		slices.ContainsFunc(callsIn(s.Body.List[len(s.Body.List)-1]), panics)
}

func (f *file) noteCases(body *ast.BlockStmt) {
	if !f.effectOf(body).acts {
		return
	}
	for _, s := range body.List {
		clause := s.(*ast.CaseClause)
		in := f.inputsOf(asNodes(clause.List)...)
		f.pass(clause.Colon+1, note{place: place{strings.Join(in.fields, " "), clause.Pos()},
			end: clause.Colon, kind: "if", inputs: inputs{calls: in.calls}, until: clause.End()})
	}
}

// decision returns the note of a condition. One such as !ok says nothing by itself, so it comes
// with the assignment to that variable.
func (f *file) decision(kind string, cond ast.Expr, of ast.Stmt) note {
	in := f.inputsOf(cond)
	n := note{place: place{strings.Join(in.fields, " "), cond.Pos()}, end: cond.End(), kind: kind,
		inputs: inputs{calls: in.calls}, until: of.End()}
	if not, ok := cond.(*ast.UnaryExpr); ok && not.Op == token.NOT {
		cond = not.X
	}
	if id, ok := cond.(*ast.Ident); ok {
		if s := definition(f.body, id.Name, id.Pos()); s != nil &&
			f.line(s.End()) < f.line(n.pos) {
			n.origin = s
		}
	}
	return n
}

// exits reports whether a block ends in a return.
func exits(list []ast.Stmt) (returns bool) {
	if len(list) > 0 {
		_, returns = list[len(list)-1].(*ast.ReturnStmt)
	}
	return returns
}

// pass inserts a statement at a position that records that a note was reached.
func (f *file) pass(at token.Pos, n note) { f.insert(at, "labstall.Pass("+f.note(n)+"); ") }

// note adds a note, and returns an expression for it.
func (f *file) note(n note) string {
	at, origin := f.fset.Position(n.pos), ""
	if n.origin != nil {
		origin = f.code(n.origin.Pos(), n.origin.Pos())
	}
	text := fmt.Sprintf("{Place: labstall.Place{What: %q, File: %q, Line: %d, Code: %.1000q}, "+
		"Package: %q, Func: %q, Handler: %t, Kind: %q, Helper: %t, Until: %d", n.what,
		filepath.Base(at.Filename), at.Line, f.code(n.pos, max(n.pos, n.end)), f.Name.Name,
		f.fn.Name.Name, n.kind == "", n.kind, f.helper, f.fset.Position(n.until).Line)
	for _, field := range [][2]string{{"Reads", strings.Join(n.fields, " ")},
		{"Calls", strings.Join(n.calls, " ")}, {"On", strings.Join(n.on, " ")},
		{"Origin", origin}} {
		if field[1] != "" {
			text += fmt.Sprintf(", %s: %q", field[0], field[1])
		}
	}
	f.notes = append(f.notes, text+"},\n")
	return fmt.Sprintf("&%sNotes[%d]", f.table, len(f.notes)-1)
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
