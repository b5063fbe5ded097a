package instrument

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// The kit's quotes depend on the notes of this package, so their tests run on instrumented code.
func TestQuotes(t *testing.T) {
	path, err := filepath.Abs("testdata/quoted/server.go")
	require.NoError(t, err)
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	changed, err := Package(map[string][]byte{path: text}, nil, false)
	require.NoError(t, err)
	source, overlay := filepath.Join(t.TempDir(), "a.go"), filepath.Join(t.TempDir(), "overlay")
	require.NoError(t, os.WriteFile(source, changed[path], 0o644))
	text, err = json.Marshal(map[string]any{"Replace": map[string]string{path: source}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(overlay, text, 0o644))
	out, err := exec.Command("go", "test", "-count=1", "-vet=off", "-overlay", overlay,
		"./testdata/quoted").CombinedOutput()
	require.NoError(t, err, "%s", out)
}
