package course

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// playgroundPackage runs a student's Raft in a web browser. The path is relative to the library's
// module path, and rewritten code imports the package as labplay.
const playgroundPackage = "/main/lab/playground"

// playgroundGuardEdits turns exits and endless loops into panics, which the playground catches and
// shows with their source lines. Without the guards, an exit would end the whole playground, and
// an endless loop would hang it, because a browser can't preempt a goroutine.
func (w *moduleWriter) playgroundGuardEdits(file *ast.File) []edit.Edit {
	if !w.kit.ForPlayground {
		return nil
	}
	edits := slices.Concat(loopGuardEdits(file), exitGuardEdits(file))
	if len(edits) == 0 {
		return nil
	}
	return append(edits,
		addImport(file, "labplay", w.kit.ModulePath+playgroundPackage),
		edit.Insert(file.FileEnd, "\nvar _ labplay.Loop\n")) // avoids an unused import
}

// exitGuardEdits rewrites log.Fatal and its variants to log.Panic, and os.Exit to labplay.Exit.
func exitGuardEdits(file *ast.File) []edit.Edit {
	var edits []edit.Edit
	for node := range ast.Preorder(file) {
		selector, ok := node.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		name := selector.Sel.Name
		switch {
		case refersToPackage(file, selector.X, "log") && strings.HasPrefix(name, "Fatal"):
			edits = append(edits, edit.Replace(selector.Sel.Pos(), len("Fatal"), "Panic"))
		case refersToPackage(file, selector.X, "os") && name == "Exit":
			osName := types.ExprString(selector.X)
			edits = append(edits,
				replaceNode(selector.X, "labplay"),
				edit.Insert(file.FileEnd, "\nvar _ = "+osName+".Args\n")) // keeps os in use
		}
	}
	return edits
}

// loopGuardEdits gives each for loop a counter of type labplay.Loop, which panics if the loop
// seems endless. The counter's Turn method is called on every iteration. loopGuardEdits skips the
// loops that [busyWaitEdits] already handles.
func loopGuardEdits(file *ast.File) []edit.Edit {
	var edits []edit.Edit
	for body := range funcBodies(file) {
		ast.Inspect(body, func(node ast.Node) bool {
			if _, ok := node.(*ast.FuncLit); ok {
				return false // funcBodies yields its body separately
			}
			if loop, ok := node.(*ast.ForStmt); ok && !mayBusyWait(loop) {
				counter := fmt.Sprint("labguard", len(edits)) // any unique name will do
				edits = append(edits,
					edit.Insert(body.Lbrace+1, " var "+counter+" labplay.Loop; "),
					edit.Insert(loop.Body.Lbrace+1, " "+counter+".Turn(); "))
			}
			return true
		})
	}
	return edits
}
