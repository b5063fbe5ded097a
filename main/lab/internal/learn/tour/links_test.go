package tour

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// In the labs' tours and READMEs, a link [`Type.Method`](file.go) or [`Func`](file.go) leads to the
// file that declares it.
func TestToursNameRealFunctions(t *testing.T) {
	link := regexp.MustCompile("\\[`(\\w+(?:\\.\\w+)?)`\\]\\(([^)]+\\.go)\\)")
	const today = "main/6.5840/"
	pages := []string{"kvraft/README.md", "shardctrler/README.md", "shardkv/README.md"}
	for _, lab := range []string{"mr", "raft", "kvraft", "shardctrler", "shardkv", "pow",
		today + "kvsrv1", today + "kvsrv1/lock", today + "kvraft1", today + "kvraft1/rsm",
		today + "shardkv1"} {
		pages = append(pages, lab+"/"+File)
	}
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(repository, page))
		require.NoError(t, err)
		checked := 0
		for _, m := range link.FindAllStringSubmatch(string(text), -1) {
			name, file := m[1], m[2]
			if filepath.Ext(name) == ".go" {
				continue
			}
			source, err := os.ReadFile(filepath.Join(repository, filepath.Dir(page), file))
			require.NoError(t, err)
			_, _, err = declaration(source, name)
			require.NoError(t, err, "%s: %s", page, m[0])
			checked++
		}
		require.NotZero(t, checked, page)
	}
}
