package grader

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/sweep"
)

func TestResultFileKeepsOneRuntime(t *testing.T) {
	c := newClassroom(t)
	c.submit("ann", "")
	require.Regexp(t, `^go1.* seeded$`, c.run().Reports[0].Runtime)
	rewriteRuntime := func(field string) {
		text, err := os.ReadFile(c.result())
		require.NoError(t, err)
		text = regexp.MustCompile(`,"runtime":"[^"]*"`).ReplaceAll(text, []byte(field))
		require.NoError(t, os.WriteFile(c.result(), text, 0o644))
	}

	rewriteRuntime("") // as release 9 wrote it
	require.NotEmpty(t, c.run().Reports[0].Runtime)
	require.Equal(t, 1, c.builds)

	rewriteRuntime(`,"runtime":"go1.27.0 stock"`)
	c.submit("bob", "")
	entries, results, err := c.OpenClass(t.Context(), filepath.Join(c.dir, "class"),
		sweep.Share{Index: 1, Count: 1}, c.result())
	require.NoError(t, err)
	_, _, err = c.GradeClass(t.Context(), entries, results, func(int) {})
	require.ErrorContains(t, err, `ann was graded on the runtime "go1.27.0 stock"`)
	require.Len(t, results.Reports, 1)
}
