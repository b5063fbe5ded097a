package main

import (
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

func TestSurvivesKill9(t *testing.T) {
	t.Setenv(asCounter, "1")
	dir := t.TempDir()
	var addrs []string
	for range 3 {
		addr, err := freeport.Addr()
		require.NoError(t, err)
		addrs = append(addrs, addr)
	}
	cluster := "-servers=" + strings.Join(addrs, ",")
	var group children.Group
	defer group.Stop()
	start := func(me int) *children.Child {
		n := strconv.Itoa(me)
		server, err := group.Start(children.Spec{Name: "server " + n,
			Log: filepath.Join(dir, n+".log"), Args: []string{cluster, "-dir", dir, "-serve", n}})
		require.NoError(t, err)
		return server
	}
	kill := func(servers ...*children.Child) {
		for _, server := range servers {
			require.NoError(t, server.Err())
			require.NoError(t, server.Signal(os.Kill))
			<-server.Done()
		}
	}
	self, err := os.Executable()
	require.NoError(t, err)
	expect := func(total string, args ...string) {
		t.Helper()
		out, err := exec.Command(self, append(args, cluster)...).CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.Equal(t, total+"\n", string(out))
	}

	s0, s1, s2 := start(0), start(1), start(2)
	expect("5", "-add=5")
	kill(s0)
	expect("7", "-add=2")
	kill(s1, s2)
	start(0) // which has missed the second add
	start(1)
	expect("7")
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
