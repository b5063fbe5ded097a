package course

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/build/gotool"
)

// asProcesses replaces the suite. It prints what mr.Run returns in three processes, one of which
// starts after another, and then how two more processes ended.
const asProcesses = `package lab

import (
	"fmt"
	"os"
	"testing"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
	"your.code/mr"
)

func Test(t *testing.T) {
	o := sim.Run(t, sim.Config{Limit: time.Hour, Patience: time.Minute, MayLeak: true},
		func(w *sim.World) {
			s := system.New(w)
			s.OnExit = func(p *system.Process) { _, n, why := p.Exited(); fmt.Println(n, why) }
			add := func(name string, main func()) *sim.Machine {
				return s.Add(name, s.Directory(system.Home), func(*system.Process) { main() })
			}
			run := func() { fmt.Print(mr.Run()) }
			a := add("a", run)
			for _, m := range []*sim.Machine{a, add("b", run), a, add("c", mr.Panic),
				add("library", func() { os.Exit(7) })} {
				m.Start()
				w.Sleep(time.Minute)
			}
		})
	if o.Frozen != "" || o.Violation != nil {
		t.Fatal(o.Frozen, o.Violation)
	}
}
`

// Each simulated process does what a real one does with the code as it was written.
func TestRewrittenCodeMeansTheSame(t *testing.T) {
	tier.Long(t, "it builds two programs, one with the seeded runtime")
	src, dir := t.TempDir(), t.TempDir()
	require.NoError(t, os.CopyFS(src, os.DirFS("testdata/hardcases")))
	crlf := strings.ReplaceAll(readFile(t, src, "mr/crlf.go"), "\r", "")
	for name, text := range map[string]string{
		"go.mod":     "module 6.824\n\ngo 1.15\n",
		"mr/crlf.go": "\uFEFF" + strings.ReplaceAll(strings.TrimSpace(crlf), "\n", "\r\n"),
		"main.go":    `package main; import "6.824/mr"; func main() { print(mr.Run()) }`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(src, name), []byte(text), 0o644))
	}
	output := func(dir string, command ...string) string {
		cmd := exec.Command(command[0], command[1:]...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOWORK=off")
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	want := output(src, "go", "run", ".")
	require.FileExists(t, filepath.Join(src, "renamed"))
	require.Regexp(t, `goroutines.go:\d+ \[9\]`, want, "the loop has the old meaning")

	kit, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	repo, err := Open(src)
	require.NoError(t, err)
	_, err = repo.Write(dir, Kit{ModulePath: "6.824", Dir: kit}, "mr")
	require.NoError(t, err)
	// With this path, the module may import package system.
	mod := moduleLine.ReplaceAllString(readFile(t, dir, "go.mod"), "module 6.824/mr/mrtest/lab")
	for name, text := range map[string]string{"go.mod": mod, "mr/lab_test.go": asProcesses} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	tool, err := gotool.Find()
	require.NoError(t, err)
	binary, fatal := filepath.Join(dir, "mr.test"), func(why error) { t.Fatal(why) }
	err = tool.In(dir, "GOWORK=off", "GOFLAGS=-mod=mod").BuildTest(t.Context(), "./mr", binary,
		gotool.BuildOptions{Seeded: true, OnRuntimeFallback: fatal, Instrumented: true,
			OnInstrumentFailure: fatal})
	require.NoError(t, err, "%#v", err)

	empty := t.TempDir()
	require.Equal(t, strings.Repeat(want+"0 main has returned\n", 3)+
		"2 panic: failed\n7 a library has called os.Exit(7)\nPASS\n",
		regexp.MustCompile(` at \w+\.go:\d+`).ReplaceAllString(output(empty, binary), ""))
	created, err := os.ReadDir(empty)
	require.NoError(t, err)
	require.Empty(t, created, "a simulated process has created a real file")
}

func TestReachIsReported(t *testing.T) {
	const zap = `import "go.uber.org/zap"; `
	for _, c := range []struct{ code, other, want string }{
		{`import ("os"; "net/rpc"; "net/url"; "log/slog"; "sync"; "6.824/labgob")`, "", ""},
		{`import ("github.com/google/uuid"; "github.com/gofrs/uuid/v5")`, "", ""},
		{`import "github.com/sasha-s/go-deadlock"`, "", ""},
		{`type Reply struct{ OutputPaths []string }`, "", ""},
		{zap + `import "os"; var _, _ = zap.NewExample, os.Open`, "", ""},
		{`import "os/exec"`, "", "mr.go:2 imports os/exec, which has no stand-in"},
		{`import _ "net/http/pprof"`, "", "imports net/http/pprof"},
		{`import "syscall"`, "", "imports syscall"},
		{`import "google.golang.org/grpc"`, "", "imports google.golang.org/grpc"},
		{`import "golang.org/x/exp/mmap"`, "", "imports golang.org/x/exp/mmap"},
		{`import "github.com/sirupsen/logrus/hooks/syslog"`, "", "hooks/syslog"},
		{`import "6.824/util"`, "", "util.go:1 imports os/signal"},
		{zap + `var _ = zap.Open`, "", "mr.go:2 uses zap.Open"},
		{zap + "var config = `{\"outputPaths\": [\"log\"]}`", "", "uses outputPaths"},
		{zap + `var c zap.Config`, `var _ = c.OutputPaths`, "other.go:1 uses OutputPaths"},
		{`import "github.com/satori/go.uuid"; var _ = uuid.NewV1`, "", "uses uuid.NewV1"},
		// The tester's functions count only if the code uses them.
		{`type T int; func (T) cleanup() { cleanup := T.cleanup; _ = cleanup }`, tester2026, ""},
		{`func Worker() { cleanup() }`, tester2026, "other.go:1 imports os/exec"},
	} {
		_, err := write(t, map[string]string{"go.mod": "module 6.824\n",
			"mr/mr.go": "package mr\n" + c.code, "mr/other.go": "package mr; " + c.other,
			"labgob/labgob.go": "package labgob",
			"util/util.go":     `package util; import "os/signal"`}, "mr")
		if c.want == "" {
			require.NoError(t, err, c.code)
			continue
		}
		require.ErrorAs(t, err, new(*RealIOError), c.code)
		require.ErrorContains(t, err, c.want)
	}
}

const tester2026 = `import ("os/exec"; "testing")
func cleanup() { find() }
func find() { exec.Command("find") }
func compare(t *testing.T) {}`
