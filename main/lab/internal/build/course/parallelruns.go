package course

import (
	"go/ast"

	"6.824/main/lab/internal/build/edit"
)

// The course runs its tests one at a time, but the lab command runs many test processes in
// parallel. The edits in this file keep those processes from competing for the same socket or
// file.

// socketEdits gives each MapReduce job that runs as real processes its own socket. The course's
// function coordinatorSock (formerly masterSock) returns one path per user; the edits make it
// return $MR_SOCKET if that variable is set.
func (w *moduleWriter) socketEdits(file *ast.File) []edit.Edit {
	if w.usesRepoTests() || !w.runsInRealTime() {
		return nil
	}

	const override = ` if s := labos.Getenv("MR_SOCKET"); s != "" { return s }; `
	for fn := range funcDecls(file) {
		returnsSocket := fn.Name.Name == "coordinatorSock" || fn.Name.Name == "masterSock"
		if returnsSocket && fn.Body != nil {
			return []edit.Edit{
				addImport(file, "labos", "os"),
				edit.Insert(fn.Body.Lbrace+1, override),
			}
		}
	}
	return nil
}

// logFileEdits disables the flag os.O_EXCL. Some students create their debug log with this flag,
// which would fail in every process but the first. The flag becomes (0*os.O_EXCL), so that the
// import of os does not become unused.
func (w *moduleWriter) logFileEdits(file *ast.File) []edit.Edit {
	if w.isMapReduce() {
		return nil // a MapReduce may rely on O_EXCL for its data files
	}

	var edits []edit.Edit
	for node := range ast.Preorder(file) {
		if flag, ok := node.(*ast.SelectorExpr); ok && flag.Sel.Name == "O_EXCL" {
			edits = append(edits, edit.Insert(flag.Pos(), "(0*"), edit.Insert(flag.End(), ")"))
		}
	}
	return edits
}
