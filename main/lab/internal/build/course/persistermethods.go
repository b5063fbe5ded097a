package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"

	"6.824/main/lab/internal/build/edit"
)

// Some students add methods to the Persister (the in-memory disk) in the course's test harness,
// the tester. If the library's tester replaces the student's, the library's Persister needs those
// methods too. But their bodies use the private fields of the student's type.
//
// So this file generates an additional file for the library's package raft. It contains the
// student's Persister, renamed to labPersister, and a wrapper for each added method. The wrapper
// runs the method's body on a temporary labPersister, and then saves any changes.

// persisterBridgeSource declares the helper that each wrapper calls. The helper returns a
// labPersister with the current contents, and a function that copies changes back.
const persisterBridgeSource = `
func (p *Persister) labConvert() (temp *labPersister, writeBack func()) {
	state, snapshot := string(p.ReadRaftState()), string(p.ReadSnapshot())
	temp = new(labPersister)
	temp.Save([]byte(state), []byte(snapshot))
	return temp, func() {
		if string(temp.ReadRaftState()) != state || string(temp.ReadSnapshot()) != snapshot {
			p.Save(temp.ReadRaftState(), temp.ReadSnapshot())
		}
	}
}
`

// persisterWrapperFormat is the source of a wrapper. Its arguments come from the student's method:
// the text from the method's name to the opening brace, the receiver's name, and the rest of the
// body.
const persisterWrapperFormat = "\nfunc (labReceiver *Persister) %[1]s " +
	"%[2]s, labWriteBack := labReceiver.labConvert(); _ = %[2]s; defer labWriteBack(); %[3]s\n"

// generatePersisterMethods returns the source of the additional file. It returns nil if the
// student has added no methods, or has also added fields, which the library's Persister could not
// store.
func (w *moduleWriter) generatePersisterMethods() []byte {
	src, err := readText(filepath.Join(w.repo.testerDir(), "persister.go"))
	if err != nil {
		return nil
	}
	file, err := edit.Parse(token.NewFileSet(), "", src)
	if err != nil || !isConvertiblePersister(file) {
		return nil
	}

	src = moveToPackageRaft(file, src)
	file, _ = edit.Parse(token.NewFileSet(), "", src) // renaming can't cause a syntax error
	libraryFiles := parseFiles([]string{filepath.Join(w.kit.Dir, "raft", "persister.go")})

	var wrappers []byte
	for fn := range funcDecls(file) {
		if receiverTypeName(fn) != "labPersister" || !fn.Name.IsExported() || fn.Body == nil {
			continue
		}
		if !declaresFunc(libraryFiles, "Persister."+fn.Name.Name) {
			wrappers = append(wrappers, persisterWrapper(fn, file, src)...)
		}
	}
	if len(wrappers) == 0 {
		return nil
	}
	return slices.Concat(src, wrappers, []byte(persisterBridgeSource))
}

// isConvertiblePersister reports whether the Persister in file has the method ReadSnapshot, and no
// more fields than the course's original.
func isConvertiblePersister(file *ast.File) bool {
	const originalFieldCount = 3 // a mutex, the Raft state and the snapshot
	files := []*ast.File{file}
	for _, spec := range typeSpecs(files) {
		if spec.Name.Name != "Persister" {
			continue
		}
		typ, ok := spec.Type.(*ast.StructType)
		if !ok || typ.Fields.NumFields() > originalFieldCount {
			return false
		}
	}
	return declaresFunc(files, "Persister.ReadSnapshot")
}

// moveToPackageRaft returns src, the text of file, with the package name raft. It prefixes all
// package-level names with "lab", so that they don't clash with the library's.
func moveToPackageRaft(file *ast.File, src []byte) []byte {
	names := declaredNames([]*ast.File{file})
	edits := []edit.Edit{replaceNode(file.Name, "raft")}
	for node := range ast.Preorder(file) {
		if ident, ok := node.(*ast.Ident); ok && names[ident.Name] {
			edits = append(edits, edit.Insert(ident.Pos(), "lab"))
		}
	}
	return edit.Apply(edits, file, src)
}

// persisterWrapper returns the source of the wrapper for a method of file, whose text is src.
func persisterWrapper(method *ast.FuncDecl, file *ast.File, src []byte) string {
	receiver := receiverName(method)
	if receiver == "" || receiver == "_" {
		receiver = "labunnamed"
	}
	nameStart := method.Name.Pos() - file.FileStart
	bodyStart := method.Body.Lbrace + 1 - file.FileStart
	end := method.End() - file.FileStart
	return fmt.Sprintf(persisterWrapperFormat,
		src[nameStart:bodyStart], receiver, src[bodyStart:end])
}
