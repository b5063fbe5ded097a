package course

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWhichVariablesServersMayShare(t *testing.T) {
	for code, constant := range map[string]bool{
		`var x = false`:                      true,
		`var x = 300 * time.Millisecond`:     true,
		`var x = errors.New("no")`:           true,
		`var x = flag.Bool("x", false, "")`:  true,
		`var x = 300 + rand.Intn(300)`:       false,
		`var x = time.Now()`:                 false,
		`var x sync.Mutex`:                   false,
		`var x counter = 0`:                  false,
		`var x = 0; func f() { x++ }`:        false,
		`var x = 0; func f() { x, _ = g() }`: false,
		`var x = 0; func f() { g(&x) }`:      false,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; "+code, 0)
		require.NoError(t, err)
		assert.Equal(t, constant, !slices.Contains(mutableGlobals([]*ast.File{file}), "x"), code)
	}
}
