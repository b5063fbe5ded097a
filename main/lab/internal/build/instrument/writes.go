package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

// This file finds what a statement writes.

// A write gives a value to a variable, or to a part of one.
type write struct {
	target, value ast.Expr // value may be nil
	updates       bool     // the new value depends on the old one
	indirect      bool     // it changes the memory to which the target refers
}

// assignments returns the writes that a node makes by the syntax of an assignment.
func assignments(n ast.Node) (all []write) {
	value := func(list []ast.Expr, i int) ast.Expr {
		if len(list) == 0 {
			return nil
		}
		return list[min(i, len(list)-1)]
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, x := range n.Lhs {
			all = append(all, write{target: x, value: value(n.Rhs, i),
				updates: n.Tok != token.ASSIGN && n.Tok != token.DEFINE})
		}
	case *ast.ValueSpec:
		for i, x := range n.Names {
			all = append(all, write{target: x, value: value(n.Values, i)})
		}
	case *ast.IncDecStmt:
		all = []write{{target: n.X, updates: true}}
	case *ast.RangeStmt:
		for _, x := range []ast.Expr{n.Key, n.Value} {
			if x != nil {
				all = append(all, write{target: x, value: n.X})
			}
		}
	}
	return all
}

// Calls of the language and its libraries, whose code is not at hand.
var (
	changesFirst = regexp.MustCompile(`^(delete|clear|copy|maps\.(Copy|Insert|DeleteFunc)|` +
		`slices\.(Sort(Func|StableFunc)?|Reverse)|heap\.\w+|atomic\.[^L]\w+|` +
		`sort\.(Ints|Strings|Float64s|Slice|SliceStable|Sort|Stable))$`)
	changesLast     = regexp.MustCompile(`^(Decode|Unmarshal)$`)
	changesReceiver = regexp.MustCompile(`^(Store|Swap|CompareAnd\w+|LoadOrStore|LoadAndDelete|` +
		`Add|And|Or|Delete|Clear|Reset|Stop|Truncate|(Push|Insert|Move|Write)\w*|Remove)$`)
)

// writesOf returns the writes of one node, without those of its children.
func (f *file) writesOf(n ast.Node) []write {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return assignments(n)
	}
	var changed []ast.Expr
	name := lastName(call.Fun)
	method := wholeOf(call.Fun)
	switch fn, own := f.callee(call); {
	case own:
		args := call.Args
		if fn.Recv != nil {
			args = append([]ast.Expr{method}, args...)
		}
		for i, param := range parameters(fn.Recv, fn.Type.Params) {
			if i < len(args) && fn.changes(param) &&
				(!f.holdsState(param) || f.stateOf(args[i], true) == nil) {
				changed = append(changed, args[i])
			}
		}
	case len(call.Args) > 0 && changesFirst.MatchString(types.ExprString(call.Fun)):
		changed = call.Args[:1]
	case len(call.Args) > 0 && changesLast.MatchString(name):
		changed = call.Args[len(call.Args)-1:]
	case method != nil && changesReceiver.MatchString(name):
		// The Add of a time only returns a value.
		if _, counts := f.operation(call); name != "Add" || counts || f.forEffect[call] {
			changed = []ast.Expr{method}
		}
	}
	var all []write
	for _, x := range changed {
		all = append(all, write{target: x, value: call, indirect: true})
	}
	return all
}

// callee returns the function of the package that a call is known to be of.
func (f *file) callee(call *ast.CallExpr) (function, bool) {
	name, _ := call.Fun.(*ast.Ident)
	if x, ok := call.Fun.(*ast.SelectorExpr); ok {
		name = x.Sel
	}
	for _, fn := range f.callees(call) {
		if used := f.info.Uses[name]; used != nil && used.Pos() == fn.Name.Pos() {
			return fn, true
		}
	}
	return function{}, false
}

// parameters returns the names that lists declare, with _ for those that have none.
func parameters(lists ...*ast.FieldList) (all []ast.Expr) {
	for _, list := range lists {
		for i := 0; list != nil && i < len(list.List); i++ {
			if list.List[i].Names == nil {
				all = append(all, ast.NewIdent("_"))
			}
			for _, name := range list.List[i].Names {
				all = append(all, name)
			}
		}
	}
	return all
}

// changes reports whether a function writes to the memory to which its parameter refers.
func (fn function) changes(param ast.Expr) bool {
	f := fn.file
	if _, known := f.changed[param]; !known && f.refers(param) && f.variable(param) != nil {
		f.changed[param] = false // for a recursive call
		for n := range ast.Preorder(fn.Body) {
			if slices.ContainsFunc(f.writesOf(n), func(w write) bool {
				return f.variable(root(w.target)) == f.variable(param) &&
					(w.indirect || wholeOf(w.target) != nil)
			}) {
				f.changed[param] = true
			}
		}
	}
	return f.changed[param]
}

// writesState reports whether a node may assign to state, or delete from it. Sites depend on that,
// so any field or element counts, except those of messages and of new local values.
func (f *file) writesState(n ast.Node) bool {
	return slices.ContainsFunc(targetsOf(n), func(x ast.Expr) bool {
		_, element := x.(*ast.IndexExpr)
		first := f.locals[rootName(x)]
		return (element || fieldName(x) != "") && !isFresh(first) && !f.inReply(x) &&
			!f.requests[typeName(first)]
	})
}

// mayWrite returns the keys of the state that the code between two positions of a function may
// write, and of the functions that it may call.
func (fn function) mayWrite(from, to token.Pos) (all keys) {
	f := fn.file
	ast.Inspect(fn.Body, func(n ast.Node) bool {
		if n == nil || n.Pos() < from || n.Pos() >= to {
			return n != nil && n.End() > from && n.Pos() < to
		}
		for _, w := range f.writesOf(n) {
			if v := f.stateOf(w.target, w.indirect); v != nil {
				all.add(f.stateKey(v))
			}
		}
		if call, ok := n.(*ast.CallExpr); ok && f.effectOfCall(call, f.forEffect[call]).acts {
			all.add(lastName(call.Fun) + "#")
			if callee, own := f.callee(call); own {
				all.add(callee.plainWrites()...)
			}
		}
		return true
	})
	return all
}

// plainWrites is [function.mayWrite] for the statements of a function that are in no branch.
func (fn function) plainWrites() keys {
	all, known := fn.file.written[fn]
	if !known {
		fn.file.written[fn] = nil // for a recursive call
		for _, s := range fn.Body.List {
			if isSimple(s) {
				all.add(fn.mayWrite(s.Pos(), s.End())...)
			}
		}
		fn.file.written[fn] = all
	}
	return all
}

// isSimple reports whether a statement has no block, and may be followed by another.
func isSimple(s ast.Stmt) bool {
	_, steps := s.(*ast.IncDecStmt)
	return steps || goesOn(s)
}

// writeNotes returns the notes for the writes of one node. A literal of a struct writes its fields.
func (f *file) writeNotes(n ast.Node) (all []note) {
	for _, w := range f.writesOf(n) {
		t := note{place: place{fieldName(w.target), n.Pos()}, end: f.endOf(n), kind: "local",
			reads: f.reads(w.value), plain: !w.updates && isPlain(w.value)}
		if t.what == "" {
			t.what = rootName(w.target)
		}
		for x := w.target; x != nil; x = wholeOf(x) {
			if element, ok := x.(*ast.IndexExpr); ok {
				t.reads.add(f.reads(element.Index)...)
			}
		}
		if _, element := w.target.(*ast.IndexExpr); w.updates || element {
			t.reads.add(f.reads(w.target)...)
		}
		state := f.stateOf(w.target, w.indirect)
		key := f.localKey(w.target)
		switch {
		case f.inReply(w.target):
			t.kind = "fill"
			t.on = keys{key}
		case state != nil:
			t.kind, t.what, t.on = "write", state.Name(), keys{f.stateKey(state)}
		case key != "":
			t.on = keys{key}
		}
		// A write to a whole struct is one to each of its fields.
		whole := f.typeOf(w.target)
		if pointer, ok := whole.(*types.Pointer); ok && w.indirect {
			whole = pointer.Elem()
		}
		if star, ok := w.target.(*ast.StarExpr); state != nil || (ok && f.holdsState(star.X)) {
			for _, field := range fieldsOf(whole) {
				t.kind = "write"
				t.on.add(f.stateKey(field))
			}
		}
		if t.on != nil {
			all = append(all, t)
		}
		if f.variable(w.target) != nil && !f.holdsState(w.target) && key != "" {
			all = append(all, f.literalNotes(root(w.value), key)...)
		}
	}
	if x, ok := n.(ast.Expr); ok && f.holdsState(x) && !f.holdsState(wholeOf(x)) {
		all = append(all, f.literalNotes(root(x), "")...)
	}
	return all
}

// literalNotes returns a note for each field that x sets, if it is a literal of a struct. local is
// the key of the variable that gets it, or "" if it holds state.
func (f *file) literalNotes(x ast.Expr, local string) (all []note) {
	literal, _ := x.(*ast.CompositeLit)
	s, ok := f.typeOf(x).Underlying().(*types.Struct)
	if literal == nil || !ok || len(literal.Elts) > s.NumFields() {
		return nil
	}
	for i, value := range literal.Elts {
		field := s.Field(i)
		if pair, ok := value.(*ast.KeyValueExpr); ok {
			field = f.variable(pair.Key)
			value = pair.Value
			if field == nil {
				continue
			}
		}
		n := note{place: place{field.Name(), value.Pos()}, kind: "write",
			on: keys{f.stateKey(field)}, reads: f.reads(value), plain: isPlain(value)}
		if local != "" {
			n.kind, n.on = "local", keys{local + "." + field.Name()}
		}
		all = append(all, n)
	}
	return all
}

// inReply reports whether x is a part of what a handler replies.
func (f *file) inReply(x ast.Expr) bool {
	for x = wholeOf(x); x != nil; x = wholeOf(x) {
		if t, ok := f.typeOf(x).(*types.Pointer); ok &&
			f.replies[types.TypeString(t.Elem(), types.RelativeTo(f.pkg))] {
			return true
		} else if id, ok := x.(*ast.Ident); ok {
			return f.replies[typeName(f.locals[id.Name])] ||
				(isHandler(f.fn) && rootName(parameters(f.fn.Type.Params)[1]) == id.Name)
		}
	}
	return false
}

// isPlain reports whether an expression computes nothing itself: it passes values on.
func isPlain(x ast.Expr) bool {
	plain := true
	if x != nil {
		ast.Inspect(x, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncLit:
				return false
			case *ast.BinaryExpr, *ast.IndexExpr, *ast.SliceExpr:
				plain = false
			case *ast.CallExpr:
				plain = plain &&
					!slices.Contains([]string{"append", "copy", "min", "max"}, lastName(n.Fun))
			}
			return plain
		})
	}
	return plain
}
