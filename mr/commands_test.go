package mr_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/freeport"
	"6.824/labrpc/labtest/tier"
	"6.824/mr/mrtest"
	"6.824/mr/store"
)

// bin returns the folder of the commands, which are built once.
var bin = sync.OnceValues(func() (string, error) {
	built = true
	dir, err := os.MkdirTemp("", "mrbin")
	if err != nil {
		return "", err
	}
	cmd := exec.Command("go", "build", "-ldflags=-w", "-o", dir, "6.824/main/mrcoordinator",
		"6.824/main/mrworker", "6.824/main/mrsequential")
	cmd.Stderr = os.Stderr
	return dir, cmd.Run()
})

func TestMain(m *testing.M) {
	code := labtest.ParallelMain(m, suite)
	if built {
		dir, _ := bin()
		os.RemoveAll(dir)
	}
	os.Exit(code)
}

var built bool

func binDir(t *testing.T) string {
	t.Helper()
	dir, err := bin()
	require.NoError(t, err)
	return dir
}

// commands returns the commands of the reference.
func commands(t *testing.T) mrtest.Commands {
	dir := binDir(t)
	return mrtest.Commands{
		Coordinator: func(ctx context.Context, files ...string) *exec.Cmd {
			if !filepath.IsLocal(files[0]) {
				t.Errorf("the input %s is outside of the job's directory", files[0])
			}
			return exec.CommandContext(ctx, filepath.Join(dir, "mrcoordinator"),
				append([]string{"-lease", "1s"}, files...)...)
		},
		Worker: func(ctx context.Context, app string) *exec.Cmd {
			return exec.CommandContext(ctx, filepath.Join(dir, "mrworker"), app)
		},
		Sequential: func(ctx context.Context, app string, files ...string) *exec.Cmd {
			return exec.CommandContext(ctx, filepath.Join(dir, "mrsequential"),
				append([]string{app}, files...)...)
		},
		Timescale: 0.25,
	}
}

func TestCommands(t *testing.T) { commands(t).Check(t) }

// sh runs a command in dir, and returns its output.
func sh(t *testing.T, dir string, name string, args ...string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "MR_SOCKET="+filepath.Join(dir, "sock"))
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestBadUse(t *testing.T) {
	dir := t.TempDir()
	b := binDir(t)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "in.txt"), []byte("a b"), 0o644))
	for _, c := range []struct {
		name, want string
		args       []string
	}{
		{"no files", "no input files", []string{"mrcoordinator"}},
		{"missing file", "nowhere.txt", []string{"mrcoordinator", "in.txt", "nowhere.txt"}},
		{"directory", "a directory", []string{"mrcoordinator", "."}},
		{"device", "/dev/null", []string{"mrcoordinator", "/dev/null"}},
		{"no reduce tasks", "must be from 1 to 1048576, not 0",
			[]string{"mrcoordinator", "-n", "0", "in.txt"}},
		{"negative reduce tasks", "must be from 1 to 1048576, not -3",
			[]string{"mrcoordinator", "-n", "-3", "in.txt"}},
		{"output is a file", "output directory",
			[]string{"mrcoordinator", "-o", "in.txt", "in.txt"}},
		{"socket is a file", "not a socket",
			[]string{"mrcoordinator", "-listen", "./in.txt", "in.txt"}},
		{"no app", "missing APP", []string{"mrworker"}},
		{"unknown app", `unknown app "wx"; known are crash`, []string{"mrworker", "wx"}},
		{"missing plugin", "nothing.so", []string{"mrworker", "nothing.so"}},
		{"sequential without files", "no input files", []string{"mrsequential", "wc"}},
		{"sequential, missing file", "nowhere.txt", []string{"mrsequential", "wc", "nowhere.txt"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			out, err := sh(t, dir, filepath.Join(b, c.args[0]), c.args[1:]...)
			require.Error(t, err, "%s", out)
			require.Contains(t, out, c.want)
			require.NotContains(t, out, "goroutine", "a panic")
			found, _ := filepath.Glob(filepath.Join(dir, "mr-*"))
			require.Empty(t, found, "leftover files")
		})
	}
}

// mrsequential does not overwrite the output of a coordinator that is at work.
func TestSequentialInALockedFolder(t *testing.T) {
	path, b := t.TempDir(), binDir(t)
	require.NoError(t, os.WriteFile(filepath.Join(path, "in.txt"), []byte("a b"), 0o644))
	dir, err := store.NewDir(path)
	require.NoError(t, err)
	unlock, err := dir.Lock()
	require.NoError(t, err)
	defer unlock()
	if _, err := dir.Lock(); err == nil {
		t.Skip("no file locks on this system")
	}
	out, err := sh(t, path, filepath.Join(b, "mrsequential"), "wc", "in.txt")
	require.Error(t, err)
	require.Contains(t, out, "in use by another job")
}

// After Ctrl-C the commands exit with 130, the convention of shells, and leave nothing behind.
func TestInterruptedCommands(t *testing.T) {
	t.Parallel()
	dir, b := t.TempDir(), binDir(t)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "in.txt"), []byte("a b"), 0o644))
	start := func(name string, arg string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), filepath.Join(b, name), arg)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "MR_SOCKET="+filepath.Join(dir, "sock"))
		require.NoError(t, cmd.Start())
		return cmd
	}
	coordinator, worker := start("mrcoordinator", "in.txt"), start("mrworker", "mtiming")
	require.Eventually(t, func() bool { // it is mapping
		pids, _ := filepath.Glob(filepath.Join(dir, "mr-worker-*"))
		return len(pids) > 0
	}, time.Minute, 10*time.Millisecond)
	for _, cmd := range []*exec.Cmd{worker, coordinator} {
		require.NoError(t, cmd.Process.Signal(os.Interrupt))
		require.Error(t, cmd.Wait())
		require.Equal(t, 130, cmd.ProcessState.ExitCode(), cmd.Args)
	}
	left, err := filepath.Glob(filepath.Join(dir, "mr-[^w]*"))
	require.NoError(t, err)
	require.Empty(t, left)
}

// Asking for help succeeds, and the help goes to standard output.
func TestHelp(t *testing.T) {
	for _, name := range []string{"mrcoordinator", "mrworker", "mrsequential"} {
		cmd := exec.Command(filepath.Join(binDir(t), name), "-h")
		out, err := cmd.Output()
		require.NoError(t, err)
		require.Regexp(t, "(?i)^usage.*"+name, string(out))
	}
}

// mrcoordinator cuts large files, as mr does, if it knows that the app allows it.
func TestCoordinatorCutsLargeFiles(t *testing.T) {
	t.Parallel()
	dir, b := t.TempDir(), binDir(t)
	require.NoError(t,
		os.WriteFile(filepath.Join(dir, "in.txt"), []byte(mrtest.Text(1, 5<<20)), 0o644))
	for app, tasks := range map[string]int{"wc": 5, "indexer": 1} {
		said := make(chan string)
		go func() {
			out, _ := sh(t, dir, filepath.Join(b, "mrworker"), app)
			said <- out
		}()
		out, err := sh(t, dir, filepath.Join(b, "mrcoordinator"), "-app", app, "-split", "1",
			"in.txt")
		require.NoError(t, err, out)
		require.Contains(t, out, fmt.Sprintf("maps=%d ", tasks))
		for _, out := range []string{out, <-said} { // both know the result
			require.Contains(t, out, "the job is over")
			require.Contains(t, out, "outputs=10")
			require.Contains(t, out, "reduce keys:")
		}
	}
}

// freePort returns an unused port of the loopback interface.
func freePort(t *testing.T) string {
	t.Helper()
	port, err := freeport.Reserve(1)
	require.NoError(t, err)
	return strconv.Itoa(port)
}

// fewest is the minimum number of map tasks for that many files.
const fewest = 128

var mapsDone = regexp.MustCompile(`<tr><td>map<td>([0-9]+)`)

// A coordinator with a journal is killed once its status page shows progress, and restarted. The
// worker survives, and the output is that of one run. All of this over TCP.
func TestKilledCoordinator(t *testing.T) {
	t.Setenv("MR_TOKEN", "known to both, not to others")
	dir, b := t.TempDir(), binDir(t)
	var files []string
	for i := range 1500 {
		files = append(files, fmt.Sprintf("in-%04d", i))
		require.NoError(t, os.WriteFile(filepath.Join(dir, files[i]), []byte(mrtest.Text(i, 500)),
			0o644))
	}
	address, page := "127.0.0.1:"+freePort(t), freePort(t)
	start := func(name string, args ...string) (cmd *exec.Cmd, said *bytes.Buffer) {
		said = new(bytes.Buffer)
		cmd = exec.CommandContext(t.Context(), filepath.Join(b, name), args...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = dir, said, said
		require.NoError(t, cmd.Start())
		return cmd, said
	}
	coordinate := append([]string{"-listen", address, "-journal", "journal", "-status", page, "-n",
		"3"}, files...)
	first, said := start("mrcoordinator", coordinate...)
	worker, workerSaid := start("mrworker", "-coordinator", address, "wc")
	done := 0
	require.Eventually(t, func() bool {
		r, err := http.Get("http://127.0.0.1:" + page)
		if err != nil {
			return false
		}
		defer r.Body.Close()
		text, err := io.ReadAll(r.Body)
		if m := mapsDone.FindSubmatch(text); err == nil && m != nil {
			done, _ = strconv.Atoi(string(m[1]))
		}
		return done > 0
	}, time.Minute, time.Millisecond, said)
	require.NoError(t, first.Process.Kill())
	first.Wait()
	require.Less(t, done, fewest, "the job was too fast for this test")
	require.FileExists(t, filepath.Join(dir, "journal"))

	second, said := start("mrcoordinator", coordinate...)
	require.NoError(t, second.Wait(), said)
	require.NoError(t, worker.Wait(), workerSaid)
	require.NoFileExists(t, filepath.Join(dir, "journal"))
	got := sorted(t, dir)
	_, err := sh(t, dir, "sh", "-c", "rm mr-out-*")
	require.NoError(t, err)
	out, err := sh(t, dir, filepath.Join(b, "mrsequential"), append([]string{"wc"}, files...)...)
	require.NoError(t, err, out)
	require.Empty(t, cmp.Diff(sorted(t, dir), got))
}

// The course's own applications can be built as plugins.
func TestPlugin(t *testing.T) {
	tier.Long(t, "a plugin needs the standard library compiled once more")
	t.Parallel()
	cgo, _ := exec.Command("go", "env", "CGO_ENABLED").Output()
	if strings.TrimSpace(string(cgo)) != "1" || runtime.GOOS == "windows" {
		t.Skip("plugins need cgo")
	}
	dir := t.TempDir()
	b := binDir(t)
	if out, err := exec.Command("go", "build", "-buildmode=plugin", "-o",
		filepath.Join(dir, "letters.so"), "./testdata/plugin").CombinedOutput(); err != nil {
		t.Fatalf("building the plugin: %s", out)
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "in.txt"), []byte("apple\nbear\nant\n"),
		0o644))
	out, err := sh(t, dir, filepath.Join(b, "mrsequential"), "letters.so", "in.txt")
	require.NoError(t, err, out)
	got, err := os.ReadFile(filepath.Join(dir, "mr-out-0"))
	require.NoError(t, err)
	require.Equal(t, "a 2\nb 1\n", string(got))
}

// A job on real text, if there is any: in the folder that MR_BOOKS names, or one beside the
// module.
func TestBooks(t *testing.T) {
	t.Parallel()
	dir := os.Getenv("MR_BOOKS")
	if dir == "" {
		dir = filepath.Join("..", "..", "shared", "data", "books")
	}
	books, _ := filepath.Glob(filepath.Join(dir, "*.txt"))
	if len(books) == 0 {
		t.Skip("no books")
	}
	for i := range books {
		books[i], _ = filepath.Abs(books[i])
	}
	for _, app := range []string{"wc", "indexer"} {
		t.Run(app, func(t *testing.T) {
			work, b := t.TempDir(), binDir(t)
			wait := make(chan string, 2)
			for range 2 {
				go func() {
					out, err := sh(t, work, filepath.Join(b, "mrworker"), app)
					if err == nil {
						out = ""
					}
					wait <- out
				}()
			}
			out, err := sh(t, work, filepath.Join(b, "mrcoordinator"), books...)
			require.NoError(t, err, out)
			require.Empty(t, <-wait)
			require.Empty(t, <-wait)
			got := sorted(t, work)
			_, err = sh(t, work, "sh", "-c", "rm mr-out-*")
			require.NoError(t, err)
			out, err = sh(t, work, filepath.Join(b, "mrsequential"),
				append([]string{app}, books...)...)
			require.NoError(t, err, out)
			require.Empty(t, cmp.Diff(sorted(t, work), got))
		})
	}
}

// sorted returns the lines of all outputs in a directory, sorted.
func sorted(t *testing.T, dir string) string {
	out, err := sh(t, dir, "sh", "-c", "cat mr-out-* | LC_ALL=C sort")
	require.NoError(t, err, out)
	return out
}
