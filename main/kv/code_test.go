//go:build unix

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"6.824/main/internal/command"
)

// tryCode runs a student's store, which must survive the death of its leader, and then of all. It
// returns the address of the etcd API.
func tryCode(u *user, code string) string {
	up := u.up("-code", code)
	u.ok("put key a")
	u.kill(u.leader())
	u.ok("append key b")
	require.Contains(u, u.run(command.Failure, "delete key -timeout 3m"), "has only Get")
	require.Contains(u, u.run(command.Failure, "members remove s0"), "can't change its members")
	for _, s := range u.status() {
		if s.Error == "" {
			u.kill(s)
		}
	}
	require.Equal(u, command.Failure, u.wait(up))
	up = u.up()
	require.Equal(u, "ab\n", u.ok("get key"))
	u.Cleanup(func() { require.Zero(u, u.signal(up, syscall.SIGINT)) })
	return regexp.MustCompile(`--endpoints (\S+)`).FindStringSubmatch(up.output())[1]
}

func TestCodeOf2022(t *testing.T) {
	code, err := filepath.Abs("../lab/internal/build/course/testdata/2022")
	require.NoError(t, err)
	u := newUser(t)
	ctx, etcd := u.etcd(tryCode(u, code))
	r, err := etcd.Get(ctx, "key")
	require.NoError(t, err)
	require.Equal(t, "ab", string(r.Kvs[0].Value))
	_, err = etcd.Delete(ctx, "key")
	require.Equal(t, codes.Unimplemented, grpcstatus.Code(err), "%v", err)
}

// The module is what lab new kvraft1 leads to.
func TestCodeWithVersions(t *testing.T) {
	u := newUser(t)
	solution, err := os.ReadFile("../6.5840/kvraft1/kvrafttest/tinykv/tinykv.go")
	require.NoError(t, err)
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Join(u.dir, "my lab"), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(u.dir, "my lab", name), []byte(text), 0o600))
	}
	write("go.mod", "module example.com/kvraft1\n\ngo 1.26.0\n")
	write("store.go", string(solution)+"\nvar _ int = missing\n")
	require.Regexp(t, `(?m)^/.*/my lab/store.go:\d+.*missing`,
		u.run(command.Failure, "up -data data -port 0 -code", "my lab"))
	require.NoFileExists(t, filepath.Join(u.dir, "data", planFile))

	write("store.go", string(solution))
	ctx, etcd := u.etcd(tryCode(u, "my lab"))
	for _, succeeds := range []bool{true, false} {
		r, err := etcd.Txn(ctx).If(clientv3.Compare(clientv3.Version("key"), "=", 2)).
			Then(clientv3.OpPut("key", "c")).Commit()
		require.NoError(t, err)
		require.Equal(t, succeeds, r.Succeeded)
	}
}
