package cli

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/learn/skeleton"
)

func TestModuleRemembersItsLanguage(t *testing.T) {
	above := t.TempDir()
	module := filepath.Join(above, "mine")
	require.NoError(t, skeleton.WriteIn(words.Chinese, "kvsrv", module, moduleDir))
	require.NoError(t, os.Mkdir(filepath.Join(module, "below"), 0o755))
	require.NoError(t, os.CopyFS(filepath.Join(above, "junk"),
		fstest.MapFS{"go.mod": {}, skeleton.LanguageFile: {Data: []byte("?")}}))
	for _, c := range []struct {
		dir, variable, line string
		want                words.Language
	}{
		{"mine", "", "run", words.Chinese},
		{"mine/below", "", "run -seed=1", words.Chinese},
		{"mine", "", "grade", words.Chinese},
		{"mine", "", "run -lang=en", words.English},
		{"mine", "en", "run", words.English},
		{".", "", "grade mine", ""},
		{"mine", "", "grade -seed=secret", ""},
		{"mine", "", "gradescope", ""},
		{"junk", "", "grade", ""},
	} {
		t.Chdir(filepath.Join(above, c.dir))
		t.Setenv(words.Variable, c.variable)
		args := strings.Fields(c.line)
		f := flag.NewFlagSet(args[0], flag.ContinueOnError)
		f.String("seed", "", "")
		h := defineHintFlags(f)
		require.NoError(t, f.Parse(args[1:]))
		require.NoError(t, h.validate(f))
		assert.Equal(t, c.want, h.lang, "%+v", c)
	}
}
