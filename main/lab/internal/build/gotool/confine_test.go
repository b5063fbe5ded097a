package gotool

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConfinedBuildReadsNothingOutside(t *testing.T) {
	t.Setenv("CGO_ENABLED", "1")
	tool, err := Find()
	require.NoError(t, err)
	for _, test := range []struct{ file, text, want string }{
		{"b.go", "//line parser.y:2\npackage a", ""},
		{"b.s", "// We include the flags.\n#include \"textflag.h\"\n", ""},
		{"b.go", "package a; import _ \"other\"", "takes other from outside"},
		{"b.go", "package a; import _ \"missing\"", "does not build"},
		{"b.go", "package a; import \"C\"", "b.go uses cgo"},
		{"b.go", "//line ../other/o.go:1\npackage a", "b.go has a //line directive"},
		{"b.go", "/*line ../other/o.go:1*/package a", "b.go has a //line directive"},
		{"b.s", "\n# /**/ include \"../other/o.go\"\n", "b.s:2 includes a file"},
		{"b.h", "#define I include\n", "b.h:1 includes a file"},
	} {
		root := t.TempDir()
		for name, text := range map[string]string{
			"other/go.mod": "module other", "other/o.go": "package other",
			"a/go.mod": "module a\ngo 1.27\nrequire other v0.0.0\nreplace other => ../other",
			"a/a.go":   "package a", "a/a.s": "", "a/" + test.file: test.text,
		} {
			path := filepath.Join(root, name)
			require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
			require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		}
		dir := filepath.Join(root, "a")
		err := tool.InIsolatedModule(dir).ConfinedTo(dir, "").CheckConfined(t.Context(), ".")
		if test.want == "" {
			require.NoError(t, err, test.text)
		} else {
			require.ErrorContains(t, err, test.want, test.text)
		}
	}
}
