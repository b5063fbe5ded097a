package workspace

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/workspace/grader"
)

func TestCourseCodeIsBuiltOnceButASubmissionIsNotKept(t *testing.T) {
	const code = "../build/course/testdata/interleavings"
	cache, quiet := t.TempDir(), screen.Plain(io.Discard)
	t.Setenv("LAB_CACHE", cache)
	kept := func() []string {
		found, err := filepath.Glob(filepath.Join(cache, "built", "*"))
		require.NoError(t, err)
		return found
	}
	ws, err := InSourceTree(t.Context(), quiet)
	require.NoError(t, err)
	defer ws.Close()
	g := new(grader.Grader)
	ws.NewHost(g)
	_, _, err = g.Open(t.Context(), code, "raft")
	require.NoError(t, err)
	require.Empty(t, kept())

	// A new build would have the path of its own temporary module.
	var binaries [2]string
	for i := range binaries {
		ws, all, err := OpenCode(t.Context(), code, []string{"raft"}, gotool.BuildOptions{}, quiet)
		require.NoError(t, err)
		data, err := os.ReadFile(all[0].Binary.Path)
		require.NoError(t, err)
		binaries[i] = string(data)
		ws.Close()
	}
	require.True(t, binaries[0] == binaries[1], "it is built twice")
	require.Len(t, kept(), 1)
}
