package instrument

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// SimulatedDisk is the package whose function Saved writes to the simulator's disk.
const SimulatedDisk = "6.824/raft/rafttest/adapt"

// TellSaves makes a package call the function Saved of the package hook after each write to its
// own Persister. Then the rules of Raft see what is on the disk, and a machine can crash during a
// save. It returns the files that have changed, and changes them in sources, too.
//
// A write that Saved misses would be lost in a crash. So if TellSaves can't follow every write, it
// changes nothing, and the suites copy the Persister at a crash, as the course's tester does.
func TellSaves(sources map[string][]byte, hook string) map[string][]byte {
	if !slices.ContainsFunc(slices.Collect(maps.Values(sources)),
		func(text []byte) bool { return bytes.Contains(text, []byte("ReadRaftState")) }) {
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
	p := findPersister(files)
	if p == nil {
		return nil
	}
	for _, fn := range p.bodies {
		if p.leaks(fn) || !p.helpers[fn] && !p.readers[fn] && !p.tell(fn) {
			return nil
		}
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
	writes, locks := p.writesIn(fn, nil), p.locks(fn)
	saved := func(x ast.Expr) string { return fmt.Sprintf("labadapt.Saved(%s)", p.pointer(x)) }
	if self := p.self(fn); self != nil {
		for _, to := range writes {
			if to == nil || p.variable(to) == p.variable(self) { // Copy writes to another one
				fn.file.insert(fn.Body.Lbrace+1, " defer "+saved(self)+"; ")
				break
			}
		}
		return true
	}
	before := len(writes)
	maps.DeleteFunc(writes, func(n ast.Node, _ ast.Expr) bool { return holds(locks, n) })
	for _, l := range locks {
		switch {
		case len(writes) == before || !strings.EqualFold(lastName(l.method), "Unlock"):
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
			if delete(writes, s); i+1 == len(list) || writes[list[i+1]] == nil {
				fn.file.insert(s.End(), "; "+saved(to))
			}
		}
	}
	return len(writes) == 0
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
