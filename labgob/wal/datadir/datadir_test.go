package datadir_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal/datadir"
)

func TestForeignFolderIsRefusedUnderAnySpelling(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("server", []byte("the user's"), 0o644))
	kind := datadir.Kind{Command: "kv up", Marks: []string{"cluster.json"}}
	require.ErrorContains(t, kind.Check("."), "is no folder of kv up")
	require.ErrorContains(t, kind.Check("none/.."), "is no folder of kv up")
	require.NoError(t, kind.Check("none/../new"))
}
