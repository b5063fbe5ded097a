package memlimit

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMemoryLimit(t *testing.T) {
	root := t.TempDir()
	set := func(path, limit string) {
		path = filepath.Join(root, path)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(limit+"\n"), 0o644))
	}
	const v2, v1 = "0::/a/b\n", "12:cpu,cpuacct:/a/b\n4:memory:/a/b\n0::/\n"
	require.Equal(t, int64(math.MaxInt64), groupLimit(root, v1+v2), "no groups")
	set("a/b/memory.max", "max")
	set("a/memory.max", "268435456")
	require.EqualValues(t, 256<<20, groupLimit(root, v2), "an ancestor's limit holds, too")
	require.Equal(t, int64(math.MaxInt64), groupLimit(root, v1))
	set("memory/a/b/memory.limit_in_bytes", "100")
	set("memory/memory.limit_in_bytes", "9223372036854771712")
	require.EqualValues(t, 100, groupLimit(root, v1))
	require.EqualValues(t, int64(9223372036854771712),
		groupLimit(root, "4:memory:/docker/of/the/host\n"))
	require.Positive(t, Bytes())
}

func TestOnlyLimitsOnMemoryCount(t *testing.T) {
	for file, groups := range map[string]string{"memory.max": "0::/",
		"unified/a/memory.max": "0::/a/b", "memory/a/memory.limit_in_bytes": "3:cpu,memory:a"} {
		root := t.TempDir()
		path := filepath.Join(root, file)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte("100\n"), 0o644))
		require.EqualValues(t, 100, groupLimit(root, "damaged:\n"+groups), file)
		require.Equal(t, int64(math.MaxInt64), groupLimit(root, "3:cpu,memoryless:/a"), file)
	}
}

func TestInputMayFillTheHardLimit(t *testing.T) {
	defer func(old func() int64) { hardLimit = old }(hardLimit)
	hardLimit = func() int64 { return 3 << 20 }
	require.EqualValues(t, 3<<20, Bytes())
	require.NoError(t, CheckFits(3<<20))
	require.ErrorContains(t, CheckFits(3<<20+1), "memory is limited to 3 MiB")
}
