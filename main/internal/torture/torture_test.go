//go:build linux

package torture

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// TestMain lets the test binary play a server that has some flaw, and a torture of it.
func TestMain(m *testing.M) {
	switch os.Args[min(1, len(os.Args)-1)] {
	case "serve":
		os.Exit(serve(os.Args[2], os.Args[3]))
	case "torture":
		os.Exit(Main(context.Background(), map[string]System{"fake": new(fake)}, os.Args[2:],
			os.Stdout, os.Stderr))
	}
	m.Run()
}

// serve writes its process ID to its disk, over and over.
func serve(dir, flaw string) int {
	os.MkdirAll(dir, 0o700)
	for flaw != "quits" {
		if err := os.WriteFile(dir+"/pid", fmt.Append(nil, os.Getpid()), 0o600); err != nil {
			if flaw != "silent" {
				fmt.Println(err)
			}
			return 1
		}
		fmt.Println("pid", os.Getpid())
		time.Sleep(50 * time.Millisecond)
	}
	return 0
}

// fake is a system of one server, which talks to nobody.
type fake struct {
	flaw    string
	verdict Verdict
	run     *Run
}

func (f *fake) Start(_ context.Context, r *Run) error {
	s, err := r.Add("a")
	if err != nil {
		return err
	}
	f.run, s.Args = r, []string{"serve", s.Dir, f.flaw}
	return s.Start()
}

func (f *fake) Work(ctx context.Context) {
	for Sleep(ctx, 10*time.Millisecond) {
		f.run.Invoke(0, "ping")("pong")
		f.run.Progress()
	}
}

func (*fake) Leaders() []string                      { return nil }
func (*fake) Replace(context.Context, *Server) error { return fmt.Errorf("no spare") }
func (f *fake) Judge(context.Context) Verdict        { return f.verdict }
func (*fake) Close()                                 {}

// pids returns those of all processes that the server in a folder of runs has had.
func pids(dir string) (pids []int) {
	logs, _ := filepath.Glob(dir + "/*/a.log")
	for _, log := range logs {
		text, _ := os.ReadFile(log)
		for word := range strings.FieldsSeq(string(text)) {
			if pid, err := strconv.Atoi(word); err == nil {
				pids = append(pids, pid)
			}
		}
	}
	return pids
}

// state returns the letter that Linux has for the state of a process, or "" if it has ended.
func state(pid int) string {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if _, rest, ok := strings.Cut(string(stat), ") "); ok && rest[0] != 'Z' {
		return rest[:1]
	}
	return ""
}

func TestVerdicts(t *testing.T) {
	for want, c := range map[string]struct {
		system *fake
		faults string
	}{
		"":                         {&fake{}, "kill,killall,pause,disk"},
		"no server ends by itself": {&fake{flaw: "quits"}, "pause,cut"},
		"a server can be replaced": {&fake{}, "replace"},

		"sanity": {&fake{verdict: Verdict{Check: "sanity", Failure: "no"}}, "none"},

		"a full disk stops a server with the reason": {&fake{flaw: "silent"}, "disk"},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			dir := t.TempDir()
			status := Main(t.Context(), map[string]System{"fake": c.system},
				[]string{"-for", "1ms", "-faults", c.faults, "-dir", dir, "-o", dir + "/t"},
				&out, &out)
			assert.Equal(t, min(len(want), 1), status, out.String())
			assert.Contains(t, out.String(), want)
			recorded, err := trace.Read(dir + "/t")
			require.NoError(t, err)
			assert.Equal(t, want, recorded.Footer.Check)
			assert.Equal(t, want == "", recorded.Footer.OK)
			for _, pid := range pids(dir) {
				assert.Empty(t, state(pid), "process %d is left", pid)
			}
		})
	}
}

func TestFaultWithoutEffectIsVacuous(t *testing.T) {
	r := &Run{Options: Options{Faults: []string{"cut"}}, faults: map[string]*tally{"cut": {5, 0}}}
	assert.ErrorContains(t, r.checkFaultsHit(), "not vacuous")
	r.faults["cut"].hit++
	assert.NoError(t, r.checkFaultsHit())
}

func TestKilledTortureLeavesNoStoppedServer(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cmd := exec.Command(os.Args[0], "torture", "-faults", "pause", "-dir", dir)
	require.NoError(t, cmd.Start())
	defer cmd.Process.Kill()
	require.Eventually(t, func() bool { return len(pids(dir)) > 0 && state(pids(dir)[0]) == "T" },
		patience, 10*time.Millisecond)
	require.NoError(t, cmd.Process.Signal(syscall.SIGKILL))
	require.Error(t, cmd.Wait())
	require.Eventually(t, func() bool { return state(pids(dir)[0]) == "" },
		patience, 10*time.Millisecond)
}

func TestWrongUsageStartsNothing(t *testing.T) {
	for _, args := range []string{
		"-for 0s", "-for 2h", "-faults flood", "other", "-o /no/such/t",
	} {
		system := new(fake)
		var stderr bytes.Buffer
		status := Main(t.Context(), map[string]System{"fake": system}, strings.Fields(args),
			io.Discard, &stderr)
		assert.Equal(t, 2, status, args)
		assert.NotEmpty(t, stderr.String(), args)
		assert.Nil(t, system.run, args)
	}
}

func TestProxyTroublesOnlyTheChosenLinks(t *testing.T) {
	echo, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer echo.Close()
	go func() {
		for c, err := echo.Accept(); err == nil; c, err = echo.Accept() {
			go io.Copy(c, c)
		}
	}()
	var n network
	defer n.close()
	addr, err := n.listen("b", echo.Addr().String())
	require.NoError(t, err)
	call := func(from string) chan error {
		c, err := net.Dial("tcp", addr)
		require.NoError(t, err)
		t.Cleanup(func() { c.Close() })
		fmt.Fprintf(c, "{\"from\":%q}\n", from)
		answered := make(chan error, 1)
		go func() {
			_, err := c.Read(make([]byte, 1))
			answered <- err
		}()
		return answered
	}
	notToC := func(from, to string) bool { return from == "b" && to != "c" }

	cut := &linkFault{affects: notToC}
	end := n.disturb(cut)
	assert.NoError(t, <-call("c"))
	assert.NoError(t, <-call(""))
	assert.False(t, cut.hit.Load())
	held := call("a")
	require.Eventually(t, cut.hit.Load, patience, time.Millisecond)
	assert.Empty(t, held)
	assert.True(t, end())
	assert.NoError(t, <-held)

	defer n.disturb(&linkFault{affects: notToC, reset: true})()
	assert.Error(t, <-call("a"))
}
