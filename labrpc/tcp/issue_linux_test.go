package tcp

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// A file can't be created if its path is too long, even by root.
func TestMakeCertsReportsEachFileThatItCannotCreate(t *testing.T) {
	const longest = 4095
	for room, file := range map[int]string{-1: "mkdir", 1: "ca-key.pem", 12: "longer-key.pem"} {
		dir := t.TempDir()
		for longest-room-len(dir) > 250 {
			dir = filepath.Join(dir, strings.Repeat("d", 200))
		}
		dir = filepath.Join(dir, strings.Repeat("d", longest-room-len(dir)-1))
		err := MakeCerts(dir, peer("longer"))
		require.ErrorContains(t, err, file)
		require.ErrorIs(t, err, syscall.ENAMETOOLONG)
	}
}

func TestFileThatIsOnlyPartlyWrittenIsRemoved(t *testing.T) {
	const limit = 1 << 20 // bytes: it applies to the whole process, so it spares ordinary files
	file := filepath.Join(t.TempDir(), "a.pem")
	var old syscall.Rlimit
	require.NoError(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &old))
	require.NoError(t,
		syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: limit, Max: old.Max}))
	err := writePEM(file, "CERTIFICATE", make([]byte, limit), 0o600)
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &old))
	require.ErrorIs(t, err, syscall.EFBIG)
	require.NoFileExists(t, file)
}
