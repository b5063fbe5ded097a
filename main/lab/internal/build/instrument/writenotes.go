package instrument

import (
	"go/ast"
	"go/types"
	"slices"
)

// This file builds the notes for writes to a server's state, to RPC replies and to local
// variables. A [note] describes a source line; an inserted call records each execution of that
// line, so that a failure report can quote it.

// immediateWriteNotes returns the notes for a statement's writes, excluding its nested blocks. It
// omits the variables of a range loop, which are recorded inside the loop's body.
func (f *file) immediateWriteNotes(s ast.Stmt) []note {
	var notes []note
	for _, node := range immediateNodes(s) {
		if is[*ast.RangeStmt](node) {
			continue
		}
		for _, n := range f.writeNotes(node) {
			n.calls = f.calleeNames(node)
			notes = append(notes, n)
		}
	}
	return notes
}

// writeNotes returns the notes for the writes of one node, excluding its children. A struct
// literal counts as a write to each field that it sets.
func (f *file) writeNotes(node ast.Node) []note {
	var notes []note
	for _, w := range f.writesOf(node) {
		if n := f.noteForWrite(w, node); n.targets != nil {
			notes = append(notes, n)
		}
		local := f.localKey(w.target)
		if !local.isZero() && f.variableOf(w.target) != nil &&
			!f.isServerOrStatePointer(w.target) {
			notes = append(notes, f.literalNotes(rootOf(w.value), local)...)
		}
	}
	// A literal such as &Raft{term: 1} initializes state, wherever it occurs.
	if x, ok := node.(ast.Expr); ok && f.isServerOrStatePointer(x) &&
		!f.isServerOrStatePointer(baseOf(x)) {
		notes = append(notes, f.literalNotes(rootOf(x), varKey{})...)
	}
	return notes
}

// noteForWrite returns the note for one write of a node. If the written variable is unknown, the
// note has no targets.
func (f *file) noteForWrite(w write, node ast.Node) note {
	n := note{
		kind:     localNote,
		label:    fieldName(w.target),
		pos:      node.Pos(),
		quoteEnd: f.quotableEnd(node),
		reads:    f.readsOfWrite(w),
		isMinor:  !w.readsOldValue && onlyCopies(w.value),
		values:   f.targetPattern(w, node),
	}
	if n.label == "" {
		n.label = rootName(w.target)
	}

	state := f.enclosingStateVar(w.target, w.isIndirect)
	switch {
	case f.isPartOfReply(w.target):
		n.kind = replyNote
		n.targets = varSet{f.localKey(w.target)}
	case state != nil:
		n.kind = writeNote
		n.label = state.Name()
		n.targets.add(f.stateKey(state))
		n.hasOld = !f.hasEffectAfter(node.Pos(), node)
	default:
		n.targets.add(f.localKey(w.target))
	}

	// A write to a whole struct of the state is also a write to each of its fields.
	star, isDereference := w.target.(*ast.StarExpr)
	replacesStruct := isDereference && f.isServerOrStatePointer(star.X)
	if state != nil || replacesStruct {
		written := f.typeOf(w.target)
		if pointer, ok := written.(*types.Pointer); ok && w.isIndirect {
			written = pointer.Elem()
		}
		for _, field := range nestedFields(written) {
			n.kind = writeNote
			n.targets.add(f.stateKey(field))
		}
	}
	return n
}

// readsOfWrite returns the variables on which the result of a write depends. For m[k] = v, these
// are v, k, and m itself, because m keeps its other elements.
func (f *file) readsOfWrite(w write) varSet {
	reads := f.readsOf(w.value)
	for x := w.target; x != nil; x = baseOf(x) {
		if element, ok := x.(*ast.IndexExpr); ok {
			reads.add(f.readsOf(element.Index)...)
		}
	}
	if w.readsOldValue || is[*ast.IndexExpr](w.target) {
		reads.add(f.readsOf(w.target)...)
	}
	return reads
}

// literalNotes returns a note for each field that x sets, if x is a struct literal. local is the
// variable to which x is assigned, or the zero key if the struct is state.
func (f *file) literalNotes(x ast.Expr, local varKey) []note {
	literal, isLiteral := x.(*ast.CompositeLit)
	structType, isStruct := f.typeOf(x).Underlying().(*types.Struct)
	if !isLiteral || !isStruct || len(literal.Elts) > structType.NumFields() {
		return nil
	}
	var notes []note
	for i, value := range literal.Elts {
		field := structType.Field(i)
		if pair, ok := value.(*ast.KeyValueExpr); ok {
			field = f.variableOf(pair.Key)
			value = pair.Value
		}
		if field == nil {
			continue
		}
		n := note{kind: writeNote, label: field.Name(), pos: value.Pos(), reads: f.readsOf(value),
			targets: varSet{f.stateKey(field)}, isMinor: onlyCopies(value)}
		if !local.isZero() {
			local.part = "." + field.Name()
			n.kind = localNote
			n.targets = varSet{local}
		}
		notes = append(notes, n)
	}
	return notes
}

// isPartOfReply reports whether x is a part of an RPC reply, such as reply.Term or *w.reply.
func (f *file) isPartOfReply(x ast.Expr) bool {
	for base := baseOf(x); base != nil; base = baseOf(base) {
		pointer, isPointer := f.typeOf(base).(*types.Pointer)
		if isPointer && f.replyTypes[types.TypeString(pointer.Elem(), types.RelativeTo(f.pkg))] {
			return true
		}
		// The reply's type may be imported, and so unknown to the type checker.
		if id, ok := base.(*ast.Ident); ok {
			isReplyParam := isHandler(f.fn) && rootName(parameters(f.fn.Type.Params)[1]) == id.Name
			return isReplyParam || f.replyTypes[typeName(f.locals[id.Name])]
		}
	}
	return false
}

// onlyCopies reports whether an expression, which may be nil, passes values on without computing
// anything itself. f(a.b) only copies; a+1, a[i] and max(a, b) do not.
func onlyCopies(x ast.Expr) bool {
	computes := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BinaryExpr, *ast.IndexExpr, *ast.SliceExpr:
			return true
		case *ast.CallExpr:
			return slices.Contains([]string{"append", "copy", "min", "max"}, lastName(n.Fun))
		}
		return false
	}
	return x == nil || !containsOutsideClosures(x, computes)
}
