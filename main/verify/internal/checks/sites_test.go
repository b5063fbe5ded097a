package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// This file finds the places at which the suites make their checks, so that a coverage profile
// can show which checks a tier has made.

// A site is a place at which a suite may report a violation. A run makes the check if it gets to
// the condition. If a suite chooses a check only after it has found a failure, no passing run gets
// there, in either tier.
type site struct {
	check     string // the check's variable; for a history of operations, its position
	condition token.Position
}

// declaredChecks returns the names of the variables that declare a sim.Check in the six labs or
// in the simulator.
func declaredChecks(t *testing.T) map[string]bool {
	declared := map[string]bool{}
	readFile := func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
		require.NoError(t, err)
		for n := range ast.Preorder(tree) {
			if spec, ok := n.(*ast.ValueSpec); ok && hasCheckLiteral(spec) {
				declared[spec.Names[0].Name] = true
			}
		}
		return nil
	}
	for lab := range checkers {
		require.NoError(t, filepath.WalkDir(filepath.Join(root, lab), readFile))
	}
	require.NoError(t, filepath.WalkDir(filepath.Join(root, "labrpc/labtest/sim"), readFile))
	return declared
}

func hasCheckLiteral(spec *ast.ValueSpec) bool {
	for n := range ast.Preorder(spec) {
		literal, ok := n.(*ast.CompositeLit)
		if !ok || literal.Type == nil {
			continue
		}
		if name := types.ExprString(literal.Type); name == "sim.Check" || name == "Check" {
			return true
		}
	}
	return false
}

// sitesIn returns the places in a file of the module at which a function uses a declared check,
// or creates a history, which is checked for linearizability.
func sitesIn(t *testing.T, file string, declared map[string]bool) (all []site) {
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, filepath.Join(root, file), nil, 0)
	require.NoError(t, err)
	ast.PreorderStack(tree, nil, func(n ast.Node, around []ast.Node) bool {
		if field, ok := n.(*ast.SelectorExpr); ok {
			onlyDescribes := field.Sel.Name == "Name" || field.Sel.Name == "Paper"
			return !onlyDescribes
		}
		name, ok := n.(*ast.Ident)
		if !ok {
			return true
		}
		if name.Name == "NewHistory" {
			position := files.Position(name.Pos())
			all = append(all, site{position.String(), position})
		} else if c := condition(around); declared[name.Name] && c != nil {
			all = append(all, site{name.Name, files.Position(c.Pos())})
		}
		return true
	})
	return all
}

// condition returns the innermost if, switch or call of Ensure among the nodes around a use of a
// check. Without one, it returns the first statement of the innermost block, which has returned
// early if all is well. It returns nil outside of functions.
func condition(around []ast.Node) ast.Node {
	var innermost ast.Node
	for _, n := range slices.Backward(around) {
		switch n := n.(type) {
		case *ast.IfStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			return n
		case *ast.CallExpr:
			if method, ok := n.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "Ensure" {
				return n
			}
		case *ast.BlockStmt:
			if innermost == nil && len(n.List) > 0 {
				innermost = n.List[0]
			}
		}
	}
	return innermost
}

// The comparison of the tiers would pass without a word if it overlooked most checks.
func TestSitesOfChecksAreFound(t *testing.T) {
	declared := declaredChecks(t)
	files, err := fs.Glob(os.DirFS(root), "raft/internal/invariant/*.go")
	require.NoError(t, err)
	var found []string
	for _, file := range files {
		if !strings.HasSuffix(file, "_test.go") {
			for _, s := range sitesIn(t, file, declared) {
				found = append(found, s.check)
			}
		}
	}
	require.Subset(t, found, []string{"LeaderCompleteness", "LogMatching"})
}
