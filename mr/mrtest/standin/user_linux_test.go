package standin_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// unprivileged reports whether the test may go on. Root is refused nothing, so for root it runs
// the test in a process of the user nobody instead.
func unprivileged(t *testing.T) bool {
	if os.Geteuid() != 0 {
		return true
	}
	const nobody = 65534
	args := slices.DeleteFunc(slices.Clone(os.Args[1:]), func(arg string) bool {
		return strings.HasPrefix(arg, "-test.") && strings.Contains(arg, "=") // some name files
	})
	// This name needs no access to the directories above the binary.
	cmd := exec.Command("/proc/self/exe", append(args, "-test.v", "-test.run=^"+t.Name()+"$")...)
	cmd.Dir, cmd.Env = "/", append(os.Environ(), "TMPDIR=/tmp", "GOTMPDIR=", "GOCOVERDIR=")
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	out, err := cmd.CombinedOutput()
	if cmd.Process == nil {
		t.Skipf("root can't become another user here: %v", err)
	}
	require.NoError(t, err, "%s", out)
	if strings.Contains(string(out), "--- SKIP: ") {
		t.Skipf("%s", out)
	}
	require.Contains(t, string(out), "--- PASS: "+t.Name())
	return false
}

// enterTempDir changes to a new directory, which is removed whatever the modes within it.
func enterTempDir(t *testing.T) string {
	dir := t.TempDir()
	t.Cleanup(func() {
		require.NoError(t, filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error {
			return os.Chmod(name, 0o700)
		}))
	})
	t.Chdir(dir)
	return dir
}
