package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// layers are the folders of main/lab/internal, from the top down, as architecture.md lists them.
var layers = []string{
	"cli", "explain", "workspace", "learn", "play", "grade", "hints", "mutants", "run", "build",
	"lang",
}

func TestImportsPointDownTheLayers(t *testing.T) {
	const prefix = "6.824/main/lab/internal/"
	depth := func(pkg string) int {
		folder, _, _ := strings.Cut(strings.TrimPrefix(pkg, prefix), "/")
		require.Contains(t, layers, folder, "give the new folder a place among the layers")
		return slices.Index(layers, folder)
	}

	list := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, prefix+"...")
	out, err := list.Output()
	require.NoError(t, err)
	require.NotEmpty(t, out)
	for line := range strings.Lines(string(out)) {
		pkg, imports, _ := strings.Cut(line, " ")
		own := depth(pkg)
		for imported := range strings.FieldsSeq(imports) {
			if strings.HasPrefix(imported, prefix) {
				assert.GreaterOrEqual(t, depth(imported), own, "%s imports %s", pkg, imported)
			}
		}
	}
}
