//go:build linux

package wine_test

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/verify/internal/wine"
	"6.824/mr/store"
)

const (
	root = "../../../.."
	// profile is the user's folder on drive C. The commands, the temporary directory and all work
	// are below it, so each path needs quotes.
	profile  = "李 雷 (1)"
	patience = 5 * time.Minute
	poll     = 100 * time.Millisecond
)

// A machine is a Wine prefix with Go and the commands, and a working directory in it. The prefix
// stays in the user's cache, so that Go's build cache in it serves the next run.
type machine struct {
	*testing.T
	wine wine.Programs
	env  []string
	home string // the profile, as Linux names it
	dir  string // likewise
}

func newMachine(t *testing.T) machine {
	programs, err := wine.Find()
	require.NoError(t, err)
	cache, err := os.UserCacheDir()
	require.NoError(t, err)
	prefix := filepath.Join(cache, "6.824-wine", runtime.Version())
	require.NoError(t, os.MkdirAll(prefix, 0o755))
	unlock, err := store.LockFile(prefix + ".lock")
	require.NoError(t, err)
	t.Cleanup(unlock)

	m := machine{T: t, wine: programs, home: filepath.Join(prefix, "drive_c", profile),
		dir: prefix}
	// None of this machine's settings for Go or lab may get in.
	m.env = []string{"HOME=" + os.Getenv("HOME"), "PATH=" + os.Getenv("PATH"), "LC_ALL=C.UTF-8",
		"WINEPREFIX=" + prefix, "WINEDEBUG=-all",
		"WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=", // no downloads, no menu entries
		`WINEPATH=C:\Program Files\Go\bin;C:\` + profile + `\bin`, "GOPROXY=off",
		`LAB_CACHE=C:\` + profile + `\cache`}
	if filepath.IsAbs(programs.Server) {
		m.env = append(m.env, "WINESERVER="+programs.Server)
	}
	m.startServer()
	// These commands get no pipes, which the services that they start would keep open.
	require.NoError(t, m.command(programs.Loader, "wineboot").Run())
	require.NoError(t, os.RemoveAll(m.home))
	require.NoError(t, os.MkdirAll(filepath.Join(m.home, "temp"), 0o755))
	require.NoError(t, m.command(programs.Loader, "reg", "add", `HKCU\Environment`, "/f",
		"/v", "TMP", "/d", `C:\`+profile+`\temp`).Run())
	installGo(t, filepath.Join(prefix, "drive_c", "Program Files", "Go"))
	installCommands(t, filepath.Join(prefix, "clone"), filepath.Join(m.home, "bin"))
	return m
}

// startServer starts the server of the prefix. The programs in the prefix end with it, after the
// test or if the test is killed.
func (m machine) startServer() {
	// "--kill=0" sends no signal.
	isRunning := func() bool { return m.command(m.wine.Server, "--kill=0").Run() == nil }
	// With Debian's Wine, the first program in a new prefix chooses a random folder for the socket.
	// This call must do that alone: two programs at once could each choose their own.
	_ = isRunning()

	server := m.command(m.wine.Server, "--foreground", "--persistent")
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGINT}
	require.NoError(m, server.Start())
	m.Cleanup(func() {
		require.NoError(m, server.Process.Signal(os.Interrupt))
		_ = server.Wait() // its status says nothing about the commands
	})
	// A program that finds no server would start one of its own.
	require.Eventually(m, isRunning, patience, poll)
}

// onLinux runs a command of this machine, and returns its standard output.
func onLinux(t *testing.T, dir string, env []string, name string, args ...string) string {
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.Output()
	require.NoError(t, err, "%s %q", name, args)
	return string(out)
}

// installGo builds this machine's Go for Windows, unless dir has it.
func installGo(t *testing.T, dir string) {
	if _, err := os.Stat(filepath.Join(dir, "bin", "go.exe")); err == nil { // which comes last
		return
	}
	require.NoError(t, os.RemoveAll(dir))
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "pkg"), 0o755))
	goroot := strings.TrimSpace(onLinux(t, root, nil, "go", "env", "GOROOT"))
	for _, name := range []string{"VERSION", "go.env", "lib", "src", "pkg/include"} {
		onLinux(t, goroot, nil, "cp", "-RL", "--no-preserve=mode", name, filepath.Join(dir, name))
	}
	build := func(to string, packages ...string) {
		onLinux(t, root, []string{"GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0"}, "go",
			append([]string{"build", "-trimpath", "-pgo=off", "-ldflags=-s -w", "-o",
				filepath.Join(dir, to) + "/"}, packages...)...)
	}
	build("pkg/tool/windows_amd64", "cmd/compile", "cmd/link", "cmd/asm", "cmd/vet")
	build("bin", "cmd/go")
}

// installCommands unpacks the archive of make dist into bin. It builds that from a copy of the
// sources with CRLF, as in a clone that is older than .gitattributes.
func installCommands(t *testing.T, clone, bin string) {
	require.NoError(t, os.RemoveAll(clone))
	defer os.RemoveAll(clone)
	list := onLinux(t, root, nil, "git", "ls-files", "-z", "--eol", "--cached", "--others",
		"--exclude-standard",
		":!main/verify/internal/wine/*_test.go") // so a new step rebuilds nothing
	for entry := range strings.SplitSeq(strings.TrimSuffix(list, "\x00"), "\x00") {
		kind, name, _ := strings.Cut(entry, "\t")
		text, err := os.ReadFile(filepath.Join(root, name))
		if os.IsNotExist(err) { // deleted, but not yet committed
			continue
		}
		require.NoError(t, err)
		if !strings.Contains(kind, "/-text") {
			text = withCRLF(text)
		}
		write(t, filepath.Join(clone, name), text)
	}
	name := onLinux(t, clone, nil, "go", "run", "./main/lab/install", "-dist", t.TempDir(),
		"-tours=false", "windows/amd64")
	archive, err := zip.OpenReader(strings.TrimSpace(name))
	require.NoError(t, err)
	defer archive.Close()
	commands, err := fs.Sub(archive, strings.TrimSuffix(filepath.Base(name), ".zip\n")+"/bin")
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(bin, commands))
}

func withCRLF(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n")) }

func write(t *testing.T, file string, text []byte) {
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(t, os.WriteFile(file, text, 0o644))
}

// in returns the machine for a subtest, in a folder of the profile.
func (m machine) in(t *testing.T, dir string) machine {
	m.T, m.dir = t, filepath.Join(m.home, dir)
	require.NoError(t, os.MkdirAll(m.dir, 0o755))
	return m
}

func (m machine) with(env ...string) machine {
	m.env = slices.Concat(m.env, env)
	return m
}

func (m machine) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Env = m.dir, m.env
	return cmd
}

// read returns the contents of the files that match a pattern, one after the other.
func (m machine) read(pattern string) (all string) {
	names, err := fs.Glob(os.DirFS(m.dir), pattern)
	require.NoError(m, err)
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(m.dir, name))
		require.NoError(m, err)
		all += string(text)
	}
	return all
}

// A process runs a command line.
type process struct {
	m      machine
	line   string
	os     *os.Process
	log    string
	ended  chan struct{}
	status int // once ended is closed
}

// start gives a line to cmd. It travels in a variable, since Wine would escape the quotes in an
// argument.
func (m machine) start(line string) *process {
	return m.with("LINE="+line).launch(line, "cmd", "/c", "%LINE%")
}

// serve starts one of the commands without cmd, so that [process.kill] hits it. It is killed when
// the test ends.
func (m machine) serve(name string, args ...string) *process {
	p := m.launch(name+" "+strings.Join(args, " "),
		append([]string{filepath.Join(m.home, "bin", name+".exe")}, args...)...)
	m.Cleanup(p.kill)
	return p
}

func (m machine) launch(line string, args ...string) *process {
	m.Log(line)
	log, err := os.Create(filepath.Join(m.TempDir(), "log"))
	require.NoError(m, err)
	defer log.Close()
	cmd := m.command(m.wine.Loader, args...)
	cmd.Stdout, cmd.Stderr = log, log
	require.NoError(m, cmd.Start())
	p := &process{m: m, line: line, os: cmd.Process, log: log.Name(), ended: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // the status says it all
		p.status = cmd.ProcessState.ExitCode()
		close(p.ended)
	}()
	return p
}

func (p *process) kill() {
	_ = p.os.Kill() // it may have ended
	<-p.ended
}

func (p *process) output() string {
	text, err := os.ReadFile(p.log)
	require.NoError(p.m, err)
	return string(text)
}

// wait waits for the end, which must have this exit status, and returns the output.
func (p *process) wait(status int) string {
	p.m.Helper()
	select {
	case <-p.ended:
	case <-time.After(4 * patience): // the first build is slow
		p.m.Fatalf("%s does not end:\n%s", p.line, p.output())
	}
	require.Equal(p.m, status, p.status, "%s\n%s", p.line, p.output())
	return p.output()
}

// await waits until a server has printed a text, and returns its output.
func (p *process) await(text string) string {
	p.m.Helper()
	for timeout := time.After(patience); !strings.Contains(p.output(), text); {
		select {
		case <-p.ended:
			require.Contains(p.m, p.output(), text, p.line)
		case <-timeout:
			require.Contains(p.m, p.output(), text, p.line)
		case <-time.After(poll):
		}
	}
	return p.output()
}

// run runs a line, which must exit with status and print what matches the patterns.
func (m machine) run(status int, line string, patterns ...string) string {
	m.Helper()
	out := m.start(line).wait(status)
	for _, pattern := range patterns {
		require.Regexp(m, pattern, out, line)
	}
	return out
}

// find returns what the group of a pattern matches in an output.
func (m machine) find(pattern, out string) string {
	m.Helper()
	match := regexp.MustCompile("(?m)" + pattern).FindStringSubmatch(out)
	require.NotNil(m, match, "no %s in\n%s", pattern, out)
	return strings.TrimSpace(match[1])
}
