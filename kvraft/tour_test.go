package kvraft_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// In the services' tours, a link [`Type.Method`](file.go) or [`Func`](file.go) leads to the file
// that declares it.
func TestToursNameRealFunctions(t *testing.T) {
	link := regexp.MustCompile("\\[`(?:(\\w+)\\.)?(\\w+)`\\]\\(([^)]+\\.go)\\)")
	const today = "main/6.5840/"
	for _, lab := range []string{"kvraft", "shardctrler", "shardkv", today + "kvsrv1",
		today + "kvsrv1/lock", today + "kvraft1", today + "kvraft1/rsm", today + "shardkv1"} {
		tour, err := os.ReadFile(filepath.Join("..", lab, "TOUR.md"))
		require.NoError(t, err)
		checked := 0
		for _, m := range link.FindAllStringSubmatch(string(tour), -1) {
			receiver, name := m[1], m[2]
			if name == "go" { // the name of a file
				continue
			}
			if receiver != "" {
				receiver = `\(\w+ \*?` + receiver + `\b[^)]*\) `
			}
			source, err := os.ReadFile(filepath.Join("..", lab, m[3]))
			require.NoError(t, err)
			declaration := regexp.MustCompile(`(?m)^func ` + receiver + name + `\b`)
			require.True(t, declaration.Match(source), "%s: %s is not there", lab, m[0])
			checked++
		}
		require.NotZero(t, checked, lab)
	}
}
