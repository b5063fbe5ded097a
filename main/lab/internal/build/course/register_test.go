package course

import (
	"go/ast"
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOpUnderAnotherNameIsSeen(t *testing.T) {
	for call, want := range map[string]bool{
		`Register(Op{})`:                false,
		`Register(&Option{})`:           false,
		`RegisterName("batch", []Op{})`: false,
		`RegisterName("Op", Other{})`:   false,
		`Register(&Op{})`:               true,
		`Register(new(Op))`:             true,
		`Register((*Op)(nil))`:          true,
		`RegisterName("op", Op{})`:      true,
		`RegisterName("op", &Op{})`:     true,
	} {
		text := "package rsm; func f() { labgob." + call + " }"
		file, err := parser.ParseFile(token.NewFileSet(), "rsm.go", text, 0)
		require.NoError(t, err)
		assert.Equal(t, want, hasCustomOpName([]*ast.File{file}), call)
	}
}
