package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// This file marks the blocks of the code, so that a seed can tell which of them it has run.

// CoverPackage is the package that marked code imports.
const CoverPackage = "6.824/labrpc/labtest/cover"

// A Block is a list of statements. Its index among those of its binary is the number of its mark.
type Block struct {
	Spot
	Parent int      // the block that it is in or follows; -1 for a [Function]
	Guard  string   // the code that decides whether it runs
	Size   int      // its statements that act, without those of other blocks
	Uses   []string // the names that these and its other statements mention, unless they only log
	// Routine says that nobody needs to hear if it has not run: it only logs, asserts, gives up
	// after an error, or ends a killed server.
	Routine bool
}

// A Spot is where a block begins.
type Spot struct {
	Kind BlockKind
	Name string // of a [Function]
	File string // the path of the author's file
	Line int
}

// A BlockKind says what a block is the body of.
type BlockKind int

// The kinds of blocks.
const (
	Function BlockKind = iota // a declared function or method
	Literal                   // a function literal
	Branch                    // an if, an else, or a case
	Loop
	Rest // the statements after one that may jump
)

var (
	// generated matches the names that package course has added, and init, which no seed runs.
	generated = regexp.MustCompile(`^(lab(loop|Init|Variable)\d+|init)$`)
	// ending matches the other names of Kill, and the channels that tell of it.
	ending = regexp.MustCompile(`(?i)^(close|stop|shutdown)$|` +
		`^<-.*(done\(\)|quit|stop|shutdown|close|exit)`)
	// failing matches a test for an error.
	failing = regexp.MustCompile(`(\be|[eE]rr\w*|code\(.*\)) [!=]= nil|os\.Is|errors\.Is`)
)

// A marker marks the blocks of a file.
type marker struct {
	*file
	blocks *[]Block
}

// markBlocks marks the functions of a file that matter, and appends their blocks.
func (f *file) markBlocks(blocks *[]Block) {
	before := len(*blocks)
	for _, decl := range f.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil && (function{fn, f}).matters() {
			f.fn, f.locals = fn, declaredIn(fn)
			marker{f, blocks}.body(Block{Spot: Spot{Name: fn.Name.Name}, Parent: -1}, fn, fn.Body)
		}
	}
	if len(*blocks) > before {
		f.insert(f.Name.End(), fmt.Sprintf("; import labcover %q", CoverPackage))
		f.insert(f.FileEnd, "\nfunc init() { labcover.Enable() }\n")
	}
}

// matters reports whether a function does more than log, format, compute a small value, or stop.
func (fn function) matters() bool {
	name := fn.Name.Name
	return !exempt(fn.FuncDecl) && !fn.file.loggers[fn.FuncDecl] && !fn.isHelper(fn.Body) &&
		!(returnsOnly(fn.FuncDecl, "string") && !fn.effect().acts) &&
		!stopping.MatchString(name) && !ending.MatchString(name) && !generated.MatchString(name)
}

// body adds the block that is the body of a node.
func (m marker) body(b Block, of ast.Node, body *ast.BlockStmt) {
	m.statements(m.add(b, of.Pos(), body.Lbrace+1, body.List), body.List)
}

// add adds the block of some statements with a mark at a position, and returns its index.
func (m marker) add(b Block, named, at token.Pos, list []ast.Stmt) int {
	where := m.fset.Position(named)
	b.File, b.Line = where.Filename, where.Line
	asserts := b.Kind != Function && slices.ContainsFunc(list, isFatal)
	b.Routine = b.Routine || asserts || !slices.ContainsFunc(list, m.acts)
	m.insert(at, fmt.Sprintf(" labcover.Mark(%d); ", len(*m.blocks)))
	*m.blocks = append(*m.blocks, b)
	return len(*m.blocks) - 1
}

// statements adds statements to the block with an index.
func (m marker) statements(in int, list []ast.Stmt) {
	for i, s := range list {
		switch s.(type) {
		case *ast.CaseClause, *ast.CommClause, *ast.LabeledStmt: // a jump would miss the mark
		default:
			if i > 0 && jumps(list[i-1]) && m.line(list[i-1].End()) < m.line(s.Pos()) {
				_, onlyReturns := s.(*ast.ReturnStmt)
				rest := Block{Spot: Spot{Kind: Rest}, Parent: in, Routine: onlyReturns}
				if before, ok := list[i-1].(*ast.IfStmt); ok {
					rest.Guard = types.ExprString(before.Cond)
				}
				in = m.add(rest, s.Pos(), s.Pos(), list[i:])
			}
		}
		switch s.(type) {
		case *ast.AssignStmt, *ast.IncDecStmt, *ast.ExprStmt, *ast.SendStmt, *ast.GoStmt:
			if m.acts(s) {
				(*m.blocks)[in].Size++
			}
		}
		if !m.onlyLogs(s) {
			m.scan(in, s)
		}
	}
}

// scan adds the names and the inner blocks of a statement to the block with an index.
func (m marker) scan(in int, s ast.Stmt) {
	inner := func(kind BlockKind) Block { return Block{Spot: Spot{Kind: kind}, Parent: in} }
	done := map[ast.Node]bool{}
	branch := func(b Block, of ast.Node, opening token.Pos, list []ast.Stmt, guards ...ast.Expr) {
		m.statements(m.add(m.guarded(b, list, guards), of.Pos(), opening+1, list), list)
		for _, s := range list {
			done[s] = true
		}
	}
	body := func(kind BlockKind, of ast.Node, body *ast.BlockStmt, guard ast.Expr) {
		b := inner(kind)
		if guard != nil {
			b.Guard = types.ExprString(guard)
		}
		m.body(b, of, body)
		done[body] = true
	}
	ast.Inspect(s, func(n ast.Node) bool {
		if done[n] {
			return false
		}
		switch n := n.(type) {
		case *ast.IfStmt:
			b := inner(Branch)
			b.Routine = m.isRoutine(n.Cond)
			branch(b, n, n.Body.Lbrace, n.Body.List, n.Cond)
			if other, ok := n.Else.(*ast.BlockStmt); ok {
				branch(b, other, other.Lbrace, other.List, n.Cond)
				done[other] = true
			}
			done[n.Body] = true
		case *ast.CaseClause:
			branch(inner(Branch), n, n.Colon, n.Body, n.List...)
		case *ast.CommClause:
			var received []ast.Expr
			if s, ok := n.Comm.(*ast.ExprStmt); ok {
				received = append(received, s.X)
			}
			branch(inner(Branch), n, n.Colon, n.Body, received...)
		case *ast.ForStmt:
			body(Loop, n, n.Body, n.Cond)
		case *ast.RangeStmt:
			body(Loop, n, n.Body, n.X)
		case *ast.FuncLit:
			body(Literal, n, n.Body, nil)
		case *ast.BlockStmt:
			m.statements(in, n.List)
			return false
		case *ast.Ident, *ast.BasicLit:
			(*m.blocks)[in].Uses = append((*m.blocks)[in].Uses, m.namesIn(n)...)
		}
		return true
	})
}

// guarded completes a branch with the conditions that lead into it.
func (m marker) guarded(b Block, list []ast.Stmt, conditions []ast.Expr) Block {
	for _, x := range conditions {
		text := types.ExprString(x)
		b.Guard += text + " "
		b.Routine = b.Routine || ending.MatchString(text) ||
			((stopping.MatchString(text) || failing.MatchString(text)) && !m.changesState(list))
	}
	return b
}

// changesState reports whether statements assign to a field, or call a function of the package
// that acts.
func (m marker) changesState(list []ast.Stmt) bool {
	for n := range ast.Preorder(&ast.BlockStmt{List: list}) {
		call, ok := n.(*ast.CallExpr)
		if (ok && slices.ContainsFunc(m.callees(call), func(fn function) bool {
			return fn.effect().acts
		})) || m.writesState(n) {
			return true
		}
	}
	return false
}

// namesIn returns the names in an identifier or a literal: "Raft.Vote" has Vote. A constant or a
// variable of the package also has those in its value.
func (m marker) namesIn(n ast.Node) (names []string) {
	nodes := []ast.Node{n}
	if id, ok := n.(*ast.Ident); ok && m.values[id.Name] != nil {
		nodes = slices.AppendSeq(nodes, ast.Preorder(m.values[id.Name]))
	}
	for _, n := range nodes {
		if id, ok := n.(*ast.Ident); ok {
			names = append(names, id.Name)
		} else if text, ok := n.(*ast.BasicLit); ok && text.Kind == token.STRING {
			names = append(names, strings.Trim(text.Value[strings.LastIndex(text.Value, ".")+1:],
				"\"`"))
		}
	}
	return names
}

// acts reports whether a statement of the author's acts: see [effect].
func (m marker) acts(s ast.Stmt) bool {
	call := callOf(s)
	return m.effectOf(s).acts && (call == nil || !generated.MatchString(rootName(call.Fun)))
}

// isFatal reports whether a statement panics or exits.
func isFatal(s ast.Stmt) bool {
	call := callOf(s)
	return call != nil && fatal.MatchString(lastName(call.Fun))
}

// callOf returns the call that a statement consists of, or nil.
func callOf(s ast.Stmt) (call *ast.CallExpr) {
	if s, ok := s.(*ast.ExprStmt); ok {
		call, _ = s.X.(*ast.CallExpr)
	}
	return call
}

// jumps reports whether a statement contains a return, a break or the like, outside of function
// literals.
func jumps(s ast.Stmt) (found bool) {
	ast.Inspect(s, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.ReturnStmt, *ast.BranchStmt:
			found = true
		case *ast.FuncLit:
			return false
		}
		return !found
	})
	return found
}
