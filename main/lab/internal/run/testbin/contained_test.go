package testbin

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/sandbox"
)

func TestContainedResultNamesOnlyItsTraces(t *testing.T) {
	dir := t.TempDir()
	box, err := sandbox.Policy{Kind: sandbox.Bubblewrap}.NewBox(dir, dir)
	require.NoError(t, err)
	b := Binary{Sandbox: box, TraceDir: filepath.Join(dir, "traces")}
	naming := func(path string) Result {
		return Result{Page: path, Report: &contract.Report{Trace: path},
			Shrunk: &contract.Shrunk{File: path}}
	}
	for suffix, isKept := range map[string]bool{"/a": true, "": false, "2/a": false,
		"/../a": false, "/link/../a": false} {
		path := b.TraceDir + filepath.FromSlash(suffix)
		result, want := naming(path), Result{Report: &contract.Report{}}
		if isKept {
			want = naming(path)
		}
		b.dropForeignPaths(&result)
		require.Equal(t, want, result, suffix)
	}
}
