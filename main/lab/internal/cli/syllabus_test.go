package cli

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

func TestANewYearIsOneRow(t *testing.T) {
	tier.Long(t, buildsCode)
	known := syllabus.Years
	defer func() { syllabus.Years = known }()
	syllabus.Years = append(slices.Clip(known),
		syllabus.Year{Year: 2099, Numbers: map[string]string{"raft": "7", "rsm": "8"}})

	dir := repository(t, "2022", "")
	test := []byte(`package raft; import "testing"; func TestInitialElection7A(t *testing.T) {}`)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "src/raft/new_test.go"), test, 0o644))

	out, errOut := onCode(t, command.Success, dir, "run", "7A", "-seeds=1", "-v")
	require.Contains(t, out+errOut, "2099")
	require.Regexp(t, `TestReElection7A +ok`, out)
	out, _ = onCode(t, command.Success, dir, "run", "raft/BasicAgree7B", "-seeds=1")
	require.Contains(t, out, "ok: 1 seed of 1 scenario")
	out, _ = onCode(t, command.Success, dir, "grade", "raft", "-part=7A", "-seeds=1", "-json")
	require.Regexp(t, `"part": ?"2A"`, out, "stored grades keep our name")
	require.Contains(t, out, `"7A"`)
}

// What is special about a lab belongs into its row of the syllabus.
func TestNoNameOfALabIsCompared(t *testing.T) {
	files := token.NewFileSet()
	check := func(operands ...ast.Expr) {
		for _, operand := range operands {
			if literal, ok := operand.(*ast.BasicLit); ok {
				name, _ := strconv.Unquote(literal.Value)
				isOperation := name == "lock" // of a mutex, too
				assert.True(t, syllabus.Of(name).Name == "" || isOperation, "%v: %s",
					files.Position(literal.Pos()), literal.Value)
			}
		}
	}
	visit := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "testdata":
			return fs.SkipDir
		case filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.BinaryExpr:
				if node.Op == token.EQL || node.Op == token.NEQ {
					check(node.X, node.Y)
				}
			case *ast.CaseClause:
				check(node.List...)
			}
		}
		return nil
	}
	for _, dir := range []string{"main/lab", "labrpc/labtest"} {
		require.NoError(t, filepath.WalkDir(filepath.Join(moduleDir, dir), visit))
	}
}
