package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"

	"6.824/main/lab/internal/build/edit"
)

// lendsPersister lets a method that a student has added work on a Persister of theirs, which has
// the contents of ours. What the method changes is saved in ours.
const lendsPersister = `
func (ours *Persister) labLend() (theirs *labPersister, done func()) {
	state, snapshot := string(ours.ReadRaftState()), string(ours.ReadSnapshot())
	theirs = new(labPersister)
	theirs.Save([]byte(state), []byte(snapshot))
	return theirs, func() {
		if string(theirs.ReadRaftState()) != state || string(theirs.ReadSnapshot()) != snapshot {
			ours.Save(theirs.ReadRaftState(), theirs.ReadSnapshot())
		}
	}
}
`

// addedToPersister returns a file for our package raft with the methods that the repository has
// added to its tester's Persister. It returns nil if there are none, or if that Persister has
// further fields, which ours could not keep.
func (w *writer) addedToPersister() []byte {
	text, _ := readText(filepath.Join(w.repo.dir, tester, "persister.go")) // "" does not parse
	file, err := edit.Parse(token.NewFileSet(), "", text)
	if err != nil || !declares([]*ast.File{file}, "Persister.ReadSnapshot") {
		return nil
	}
	const fields = 3 // a mutex, the state and the snapshot
	names := declared([]*ast.File{file})
	edits := []edit.Edit{edit.Replace(file.Name.Pos(), len(file.Name.Name), "raft")}
	for n := range ast.Preorder(file) {
		if t, ok := n.(*ast.TypeSpec); ok && t.Name.Name == "Persister" {
			if s, ok := t.Type.(*ast.StructType); !ok || s.Fields.NumFields() > fields {
				return nil
			}
		} else if id, ok := n.(*ast.Ident); ok && names[id.Name] {
			edits = append(edits, edit.Insert(id.Pos(), "lab"))
		}
	}
	text = edit.Apply(edits, file, text)
	file, _ = edit.Parse(token.NewFileSet(), "", text) // only names have changed
	ours := parse([]string{filepath.Join(w.kit.Dir, "raft", "persister.go")})
	var added []byte
	for f := range funcDecls(file) {
		if qualifiedName(f) != "labPersister."+f.Name.Name || !f.Name.IsExported() ||
			f.Body == nil || declares(ours, "Persister."+f.Name.Name) {
			continue
		}
		receiver := "labunnamed"
		if names := f.Recv.List[0].Names; len(names) > 0 && names[0].Name != "_" {
			receiver = names[0].Name
		}
		body := f.Body.Lbrace + 1 - file.FileStart
		added = fmt.Appendf(added,
			"\nfunc (labours *Persister) %s %s, labdone := labours.labLend(); _ = %[2]s; "+
				"defer labdone(); %s\n",
			text[f.Name.Pos()-file.FileStart:body], receiver, text[body:f.End()-file.FileStart])
	}
	if added == nil {
		return nil
	}
	return slices.Concat(text, added, []byte(lendsPersister))
}
