package main

import (
	"archive/zip"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/freeport"
	"6.824/main/internal/children"
)

// asCounter, in the environment, makes the test binary the command.
const asCounter = "RUN_AS_COUNTER"

func TestMain(m *testing.M) {
	if os.Getenv(asCounter) == "" {
		os.Exit(m.Run())
	}
	context.AfterFunc(children.Context(context.Background()), func() { os.Exit(0) })
	main()
}

// processes runs the command, with three servers.
type processes struct {
	*testing.T
	dir     string
	servers string // the flag
	group   children.Group
}

func newProcesses(t *testing.T) *processes {
	t.Setenv(asCounter, "1")
	var addrs []string
	for range 3 {
		addr, err := freeport.Addr()
		require.NoError(t, err)
		addrs = append(addrs, addr)
	}
	p := &processes{T: t, dir: t.TempDir(), servers: "-servers=" + strings.Join(addrs, ",")}
	t.Cleanup(p.group.Stop)
	return p
}

func (p *processes) start(me int) *children.Child {
	n := strconv.Itoa(me)
	server, err := p.group.Start(children.Spec{Name: "server " + n,
		Args: []string{p.servers, "-dir", p.dir, "-serve", n},
		Log:  filepath.Join(p.dir, n+".log")})
	require.NoError(p, err)
	return server
}

func (p *processes) kill(servers ...*children.Child) {
	for _, server := range servers {
		require.NoError(p, server.Err())
		require.NoError(p, server.Signal(os.Kill))
		<-server.Done()
	}
}

// expect runs a client, and checks the total that it prints.
func (p *processes) expect(total string, args ...string) {
	p.Helper()
	self, err := os.Executable()
	require.NoError(p, err)
	out, err := exec.Command(self, append(args, p.servers)...).CombinedOutput()
	require.NoError(p, err, "%s", out)
	require.Equal(p, total+"\n", string(out))
}

func TestSurvivesKill9(t *testing.T) {
	p := newProcesses(t)
	s0, s1, s2 := p.start(0), p.start(1), p.start(2)
	p.expect("5", "-add=5")
	p.kill(s0)
	p.expect("7", "-add=2")
	p.kill(s1, s2)
	p.start(0) // which has missed the second add
	p.start(1)
	p.expect("7")
}

// The counter of release 9 has added 7 sixty times, taken snapshots, and ended with kill -9.
func TestFoldersOfRelease9Open(t *testing.T) {
	p := newProcesses(t)
	stored, err := zip.OpenReader("testdata/release9.zip")
	require.NoError(t, err)
	defer stored.Close()
	require.NoError(t, os.CopyFS(p.dir, stored))
	s0, s1 := p.start(0), p.start(1)
	p.expect("421", "-add=1")
	p.kill(s0, s1)
	p.start(1)
	p.start(2)
	p.expect("421")
}

func TestGuideQuotesThisExample(t *testing.T) {
	guide, err := os.ReadFile("../../../labrpc/labtest/GUIDE.md")
	require.NoError(t, err)
	example, err := os.ReadFile("sim_test.go")
	require.NoError(t, err)
	words := func(text []byte) string { return strings.Join(strings.Fields(string(text)), " ") }
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllSubmatch(guide, -1)
	require.NotEmpty(t, blocks)
	for _, block := range blocks {
		require.Contains(t, words(example), words(block[1]))
	}
}
