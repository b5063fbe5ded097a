package program

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestInvocation(t *testing.T) {
	t.Chdir(t.TempDir())
	require.Equal(t, "lab", invocation("lab", "lab"))
	require.Equal(t, "'../my bin/lab'", invocation("lab", "../my bin/lab"))
	fresh, cached := "/tmp/go-build12/b001/exe/lab", "/c/aa/"+strings.Repeat("a", 64)+"-d/lab"
	require.Equal(t, "go run 6.824/main/lab", invocation("lab", fresh))
	require.NoError(t, os.WriteFile("go.mod", []byte("tool 6.824/main/lab\n"), 0o644))
	require.Equal(t, "go tool lab", invocation("lab", cached))
	require.NoError(t, os.CopyFS(".", fstest.MapFS{"main/lab/main.go": {}}))
	require.Equal(t, "go run ./main/lab", invocation("lab", cached))
}
