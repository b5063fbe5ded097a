package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/tcp"
	"6.824/main/internal/children"
	"6.824/main/internal/goenv"
	"6.824/main/internal/kvproto"
	"6.824/main/kv/internal/cluster"
	"6.824/main/kv/internal/server"
	"6.824/raft/rsm/clerk"
)

// builder is the command that builds a student's server, in the source tree.
const builder = "./main/lab/kvbuild"

// sourceTree returns the tree of the lab that was installed with kv, or else the checkout that kv
// was built in, or else the tree of any lab.
func sourceTree(ctx context.Context) (string, error) {
	self, _ := os.Executable()
	lab, err := exec.LookPath(filepath.Join(filepath.Dir(self), "lab"))
	if err != nil {
		_, file, _, _ := runtime.Caller(0)
		if _, err := os.Stat(file); err == nil && filepath.IsAbs(file) {
			return filepath.Join(file, "..", "..", ".."), nil
		}
		if lab, err = exec.LookPath("lab"); err != nil {
			return "", errors.New("it needs the command lab, which make install installs")
		}
	}
	cmd := exec.CommandContext(ctx, lab, "version", "-source")
	cmd.Stderr = os.Stderr
	tree, err := cmd.Output()
	return strings.TrimRight(string(tree), "\r\n"), err
}

// buildServer returns the executable of a server with the code in a repository.
func buildServer(ctx context.Context, code string) ([]byte, error) {
	tree, err := sourceTree(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(tree, builder)); err != nil {
		return nil, fmt.Errorf("lab's sources in %s are a handout's, or older than kv", tree)
	}
	scratch, err := goenv.MkdirTemp("kv-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	out := filepath.Join(scratch, "server")
	program := filepath.Join(scratch, "kvbuild.exe")
	// Not go run, which would give the builder our directory and settings in place of the user's.
	build := exec.CommandContext(ctx, "go", "build", "-race=false", "-ldflags=-w", "-o", program,
		builder)
	build.Dir = tree
	build.Env = append(build.Environ(), goenv.Read().Env(goenv.Ours)...)
	for _, cmd := range []*exec.Cmd{build, exec.CommandContext(ctx, program, code, out, tree)} {
		if text, err := cmd.CombinedOutput(); len(text) > 0 && err != nil {
			return nil, errors.New(strings.TrimSpace(string(text)))
		} else if err != nil {
			return nil, err
		}
	}
	return os.ReadFile(out)
}

// upStudent runs a student's servers. Those servers have no gRPC, so this process serves the etcd
// API and the status page, at the ports of the first server.
func (p *plan) upStudent(ctx context.Context, dir string, executable []byte) error {
	path, err := filepath.Abs(filepath.Join(dir, "server"))
	if runtime.GOOS == "windows" {
		path += ".exe"
	}
	if err = errors.Join(err, os.WriteFile(path, executable, 0o700)); err != nil {
		return err
	}
	ports, err := server.Listen(tcp.Security{}, server.Off, p.addr(0, etcdPort),
		p.addr(0, httpPort))
	if err != nil {
		return err
	}
	defer ports.Close()
	var peers []string
	for i := range groupSize {
		peers = append(peers, p.addr(i, peerPort))
	}
	var specs []children.Spec
	for i, name := range p.initialServers() {
		specs = append(specs, children.Spec{Name: name.String(), Path: path,
			Log: logFile(dir, name.String()),
			Args: []string{"-data", filepath.Join(dir, name.String()), "-cluster", p.Cluster,
				"-me", strconv.Itoa(i), "-peers", strings.Join(peers, ",")}})
	}
	var group children.Group
	defer group.Stop()
	c, servers, err := p.start(ctx, &group, specs)
	if err != nil {
		return err
	}
	defer c.Close()
	servers[0].Etcd, servers[0].HTTP = p.addr(0, etcdPort), p.addr(0, httpPort)
	first := servers[0]
	var self atomic.Pointer[cluster.Status]
	self.Store(withLeader(ctx, c, first))
	all, ctx := errgroup.WithContext(ctx)
	all.Go(func() error {
		for clerk.Sleep(ctx, time.Second/4) == nil {
			self.Store(withLeader(ctx, c, first))
		}
		return nil
	})
	all.Go(func() error {
		return server.Front{Name: p.Cluster, Store: c.NewStore().Service(), Plain: c.Plain,
			Book: c.Book, Self: func() cluster.Status { return *self.Load() }}.Serve(ctx, ports)
	})
	p.printInstructions(servers, shell.Program(path)+" "+shell.Join(specs[0].Args...))
	all.Go(func() error { return group.Wait(ctx, os.Stderr) })
	return all.Wait()
}

// withLeader returns the status of the first server, with the leader of the latest term, which the
// course's Raft does not tell. The etcd API works without that server, so the status has no Error.
func withLeader(ctx context.Context, c *cluster.Client, first cluster.Status) *cluster.Status {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	servers := c.Status(ctx)
	now := servers[0]
	if now.Error != "" {
		now.Error, now.Term, now.Bytes = "", -1, -1
		now.Snapshot, now.Applied, now.Commit, now.Last = -1, -1, -1, -1
	}
	now.Etcd, now.HTTP = first.Etcd, first.HTTP
	last := slices.MaxFunc(servers, func(a, b cluster.Status) int { return a.Term - b.Term })
	for _, s := range servers {
		if s.Role == kvproto.Leader && s.Term == last.Term {
			now.Leader = s.Name
		}
	}
	return &now
}
