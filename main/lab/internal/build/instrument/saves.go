package instrument

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"

	"6.824/main/lab/internal/build/edit"
)

// SimulatedDisk is the package whose function Saved writes to the simulator's disk.
const SimulatedDisk = "6.824/raft/rafttest/adapt"

// TellSaves makes a package call the function Saved of the package hook after each write to its
// own Persister. Then the rules of Raft see what is on the disk, and a machine can crash during a
// save. It returns the files that have changed, and changes them in sources, too. others are the
// files of packages that may import this one.
//
// A write that Saved misses would be lost in a crash. So if TellSaves can't follow every write, it
// changes nothing, and the suites copy the Persister at a crash, as the course's tester does.
func TellSaves(sources map[string][]byte, hook string, others ...string) map[string][]byte {
	if !slices.ContainsFunc(slices.Collect(maps.Values(sources)),
		func(text []byte) bool { return bytes.Contains(text, []byte("Persister")) }) {
		return nil
	}
	fset := token.NewFileSet()
	var files []*file
	for _, path := range slices.Sorted(maps.Keys(sources)) {
		syntax, err := edit.Parse(fset, path, sources[path])
		if err != nil {
			return nil // the compiler reports it
		}
		files = append(files, &file{File: syntax, fset: fset, path: path, text: sources[path]})
	}
	p := findPersister(files, others)
	if p == nil {
		return nil
	}
	for _, fn := range p.bodies {
		if p.hidesLock(fn) || (!p.helpers[fn] && !p.readers[fn] && !p.tell(fn)) {
			return nil
		}
	}
	if !p.told {
		return nil
	}
	changed := map[string][]byte{}
	for _, f := range files {
		if f.edits == nil {
			continue
		}
		f.insert(f.Name.End(), fmt.Sprintf("; import labadapt %q", hook))
		if len(changed) == 0 { // by this method, the suites know such a Persister
			f.insert(f.FileEnd, "\nfunc (*Persister) TellsSaved() {}\n")
		}
		changed[f.path] = f.result()
	}
	maps.Copy(sources, changed)
	return changed
}

// tell adds calls of Saved to a function, and reports whether they follow all its writes.
func (p *persister) tell(fn function) bool {
	writes := p.writesIn(fn, nil)
	locks := p.locks(fn)
	saved := func(x ast.Expr) string {
		p.told = true
		return fmt.Sprintf("labadapt.Saved(%s)", p.pointer(x))
	}
	if self := p.self(fn); self != nil && !p.returnsFunc(fn) {
		switch {
		case len(locks) == 1 && !locks[0].deferred && halfOfLocking(fn) != "":
			// Its caller holds the lock.
		case len(writes) > 0 && fn.Type.Results == nil, isSave(fn):
			fn.file.insert(fn.Body.Lbrace+1, " defer "+saved(self)+"; ")
		case p.mayWrite(fn):
			fn.file.insert(fn.Body.Lbrace+1, " defer labadapt.Saving("+p.pointer(self)+")(); ")
		}
		return true
	}
	if fn.Recv.NumFields() == 1 && p.typeOf(fn.Recv.List[0].Type) == p.typ {
		return len(writes) == 0 // Saved would get the address of a copy
	}
	for n := range writes {
		next := slices.IndexFunc(locks, func(l locking) bool { return l.Pos() > n.Pos() })
		if next > 0 && !locks[next].releases { // between two critical sections
			return false
		}
	}
	before := len(writes)
	maps.DeleteFunc(writes, func(n ast.Node, _ ast.Expr) bool { return holds(locks, n) })
	for _, l := range locks {
		switch {
		case len(writes) == before || !l.releases || p.owner(l.method) == nil:
		case l.deferred:
			fn.file.insert(l.Pos(), "defer "+saved(p.owner(l.method))+"; ")
		default:
			fn.file.insert(l.End(), "; "+saved(p.owner(l.method)))
		}
	}
	for n := range ast.Preorder(fn.Body) {
		list := statementsOf(n)
		for i, s := range list {
			to := writes[s]
			if to == nil {
				continue
			}
			// Adjacent writes are one save, such as those of the state and the snapshot.
			delete(writes, s)
			if i+1 == len(list) || writes[list[i+1]] == nil {
				fn.file.insert(s.End(), "; "+saved(to))
			}
		}
	}
	return len(writes) == 0
}

// isSave reports whether a method is one of the course's, which save in any case.
func isSave(fn function) bool {
	return slices.Contains([]string{"Save", "SaveRaftState", "SaveSnapshot",
		"SaveStateAndSnapshot"}, fn.Name.Name)
}

// hidesLock reports whether a function outside the Persister may hold its lock in a way that locks
// does not see: by a pointer to a field, or by a method that takes or returns a
// function. A call of Saved could then deadlock.
func (p *persister) hidesLock(fn function) (hides bool) {
	isFunc := func(x ast.Expr) bool {
		_, ok := p.typeOf(x).Underlying().(*types.Signature)
		return ok
	}
	for n := range ast.Preorder(fn.Body) {
		switch n := n.(type) {
		case *ast.UnaryExpr:
			hides = hides || (n.Op == token.AND && p.owner(n.X) != nil)
		case *ast.SelectorExpr: // an alias of a lock that the Persister points to
			hides = hides || (isLocking(n.Sel.Name) && p.variable(n.X) != nil && p.isStored(n.X))
		case *ast.CallExpr:
			callee, ok := p.called(n)
			hides = hides || (ok && (p.self(callee) != nil || p.locks(callee) != nil) &&
				(p.returnsFunc(callee) || slices.ContainsFunc(n.Args, isFunc)))
		}
	}
	return hides && p.self(fn) == nil
}

// returnsFunc reports whether a function returns a closure, which may write later.
func (p *persister) returnsFunc(fn function) bool {
	return fn.Type.Results != nil && slices.ContainsFunc(fn.Type.Results.List,
		func(result *ast.Field) bool {
			_, ok := p.typeOf(result.Type).Underlying().(*types.Signature)
			return ok
		})
}

// mayWrite reports whether a method does more than read fields and call methods that tell of
// their own writes.
func (p *persister) mayWrite(fn function) bool {
	if fn.Name.Name == "String" { // package fmt may call it with the lock held
		return false
	}
	for n := range ast.Preorder(fn.Body) {
		switch n := n.(type) {
		case *ast.AssignStmt, *ast.IncDecStmt, *ast.SendStmt:
			return true
		case *ast.CallExpr:
			callee, ok := p.called(n)
			tells := ok && p.self(callee) != nil && !p.helpers[callee] && !p.readers[callee]
			if !tells && !isHarmless(lastName(n.Fun)) {
				return true
			}
		}
	}
	return false
}

// statementsOf returns the statements of a block or a clause.
func statementsOf(n ast.Node) []ast.Stmt {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return n.List
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	}
	return nil
}
