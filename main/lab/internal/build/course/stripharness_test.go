package course

import (
	"go/format"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTesterIsRemovedFromOneLine(t *testing.T) {
	const rest = `func start(*testing.T) { exec.Command("") } ; var out = os.Stdout`
	for _, imports := range []string{
		`import ("os"; "os/exec"; "testing"); `,
		`import ("testing"; "os/exec"; "os";); `,
		`import ("os/exec" ; "os" ; "testing" /* ours */ ;) ; `,
		`import "os/exec"; import "testing" ; import "os"; `,
	} {
		texts := map[string][]byte{"util.go": []byte("package mr; " + imports + rest)}
		stripHarness(texts)
		text, err := format.Source(texts["util.go"])
		require.NoError(t, err, "%s", texts["util.go"])
		require.Contains(t, string(text), `"os"`, imports)
		require.NotRegexp(t, "exec|testing", string(text), imports)
	}
}
