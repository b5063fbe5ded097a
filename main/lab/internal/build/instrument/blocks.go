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

// This file inserts a coverage mark, a call such as labcover.Mark(7), at the start of each block,
// so that a report can name the code that no run has executed.

// CoverPackage is the package that code with coverage marks imports.
const CoverPackage = "6.824/labrpc/labtest/cover"

// A Block is a sequence of statements with one coverage mark. The number of the mark is the block's
// index among all blocks of its binary.
type Block struct {
	Spot
	Parent int      // the index of the enclosing or preceding block; -1 for a [Function]
	Guard  string   // the source of the condition that decides whether the block runs
	Size   int      // the number of statements with side effects, excluding nested blocks
	Uses   []string // the names that the block refers to outside of logging statements
	// Routine marks a block that is not worth reporting if it never runs. Such a block only logs,
	// asserts, returns early after an error, or shuts down a killed server.
	Routine bool
}

// A Spot identifies a block by its kind and its source position.
type Spot struct {
	Kind BlockKind
	Name string // the function's name, if Kind is Function
	File string // the path of the original source file
	Line int
}

// A BlockKind is the kind of syntax that a block belongs to.
type BlockKind int

// The kinds of blocks.
const (
	Function BlockKind = iota // the body of a declared function or method
	Literal                   // the body of a function literal
	Branch                    // the body of an if, an else, or a case
	Loop                      // the body of a loop
	Rest                      // the statements after one that may return or jump
)

var (
	// generatedNames matches the functions that package course has added, and init, which runs
	// before any test.
	generatedNames = regexp.MustCompile(`^(lab(loop|Init|Variable)\d+|init)$`)
	// shutdownPattern matches synonyms of Kill, and receives such as <-ctx.Done() and <-rf.quit.
	shutdownPattern = regexp.MustCompile(`(?i)^(close|stop|shutdown)$|` +
		`^<-.*(done\(\)|quit|stop|shutdown|close|exit)`)
	// errorCheckPattern matches conditions such as err != nil and d.Decode(&x) != nil.
	errorCheckPattern = regexp.MustCompile(`(\be|[eE]rr\w*|code\(.*\)) [!=]= nil|os\.Is|errors\.Is`)
)

// A blockMarker marks the blocks of one file.
type blockMarker struct {
	*file
	blocks []Block           // all blocks of the binary so far
	marked map[ast.Node]bool // the statements that already belong to a block
}

// markBlocks marks the file's blocks, and appends them to *blocks.
func (f *file) markBlocks(blocks *[]Block) {
	m := &blockMarker{file: f, blocks: *blocks, marked: map[ast.Node]bool{}}
	for _, fn := range f.declaredFunctions() {
		if fn.needsCoverage() {
			f.fn = fn.FuncDecl
			f.locals = declaredIn(fn.FuncDecl)
			b := Block{Spot: Spot{Kind: Function, Name: fn.Name.Name}, Parent: -1}
			m.markBody(b, fn, fn.Body.Lbrace, fn.Body.List)
		}
	}
	if len(m.blocks) > len(*blocks) {
		f.addImport("labcover", CoverPackage)
		f.insert(f.FileEnd, "\nfunc init() { labcover.Enable() }\n")
	}
	*blocks = m.blocks
}

// needsCoverage reports whether a function does more than log, format, compute a small value, or
// shut its server down.
func (fn function) needsCoverage() bool {
	name := fn.Name.Name
	shutsDown := killNames.MatchString(name) || shutdownPattern.MatchString(name)
	if shutsDown || generatedNames.MatchString(name) || isExempt(fn.FuncDecl) {
		return false
	}
	formats := returnsOnly(fn.FuncDecl, "string") && !fn.effect().hasSideEffect
	return !formats && !fn.file.loggers[fn.FuncDecl] && !fn.isHelper(fn.Body)
}

// markBody adds b as the block for body, and then adds the nested blocks. owner is the function,
// statement or clause that contains body, and opening is the position of the brace or colon before
// body.
func (m *blockMarker) markBody(b Block, owner ast.Node, opening token.Pos, body []ast.Stmt) {
	index := m.addBlock(b, owner.Pos(), opening+1, body)
	m.addStatements(index, body)
}

// addBlock appends a block, inserts its mark at markPos, and returns its index. Reports locate the
// block at reportPos.
func (m *blockMarker) addBlock(b Block, reportPos, markPos token.Pos, body []ast.Stmt) int {
	position := m.fset.Position(reportPos)
	b.File, b.Line = position.Filename, position.Line
	asserts := b.Kind != Function && slices.ContainsFunc(body, isFatalStatement)
	if asserts || !slices.ContainsFunc(body, m.hasOwnSideEffect) {
		b.Routine = true
	}
	index := len(m.blocks)
	m.blocks = append(m.blocks, b)
	m.insert(markPos, fmt.Sprintf(" labcover.Mark(%d); ", index))
	return index
}

// addStatements adds statements to the block with the given index. After a statement that may jump,
// it starts a block of kind [Rest].
func (m *blockMarker) addStatements(block int, list []ast.Stmt) {
	for i, s := range list {
		if i > 0 && m.startsRest(list[i-1], s) {
			rest := Block{Spot: Spot{Kind: Rest}, Parent: block, Routine: is[*ast.ReturnStmt](s)}
			if previous, ok := list[i-1].(*ast.IfStmt); ok {
				rest.Guard = types.ExprString(previous.Cond)
			}
			block = m.addBlock(rest, s.Pos(), s.Pos(), list[i:])
		}
		switch s.(type) {
		case *ast.AssignStmt, *ast.IncDecStmt, *ast.ExprStmt, *ast.SendStmt, *ast.GoStmt:
			if m.hasOwnSideEffect(s) {
				m.blocks[block].Size++
			}
		}
		if !m.onlyLogs(s) {
			ast.Inspect(s, func(n ast.Node) bool { return m.visit(block, n) })
		}
		m.marked[s] = true
	}
}

// startsRest reports whether s begins a block of kind [Rest]: the previous statement may jump, and
// ends on an earlier line.
func (m *blockMarker) startsRest(previous, s ast.Stmt) bool {
	if isClause(s) || is[*ast.LabeledStmt](s) { // a jump to s would skip a mark before it
		return false
	}
	return containsOutsideClosures(previous, isJump) && m.lineOf(previous.End()) < m.lineOf(s.Pos())
}

// visit adds a node's names to a block, or marks the node's body as a nested block. It reports
// whether the node's children still need a visit.
func (m *blockMarker) visit(block int, n ast.Node) bool {
	if m.marked[n] {
		return false
	}
	switch n := n.(type) {
	case *ast.IfStmt:
		m.markIfBranch(block, n, n.Body, n.Cond)
		if elseBody, ok := n.Else.(*ast.BlockStmt); ok {
			m.markIfBranch(block, elseBody, elseBody, n.Cond)
		}
	case *ast.CaseClause:
		m.markBody(m.branchBlock(block, n.Body, n.List...), n, n.Colon, n.Body)
	case *ast.CommClause:
		var conditions []ast.Expr
		if receive, ok := n.Comm.(*ast.ExprStmt); ok {
			conditions = append(conditions, receive.X)
		}
		m.markBody(m.branchBlock(block, n.Body, conditions...), n, n.Colon, n.Body)
	case *ast.ForStmt:
		m.markBraces(loopBlock(block, n.Cond), n, n.Body)
	case *ast.RangeStmt:
		m.markBraces(loopBlock(block, n.X), n, n.Body)
	case *ast.FuncLit:
		m.markBraces(Block{Spot: Spot{Kind: Literal}, Parent: block}, n, n.Body)
	case *ast.BlockStmt:
		m.addStatements(block, n.List)
		return false
	case *ast.Ident, *ast.BasicLit:
		m.blocks[block].Uses = append(m.blocks[block].Uses, m.namesIn(n)...)
	}
	return true
}

// markBraces is markBody for a body in braces.
func (m *blockMarker) markBraces(b Block, owner ast.Node, body *ast.BlockStmt) {
	m.markBody(b, owner, body.Lbrace, body.List)
	m.marked[body] = true
}

// markIfBranch marks one branch of an if statement with the condition cond.
func (m *blockMarker) markIfBranch(parent int, owner ast.Node, body *ast.BlockStmt, cond ast.Expr) {
	b := m.branchBlock(parent, body.List, cond)
	if m.isTrivialCondition(cond) {
		b.Routine = true
	}
	m.markBraces(b, owner, body)
}

// loopBlock returns the block for a loop's body. guard is its condition or operand, or nil.
func loopBlock(parent int, guard ast.Expr) Block {
	b := Block{Spot: Spot{Kind: Loop}, Parent: parent}
	if guard != nil {
		b.Guard = types.ExprString(guard)
	}
	return b
}

// branchBlock returns the block for a branch, given the conditions that lead into it.
func (m *blockMarker) branchBlock(parent int, body []ast.Stmt, conditions ...ast.Expr) Block {
	b := Block{Spot: Spot{Kind: Branch}, Parent: parent}
	for _, cond := range conditions {
		text := types.ExprString(cond)
		b.Guard += text + " "
		checksKillOrError := killNames.MatchString(text) || errorCheckPattern.MatchString(text)
		isEarlyExit := checksKillOrError && !m.changesState(body)
		if isEarlyExit || shutdownPattern.MatchString(text) {
			b.Routine = true
		}
	}
	return b
}

// changesState reports whether statements assign to state, or call a function of the package that
// has side effects.
func (m *blockMarker) changesState(list []ast.Stmt) bool {
	return containsNode(&ast.BlockStmt{List: list}, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			return slices.ContainsFunc(m.possibleCallees(call),
				func(fn function) bool { return fn.effect().hasSideEffect })
		}
		return m.mayAssignState(n)
	})
}

// namesIn returns the name of an identifier, or the text after the last dot of a string literal, so
// that "Raft.Vote" mentions Vote. For a package-level name, it adds the names in its initializer.
func (m *blockMarker) namesIn(n ast.Node) []string {
	nodes := []ast.Node{n}
	if id, ok := n.(*ast.Ident); ok && m.globalValues[id.Name] != nil {
		nodes = slices.AppendSeq(nodes, ast.Preorder(m.globalValues[id.Name]))
	}
	var names []string
	for _, node := range nodes {
		switch node := node.(type) {
		case *ast.Ident:
			names = append(names, node.Name)
		case *ast.BasicLit:
			if node.Kind == token.STRING {
				afterDot := node.Value[strings.LastIndex(node.Value, ".")+1:]
				names = append(names, strings.Trim(afterDot, "\"`"))
			}
		}
	}
	return names
}

// hasOwnSideEffect reports whether a statement has a side effect, and was written by the user
// rather than generated by package course.
func (m *blockMarker) hasOwnSideEffect(s ast.Stmt) bool {
	call := callOf(s)
	isGenerated := call != nil && generatedNames.MatchString(rootName(call.Fun))
	return !isGenerated && m.effectOf(s).hasSideEffect
}

// isFatalStatement reports whether a statement panics or exits.
func isFatalStatement(s ast.Stmt) bool {
	call := callOf(s)
	return call != nil && isFatalCall(call)
}
