package instrument

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
)

// SimulatedDisk is the package whose function Saved copies a Persister to the simulator's disk.
const SimulatedDisk = "6.824/raft/rafttest/adapt"

// hookedMarker is the name of an empty method that HookSaves adds to the Persister. The test
// suites check for the method to learn that the Persister calls Saved.
const hookedMarker = "TellsSaved"

// HookSaves makes a package call a hook, the function Saved of hookPackage, after each write to
// its own Persister type, the course's in-memory disk. The simulator then sees what is on the
// disk, and can crash a machine during a save. HookSaves updates sources, and returns the files
// that have changed. otherPaths are the files of the packages that may import this one.
//
// A write without the hook would be lost in a crash. So if HookSaves cannot cover every write, it
// changes nothing. The suites then copy the Persister at a crash, as the course's tests do.
func HookSaves(sources map[string][]byte, hookPackage string,
	otherPaths ...string) map[string][]byte {
	mentionsPersister := func(text []byte) bool {
		return bytes.Contains(text, []byte("Persister"))
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(sources)), mentionsPersister) {
		return nil
	}
	files, err := parseFiles(sources)
	if err != nil {
		return nil // the compiler will report the error
	}
	p := findPersister(files, otherPaths)
	if p == nil {
		return nil
	}
	covered := p.insertHooks()
	if !covered || !p.hookInserted {
		return nil
	}

	changed := map[string][]byte{}
	for _, f := range files {
		if f.edits == nil {
			continue
		}
		f.addImport("labadapt", hookPackage)
		if len(changed) == 0 { // declare the marker method in only one file
			f.insert(f.FileEnd, "\nfunc (*Persister) "+hookedMarker+"() {}\n")
		}
		changed[f.path] = f.editedText()
	}
	maps.Copy(sources, changed)
	return changed
}

// insertHooks inserts the hook into the package's functions, and reports whether it covers all
// writes.
func (p *persister) insertHooks() bool {
	for _, fn := range p.funcs {
		if p.mayLockIndirectly(fn) {
			return false
		}
		if !p.mayCallHook(fn) {
			continue
		}
		if p.isMethod(fn) && !p.returnsFunc(fn) { // a returned closure may write later
			p.hookMethod(fn)
			continue
		}
		covered := p.hookWrites(fn)
		if !covered {
			return false
		}
	}
	return true
}

// mayCallHook reports whether fn can call the hook without a deadlock or an endless recursion.
func (p *persister) mayCallHook(fn function) bool { return !p.helpers[fn] && !p.readers[fn] }

// insertHook inserts a call of the hook for the Persister x. template has a %s for the call.
func (p *persister) insertHook(f *file, pos token.Pos, template string, x ast.Expr) {
	f.insert(pos, fmt.Sprintf(template, "labadapt.Saved("+p.pointerSource(x)+")"))
	p.hookInserted = true
}

// hookMethod makes a method of the Persister call the hook when it returns. If it is uncertain
// whether the method saves, it defers labadapt.Saving instead, which calls the hook only if the
// data changed.
func (p *persister) hookMethod(fn function) {
	ops := p.lockOpsIn(fn)
	isLockWrapper := len(ops) == 1 && !ops[0].isDeferred && soleLockMethod(fn) != ""
	if isLockWrapper {
		return // the lock is held before or after the method, so its caller gets the hook
	}
	start := fn.Body.Lbrace + 1
	receiver := receiverIdent(fn)
	isSetter := fn.Type.Results == nil && len(p.writesIn(fn, nil)) > 0
	if isSetter || isCourseSave(fn) {
		p.insertHook(fn.file, start, " defer %s; ", receiver)
	} else if p.mayWrite(fn) {
		fn.file.insert(start, " defer labadapt.Saving("+p.pointerSource(receiver)+")(); ")
	}
}

// isCourseSave reports whether fn has the name of one of the course's methods that always save.
func isCourseSave(fn function) bool {
	return slices.Contains([]string{"Save", "SaveRaftState", "SaveSnapshot",
		"SaveStateAndSnapshot"}, fn.Name.Name)
}

// hookWrites inserts the hook after each write in a function or, for a write under the Persister's
// lock, after the Unlock. It reports whether that covers all of the function's writes.
func (p *persister) hookWrites(fn function) bool {
	writes := p.writesIn(fn, nil)
	hasValueReceiver := fn.Recv.NumFields() == 1 && p.typeOf(fn.Recv.List[0].Type) == p.typ
	if hasValueReceiver { // the hook would get the address of a copy
		return len(writes) == 0
	}

	ops := p.lockOpsIn(fn)
	unlocked := persisterWrites{}
	for n, target := range writes {
		if isBetweenCriticalSections(ops, n) {
			return false
		}
		if !mayHoldLock(ops, n) {
			unlocked[n] = target
		}
	}
	if len(unlocked) < len(writes) {
		p.hookUnlocks(fn, ops)
	}
	covered := p.hookStatements(fn, unlocked)
	return covered == len(unlocked)
}

// hookUnlocks makes the hook run after each Unlock among a function's lock operations.
func (p *persister) hookUnlocks(fn function, ops []lockOp) {
	for _, op := range ops {
		target := p.enclosingPersister(op.method)
		if !op.isUnlock || target == nil {
			continue
		}
		if op.isDeferred { // deferred calls run in reverse order, so insert before the Unlock
			p.insertHook(fn.file, op.Pos(), "defer %s; ", target)
		} else {
			p.insertHook(fn.file, op.End(), "; %s", target)
		}
	}
}

// hookStatements inserts the hook after the writes that are whole statements on a known Persister,
// and returns their number. Consecutive writes, for example to the state and the snapshot, form
// one save and share one call.
func (p *persister) hookStatements(fn function, writes persisterWrites) int {
	covered := 0
	for n := range ast.Preorder(fn.Body) {
		list := statementsOf(n)
		for i, s := range list {
			if writes[s] == nil {
				continue
			}
			covered++
			endsSave := i+1 == len(list) || writes[list[i+1]] == nil
			if endsSave {
				p.insertHook(fn.file, s.End(), "; %s", writes[s])
			}
		}
	}
	return covered
}
