package gotool

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func TestOldLibraryIsRefused(t *testing.T) {
	require.Equal(t, contract.Release, releaseOf("../../../../../labrpc/labtest"))
	require.NoError(t, checkRelease([]dependency{{ImportPath: "your.code/raft"}}))

	library := t.TempDir()
	kit := filepath.Join(library, "labrpc", "labtest")
	packages := []dependency{{ImportPath: "6.824/labrpc/labtest [a.test]", Dir: kit}}
	require.ErrorContains(t, checkRelease(packages), "needs release 9")

	require.NoError(t, os.MkdirAll(filepath.Join(kit, "contract"), 0o755))
	for release, isRefused := range map[string]bool{"8": true, "9": false, "10": false} {
		source := []byte("package contract\r\n\r\nconst Release = " + release + "\r\n")
		require.NoError(t, os.WriteFile(filepath.Join(kit, "contract", "stored.go"), source, 0o644))
		require.Equal(t, isRefused, checkRelease(packages) != nil, "release %s", release)
		require.Equal(t, release == "10", CheckCanGrade(library) == nil, "release %s", release)
	}
}
