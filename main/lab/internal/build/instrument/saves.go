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

// Saves makes a package's own Persister tell of each save. Then the rules of Raft see what is on
// the disk, and a machine can crash during a save.
type Saves struct {
	Hook string // the package whose function Saved is called, such as [SimulatedDisk]

	declared bool // the method TellsSaved, by which the suites know such a Persister
}

// Tell returns a file of the package with these changes. It leaves a file alone that does not
// parse.
func (s *Saves) Tell(text []byte) []byte {
	if !bytes.Contains(text, []byte("Persister")) {
		return text
	}
	f := &file{fset: token.NewFileSet(), text: text}
	var err error
	if f.File, err = edit.Parse(f.fset, "", text); err != nil {
		return text
	}
	for _, decl := range f.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if ok && fn.Body != nil && strings.HasPrefix(fn.Name.Name, "Save") &&
			receiver(fn) == "Persister" && len(fn.Recv.List[0].Names) > 0 {
			f.insert(fn.Body.Lbrace+1,
				fmt.Sprintf(" defer labadapt.Saved(%s); ", fn.Recv.List[0].Names[0]))
		}
	}
	if f.edits == nil {
		return text
	}
	f.insert(f.Name.End(), fmt.Sprintf("; import labadapt %q", s.Hook))
	if !s.declared {
		s.declared = true
		f.insert(f.FileEnd, "\nfunc (*Persister) TellsSaved() {}\n")
	}
	return f.result()
}

// TellSaves applies [Saves] to the files of a package that has a Persister like the course's,
// unless that has been done. It returns the files that have changed, and changes them in sources,
// too.
func TellSaves(sources map[string][]byte) map[string][]byte {
	has := func(word string) bool {
		for _, text := range sources {
			if bytes.Contains(text, []byte(word)) {
				return true
			}
		}
		return false
	}
	changed := map[string][]byte{}
	if !has("Persister) ReadRaftState(") || has("Persister) TellsSaved(") {
		return changed
	}
	saves := Saves{Hook: SimulatedDisk}
	for _, path := range slices.Sorted(maps.Keys(sources)) {
		if text := saves.Tell(sources[path]); len(text) != len(sources[path]) {
			sources[path], changed[path] = text, text
		}
	}
	return changed
}
