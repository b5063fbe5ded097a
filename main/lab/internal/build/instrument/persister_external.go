package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"

	"6.824/main/lab/internal/build/edit"
)

// An externalScan collects the uses of a Persister (the course's in-memory disk) outside the
// package that declares it. The other packages are not type-checked, so the scan tracks the names
// of the variables and fields that hold a Persister.
type externalScan struct {
	persisterNames map[string]bool // the variables, fields and parameters that hold a Persister
	selectors      []ast.Expr      // all expressions of the form a.b
	targets        []ast.Expr      // all targets of assignments, and all operands of &
}

// externalUses returns the Persister's members that the files at the given paths use, and the
// members that they may write. It skips the files of the Persister's own package.
func (p *persister) externalUses(paths []string) (used, written map[types.Object]bool) {
	scan := externalScan{persisterNames: map[string]bool{"Persister": true}}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			continue // the compiler will report the error
		}
		syntax, err := edit.Parse(token.NewFileSet(), path, text)
		if err != nil || syntax.Name.Name == p.pkg.Name() {
			continue
		}
		for n := range ast.Preorder(syntax) {
			scan.visit(n)
		}
	}
	used = p.membersIn(scan.selectors, scan.persisterNames)
	written = p.membersIn(scan.targets, scan.persisterNames)
	return used, written
}

// visit adds one syntax node to the scan.
func (s *externalScan) visit(n ast.Node) {
	s.targets = append(s.targets, targetsOf(n)...)
	if operand := addressOperand(n); operand != nil {
		s.targets = append(s.targets, operand)
	}
	switch n := n.(type) {
	case *ast.SelectorExpr:
		s.selectors = append(s.selectors, n)
	case *ast.AssignStmt: // disk := kv.persister
		if s.persisterNames[lastName(n.Rhs[0])] {
			s.persisterNames[lastName(n.Lhs[0])] = true
		}
	case *ast.Field: // persister *raft.Persister
		if lastName(baseOf(n.Type)) == "Persister" {
			for _, name := range n.Names {
				s.persisterNames[name.Name] = true
			}
		}
	}
}

// membersIn returns the exported members that expressions select from a Persister. For
// kv.persister.State[0], that is the field State.
func (p *persister) membersIn(exprs []ast.Expr,
	persisterNames map[string]bool) map[types.Object]bool {
	members := map[types.Object]bool{}
	for _, expr := range exprs {
		for x := expr; x != nil; x = baseOf(x) {
			if ast.IsExported(lastName(x)) && persisterNames[lastName(baseOf(x))] {
				members[p.member(lastName(x))] = true
			}
		}
	}
	return members
}
