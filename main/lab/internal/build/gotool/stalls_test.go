package gotool

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStallsOfReferencesAreNeverLeftOut(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":    "module own\n\ngo 1.27\n",
		"a_test.go": "package own\n",
		"a.go":      "package own\nvar labstall int // a name of ours\nfunc f() { go f() }\n",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	tool, err := Find()
	require.NoError(t, err)
	build := func(opt BuildOptions) error {
		return tool.In(dir).BuildTest(t.Context(), ".", filepath.Join(dir, "own.test"), opt)
	}
	require.NoError(t, build(BuildOptions{Instrumented: true}))
	require.ErrorContains(t, build(BuildOptions{Instrumented: true, StallReferences: true}),
		"can't be built with stalls")
}
