// Package instrument rewrites the source of the code under test, so that the simulator can control
// and observe it. It inserts:
//
//   - sites, at which the simulator may stall (pause) a goroutine (sites.go);
//   - notes, which record the executed lines that a failure report may quote (notes.go),
//     and their values (values.go);
//   - coverage marks, which record the blocks that a run has executed (blocks.go);
//   - wrappers that copy printed text into the trace (print.go).
//
// Sites and notes call package labrpc/labtest/stall. The rewriting preserves line numbers.
//
// The analysis does not load imports, so it often classifies calls by name. An unnecessary site
// does no harm, since a real goroutine can be descheduled anywhere.
package instrument

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"strings"
)

// A Detail says how much an instrumented package records for failure reports.
type Detail int

const (
	// NoNotes records nothing. It is for packages that the user has not written.
	NoNotes Detail = iota
	// Notes records the executed lines, map keys and the operations of clients.
	Notes
	// Values also records what those lines compare, store and return.
	Values
)

// Package instruments the files of a package, and returns those that have changed. Both maps are
// keyed by path. If blocks is not nil, Package also inserts coverage marks, and appends the
// package's blocks to *blocks, which must hold the blocks of the binary's earlier packages.
func Package(sources map[string][]byte, blocks *[]Block, detail Detail) (
	map[string][]byte, error) {
	files, err := parseFiles(sources)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		f.replaceSync()
	}
	analyzePackage(files)
	shadowed := shadowedPrints(files)

	changed := map[string][]byte{}
	for i, f := range files {
		f.detail = detail
		if !isTestHarness(f.path) {
			f.instrument(fmt.Sprint("labSites", i), blocks)
		}
		f.redirectPrints(shadowed)
		if len(f.edits) > 0 {
			changed[f.path] = f.editedText()
		}
	}
	return changed, nil
}

// instrument inserts the file's coverage marks, sites and notes. The names of the generated
// variables begin with prefix.
func (f *file) instrument(prefix string, blocks *[]Block) {
	f.loadOriginalLines()
	if blocks != nil { // first, because a mark must precede all other insertions at its position
		f.markBlocks(blocks)
	}
	f.fillEmptyLoops()

	f.sites = table{name: prefix, elementType: "Site"}
	f.notes = table{name: prefix + "Notes", elementType: "Note"}
	f.receives = table{name: prefix + "Receives", elementType: "Site"}
	editsBefore := len(f.edits)
	for _, fn := range f.declaredFunctions() {
		if !isExempt(fn.FuncDecl) {
			f.instrumentFunction(fn)
		}
	}

	if len(f.edits) > editsBefore {
		f.addImport("labstall", "6.824/labrpc/labtest/stall")
	}
	for _, t := range []table{f.notes, f.receives, f.sites} {
		f.insert(f.FileEnd, t.declaration())
	}
	if len(f.sites.elements)+len(f.notes.elements) > 0 {
		f.insert(f.FileEnd, "\nfunc init() { labstall.Enable() }\n")
	}
}

// instrumentFunction inserts the sites and notes of one function.
func (f *file) instrumentFunction(fn function) {
	f.fn = fn.FuncDecl
	f.locals = declaredIn(fn.FuncDecl)
	f.wantsNotes = f.detail != NoNotes && !f.loggers[fn.FuncDecl] && !isKillRelated(fn.FuncDecl)
	if f.wantsNotes {
		f.noteFunctionEntry()
	}
	// A function has several bodies if patches that inject bugs were merged into it. The sites of
	// each body are numbered from 1, so that the numbers don't depend on the other patches.
	for _, body := range mergedBodies(fn.FuncDecl) {
		f.body = body
		f.firstSite = len(f.sites.elements)
		f.inHelper = fn.isHelper(body)
		for n := range ast.Preorder(body) {
			if f.wantsNotes {
				f.noteControlFlow(n)
				f.noteIndices(n)
			}
			f.wrapChannels(n)
			f.addSites(n)
		}
	}
}

// isTestHarness reports whether a file contains tests, or belongs to the course's test harness.
func isTestHarness(path string) bool {
	dir := filepath.Base(filepath.Dir(path))
	if dir == "tester1" || dir == "kvtest1" {
		return true
	}
	name := filepath.Base(path)
	return name == "test.go" || strings.HasSuffix(name, "_test.go") ||
		strings.HasSuffix(name, "_test_.go")
}
