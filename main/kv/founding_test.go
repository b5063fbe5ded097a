//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/command"
)

func TestServersWithoutTheirFoldersFoundNoSecondStore(t *testing.T) {
	u := newUser(t)
	u.servers = fmt.Sprintf("s0=%s,s1=%s,s2=%s", u.servers, freeAddr(t), freeAddr(t))
	flagsOf := func(name string) string {
		return fmt.Sprintf("-etcd off -data %s -name %[1]s -peers %s", name, u.servers)
	}
	s0, s1 := u.serve(flagsOf("s0")), u.serve(flagsOf("s1"))
	u.ready(s0, "waiting_for=[s2]")
	require.Contains(t, u.ok("status"), "so it waits for s2.")
	s2 := u.serve(flagsOf("s2"))
	u.ok("put key kept")
	for _, name := range []string{"s0", "s1", "s2"} {
		u.awaitID(name)
	}
	for _, s := range []*process{s0, s1, s2} {
		u.signal(s, syscall.SIGKILL)
	}

	path := func(name string) string { return filepath.Join(u.dir, name) }
	require.NoError(t, os.Rename(path("s0"), path("unmounted")))
	require.NoError(t, os.RemoveAll(path("s1")))
	s0, s1 = u.serve(flagsOf("s0")), u.serve(flagsOf("s1"))
	u.ready(s0, "waiting_for=[s2]")
	require.NotContains(t, u.run(command.Failure, "get key -timeout 1s"), "not found")
	u.signal(s1, syscall.SIGKILL)
	u.signal(s0, syscall.SIGKILL)

	// A majority with its folders needs nobody else.
	require.NoError(t, os.RemoveAll(path("s0")))
	require.NoError(t, os.Rename(path("unmounted"), path("s0")))
	u.serve(flagsOf("s0"))
	u.serve(flagsOf("s2"))
	require.Equal(t, "kept\n", u.ok("get key"))
	require.NotContains(t, u.ok("status"), "first start")
}
