package course

import (
	"go/ast"
	"go/types"
	"path/filepath"

	"6.824/main/lab/internal/build/edit"
)

// This file turns certain type definitions in a student's code into aliases, so that the student's
// methods have exactly the signatures that the suites' interfaces require.

// commandAliasEdits rewrites a definition such as "type Command interface{}" in package raft to
// "type Command = interface{}". The course's tests can call a method Start(Command) directly, but
// the suite's interface requires Start(any).
func commandAliasEdits(file *ast.File) []edit.Edit {
	if !isRaft(file.Name.Name) {
		return nil
	}

	var edits []edit.Edit
	for _, spec := range typeDefinitions(file) {
		typ := types.ExprString(spec.Type)
		isEmptyInterface := typ == "any" || typ == "interface{}"
		if isEmptyInterface && spec.TypeParams == nil {
			edits = append(edits, edit.Insert(spec.Name.End(), " ="))
		}
	}
	return edits
}

// kvRPCPackage is the course's package with the RPC types of the key/value stores since 2025.
const kvRPCPackage = "kvsrv1/rpc"

// rpcTypeAliasEdits makes the types Err and Tversion in [kvRPCPackage] aliases of the library's
// types, because they appear in the signatures of a clerk's methods. The package can't be replaced
// as a whole, since students add fields to its request types. dir is the directory of file.
func (w *moduleWriter) rpcTypeAliasEdits(dir string, file *ast.File) []edit.Edit {
	if !w.sharesTypesWithSuite() || dir != filepath.Join(w.repo.dir, kvRPCPackage) {
		return nil
	}

	const importName = "labours"
	var edits []edit.Edit
	for _, spec := range typeDefinitions(file) {
		if name := spec.Name.Name; name == "Err" || name == "Tversion" {
			alias := " = " + importName + "." + name
			edits = append(edits, replaceRange(spec.Name.End(), spec.End(), alias))
		}
	}
	if len(edits) == 0 {
		return nil
	}
	return append(edits, addImport(file, importName, module5840+"/"+kvRPCPackage))
}

// typeDefinitions returns all type declarations in file that are not already aliases.
func typeDefinitions(file *ast.File) []*ast.TypeSpec {
	var specs []*ast.TypeSpec
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.TypeSpec); ok && !spec.Assign.IsValid() {
			specs = append(specs, spec)
		}
	}
	return specs
}
