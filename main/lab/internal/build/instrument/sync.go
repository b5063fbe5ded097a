package instrument

import (
	"go/ast"
	"strconv"
)

// simulatedSync is the simulator's replacement for package sync.
const simulatedSync = "6.824/labrpc/labtest/standin/sync"

// isSyncPackage reports whether an import path is that of package sync or of its replacement.
func isSyncPackage(path string) bool {
	return path == "sync" || path == simulatedSync
}

// replaceSync makes the file use the simulator's locks. A goroutine that waits for a lock of the
// real package sync keeps virtual time from advancing, so a goroutine that the simulator paused
// while it held the lock would never resume.
func (f *file) replaceSync() {
	for _, spec := range f.Imports {
		if importPath(spec) == "sync" {
			f.replace(spec.Path.Pos(), spec.Path.Value, strconv.Quote(simulatedSync))
		}
	}

	// Replace sync.Once with DurableOnce, the simulator's version. Skip embedded fields, because
	// changing the type would also change the field's name.
	isEmbedded := map[ast.Node]bool{}
	ast.Inspect(f.File, func(n ast.Node) bool {
		if isEmbedded[n] {
			return false
		}
		switch n := n.(type) {
		case *ast.StructType:
			for _, field := range n.Fields.List {
				isEmbedded[field.Type] = field.Names == nil
			}
		case *ast.SelectorExpr:
			if n.Sel.Name == "Once" && isSyncPackage(f.importNamed(n.X)) {
				f.insert(n.Sel.Pos(), "Durable")
			}
		}
		return true
	})
}
