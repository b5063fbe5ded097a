package instrument

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	_ "6.824/labrpc/labtest" // so that a change to the kit outdates a cached result
)

// The kit's quotes depend on the notes of this package, so their tests run on instrumented code.
func TestQuotes(t *testing.T) {
	// The linker drops the code that quotes, so only reading its folder outdates a cached result.
	_, err := os.ReadDir("../../../../../labrpc/labtest/internal/quote")
	require.NoError(t, err)
	for _, dir := range []string{"quoted", "store"} {
		t.Run(dir, func(t *testing.T) { testInstrumented(t, "./testdata/"+dir) })
	}
}

func testInstrumented(t *testing.T, dir string) {
	require.FileExists(t, dir+"/server_test.go") // for the cache, too
	path, err := filepath.Abs(dir + "/server.go")
	require.NoError(t, err)
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	changed, err := Package(map[string][]byte{path: text}, nil, Values)
	require.NoError(t, err)
	source, overlay := filepath.Join(t.TempDir(), "a.go"), filepath.Join(t.TempDir(), "overlay")
	require.NoError(t, os.WriteFile(source, changed[path], 0o644))
	text, err = json.Marshal(map[string]any{"Replace": map[string]string{path: source}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(overlay, text, 0o644))
	out, err := exec.Command("go", "test", "-count=1", "-vet=off", "-overlay", overlay,
		dir).CombinedOutput()
	require.NoError(t, err, "%s", out)
}
