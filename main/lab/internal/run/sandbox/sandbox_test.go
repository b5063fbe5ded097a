//go:build linux

package sandbox

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A machine has a teacher's private folder, and a scratch folder for the boxes.
type machine struct {
	t                *testing.T
	policy           Policy
	private, scratch string
}

// forEachKind runs test for each kind of containment that this machine has.
func forEachKind(t *testing.T, test func(t *testing.T, m *machine)) {
	t.Run("bubblewrap", func(t *testing.T) {
		if err := exec.Command(bubblewrap, "--unshare-all", "--ro-bind", "/", "/", "true").
			Run(); err != nil {
			t.Skip("needs bubblewrap: ", err)
		}
		test(t, newMachine(t, Bubblewrap))
	})
	t.Run("user", func(t *testing.T) { test(t, newMachine(t, OwnUser)) })
}

func newMachine(t *testing.T, kind Kind) *machine {
	if kind == OwnUser && os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	m := &machine{t: t}
	for _, dir := range []*string{&m.private, &m.scratch} {
		var err error
		*dir, err = os.MkdirTemp("/tmp", "sandbox ") // Other users must get there.
		require.NoError(t, err)
		t.Cleanup(func() { os.RemoveAll(*dir) })
	}
	require.NoError(t, os.WriteFile(filepath.Join(m.private, "secret"), []byte("SECRET"), 0o644))
	m.policy = Policy{Kind: kind, Private: []string{m.private, "", "missing", os.DevNull}}
	require.NoError(t, m.policy.Prepare(m.scratch))
	return m
}

// newBox returns a box with the file "built", and the submission's own file "own/code".
func (m *machine) newBox() *Box {
	dir, err := os.MkdirTemp(m.scratch, "")
	require.NoError(m.t, err)
	require.NoError(m.t, os.Mkdir(filepath.Join(dir, "own"), 0o700))
	for _, name := range []string{"built", "own/code"} {
		require.NoError(m.t, os.WriteFile(filepath.Join(dir, name), []byte(name+"\n"), 0o600))
	}
	box, err := m.policy.NewBox(dir, filepath.Join(dir, "own"))
	require.NoError(m.t, err)
	m.t.Cleanup(box.Close)
	return box
}

// shell runs a script in the folder "own" of box, and returns its standard output.
func (m *machine) shell(box *Box, script string, args ...string) string {
	var output []byte
	require.NoError(m.t, box.Use(filepath.Join(box.dir, "traces"), func() (err error) {
		cmd := exec.Command("/bin/sh", append([]string{"-c", script + "\ntrue", "sh"}, args...)...)
		cmd.Dir, cmd.Env = filepath.Join(box.dir, "own"), box.Environ()
		box.Confine(cmd, cmd.Path)
		output, err = cmd.Output()
		return err
	}))
	return string(output)
}

func TestProcessReachesOnlyItsOwnFiles(t *testing.T) {
	t.Setenv("TEACHERS_TOKEN", "TOKEN")
	forEachKind(t, func(t *testing.T, m *machine) {
		box, other := m.newBox(), m.newBox()
		m.shell(other, ":")
		require.NoError(t, os.WriteFile(filepath.Join(box.ResultDir(), "r"), nil, 0o600))

		require.Equal(t, "own/code\nbuilt\n", m.shell(box,
			`cat code ../built "$1/secret" "$2/own/code" "$2/built"; printf "$TEACHERS_TOKEN"`,
			m.private, other.dir))
		require.Equal(t, "code\nlog\n../traces/t\n../results/r\n", m.shell(box,
			`for f in code log ../traces/t ../results/r ../built ../new "$1/secret" "$2/own/code"
			do (echo >>"$f") && echo "$f"; done`, m.private, other.dir))
		require.Equal(t, "it has no capabilities\n", m.shell(box,
			`chmod 0 code; cat code || echo "it has no capabilities"`))
	})
}

func TestProcessFindsItsExecutable(t *testing.T) {
	forEachKind(t, func(t *testing.T, m *machine) {
		require.Equal(t, "found\n", m.shell(m.newBox(),
			"[ /proc/self/exe -ef /bin/sh ] && echo found"))
	})
}

func TestTemporaryFilesDoNotReachTheNextSubmission(t *testing.T) {
	forEachKind(t, func(t *testing.T, m *machine) {
		const script = `for d in /tmp /var/tmp; do mkdir "$d/$1" && echo made; done`
		name := filepath.Base(m.scratch) + "-log"
		for range 2 {
			box := m.newBox()
			require.Equal(t, "made\nmade\n", m.shell(box, script, name))
			box.Close()
		}
	})
}

func TestLinksAndPipesAreRemoved(t *testing.T) {
	forEachKind(t, func(t *testing.T, m *machine) {
		box := m.newBox()
		odd := "closed\xff"
		require.Equal(t, "done\n", m.shell(box, `mkdir "$2" && ln -s "$1" "$2/link" &&
			chmod 100 "$2" && ln -s "$1" ../traces/link && mkfifo pipe && echo done`,
			m.private, odd))
		for _, name := range []string{"own/" + odd + "/link", "traces/link", "own/pipe"} {
			_, err := os.Lstat(filepath.Join(box.dir, name))
			require.ErrorIs(t, err, os.ErrNotExist)
		}
		require.FileExists(t, filepath.Join(box.dir, "own/code"))
		require.FileExists(t, filepath.Join(m.private, "secret"))
	})
}

func TestProcessesOfAUserEndWithItsTests(t *testing.T) {
	m := newMachine(t, OwnUser)
	box := m.newBox()
	require.NoError(t, box.Use("", func() error {
		m.shell(box, "setsid sleep 60 >/dev/null 2>&1 &")
		require.NotEmpty(t, processesOf(box.userID))
		return nil
	}))
	require.Empty(t, processesOf(box.userID))
}

func TestPrivateFilesThatAUserCanReadAreRefused(t *testing.T) {
	m := newMachine(t, OwnUser)
	require.NoError(t, os.Chmod(m.private, 0o711))
	require.ErrorContains(t, m.policy.Prepare(m.scratch), "other users can read "+m.private)

	hidden := filepath.Join(m.newBox().dir, "own")
	require.ErrorContains(t, Policy{Kind: OwnUser}.Prepare(hidden), "can't enter "+hidden)
}

func TestBubblewrapCoversPrivateFilesOfTheSystem(t *testing.T) {
	if err := (Policy{Kind: Bubblewrap}).Prepare(""); err != nil {
		t.Skip(err)
	}
	m := newMachine(t, Bubblewrap)
	const script = "head -c 1 /usr/bin/env; ls /usr/share"
	require.NotEmpty(t, m.shell(m.newBox(), script))
	m.policy.Private = []string{"/usr/bin/env", "/usr/share"}
	require.Empty(t, m.shell(m.newBox(), script))
}

// The test starts itself again, with a secret as its last argument.
func TestSecretLeavesTheCommandLine(t *testing.T) {
	if secret, isChild := strings.CutPrefix(os.Args[len(os.Args)-1], "seed="); isChild {
		require.NoError(t, HideSecret(&secret))
		fmt.Println(secret)
		_, _ = os.Stdin.Read(make([]byte, 1)) // waits for the parent
		return
	}
	child := exec.Command(os.Args[0], "-test.run", t.Name(), "seed=made-up")
	stdin, err := child.StdinPipe()
	require.NoError(t, err)
	stdout, err := child.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, child.Start())
	defer child.Wait()
	defer stdin.Close()

	line, _ := bufio.NewReader(stdout).ReadString('\n')
	require.Equal(t, "made-up\n", line)
	commandLine, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", child.Process.Pid))
	require.NoError(t, err)
	require.Contains(t, string(commandLine), "seed=")
	require.NotContains(t, string(commandLine), "made-up")
}
