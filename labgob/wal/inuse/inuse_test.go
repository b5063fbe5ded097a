package inuse_test

import (
	"io/fs"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal/inuse"
)

// The tests with open files are in main/verify/internal/wine.
func TestOtherResultsAreFinal(t *testing.T) {
	results := []error{nil, fs.ErrNotExist}
	if runtime.GOOS != "windows" {
		results = append(results, syscall.EIO) // which has the number of ERROR_ACCESS_DENIED
	}
	for _, result := range results {
		calls := 0
		require.Equal(t, result, inuse.Retry(func() error { calls++; return result }))
		require.Equal(t, 1, calls, "%v", result)
	}
}
