package versus

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"6.824/labrpc/labtest/freeport"
)

// Both systems run with etcd's default timers. Both wait for a random time between one and two
// election timeouts.
const (
	electionTimeout = time.Second
	heartbeat       = 100 * time.Millisecond
)

// patience bounds each wait for a condition.
const patience = 2 * time.Minute

// programs is a folder that lasts as long as the tests.
var programs string

func TestMain(m *testing.M) {
	var err error
	if programs, err = os.MkdirTemp("", "versus"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(programs)
	debug.SetGCPercent(1000) // the client shares the machine, and should take little of it
	m.Run()
}

var kvProgram, etcdProgram = builder("kv", "..", "."), builder("etcd", ".", etcdPackage)

const etcdPackage = "go.etcd.io/etcd/server/v3" // go.mod has it as a tool

// builder returns a function that builds a program once, and returns its path.
func builder(name, module, pkg string) func() (string, error) {
	return sync.OnceValues(func() (string, error) {
		path := filepath.Join(programs, name+".exe")
		build := exec.Command("go", "-C", module, "build", "-o", path, pkg)
		build.Stderr = os.Stderr
		return path, build.Run()
	})
}

// serverAttributes are those of the servers' processes.
var serverAttributes *syscall.SysProcAttr

// cluster is the servers of one system.
type cluster struct {
	tb      testing.TB
	name    string // "kv", "etcd", or that of a setting of etcd
	program string
	servers []*server
	lag     time.Duration // after a write is applied, until it is in the B+tree on disk
}

type server struct {
	name, dir          string
	peer, api, metrics string // addresses
	args, env          []string
	process            *exec.Cmd // nil unless started
}

// startKV starts servers with these names, and the same flags at all.
func startKV(tb testing.TB, names []string, flags ...string) *cluster {
	c := newCluster(tb, "kv", kvProgram, names)
	for _, s := range c.servers {
		s.args = append([]string{"serve", "-data", s.dir, "-name", s.name, "-peers", c.peers(""),
			"-etcd", s.api, "-http", s.metrics, "-election-timeout", electionTimeout.String(),
			"-heartbeat", heartbeat.String()}, flags...)
	}
	c.start(c.servers...)
	return c
}

func startEtcd(tb testing.TB, names []string, flags ...string) *cluster {
	return startEtcdIn(tb, nil, names, flags...)
}

// startEtcdIn adds variables to the servers' environment.
func startEtcdIn(tb testing.TB, env, names []string, flags ...string) *cluster {
	c := newCluster(tb, "etcd", etcdProgram, names)
	for _, s := range c.servers {
		s.env = env
		peer, api := "http://"+s.peer, "http://"+s.api
		s.args = append([]string{"--data-dir", s.dir, "--name", s.name,
			"--initial-cluster", c.peers("http://"), "--log-level", "error",
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
			"--listen-client-urls", api, "--advertise-client-urls", api,
			"--listen-client-http-urls", "http://" + s.metrics, // leaves the API's port to gRPC
			"--election-timeout", fmt.Sprint(electionTimeout.Milliseconds()),
			"--heartbeat-interval", fmt.Sprint(heartbeat.Milliseconds())}, flags...)
	}
	c.start(c.servers...)
	return c
}

var three = []string{"s0", "s1", "s2"}

func newCluster(
	tb testing.TB, name string, program func() (string, error), names []string,
) *cluster {
	path, err := program()
	require.NoError(tb, err, "building %s", name)
	c, dir := &cluster{tb: tb, name: name, program: path}, tb.TempDir()
	for _, name := range names {
		s := &server{name: name, dir: filepath.Join(dir, name)}
		for _, addr := range []*string{&s.peer, &s.api, &s.metrics} {
			*addr, err = freeport.Addr()
			require.NoError(tb, err)
		}
		c.servers = append(c.servers, s)
	}
	tb.Cleanup(func() {
		c.kill(c.servers...)
		for _, s := range c.servers {
			if log, _ := os.ReadFile(s.dir + ".log"); tb.Failed() {
				tb.Logf("%s %s:\n%s", c.name, s.name, log[max(len(log)-2000, 0):])
			}
		}
	})
	return c
}

func (c *cluster) peers(scheme string) string {
	var all []string
	for _, s := range c.servers {
		all = append(all, s.name+"="+scheme+s.peer)
	}
	return strings.Join(all, ",")
}

func (c *cluster) start(servers ...*server) {
	for _, s := range servers {
		log, err := os.OpenFile(s.dir+".log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
		require.NoError(c.tb, err)
		defer log.Close()
		process := exec.Command(c.program, s.args...)
		process.Env = append(os.Environ(), s.env...)
		process.Stdout, process.Stderr, process.SysProcAttr = log, log, serverAttributes
		require.NoError(c.tb, process.Start())
		s.process = process
	}
}

// kill is kill -9.
func (c *cluster) kill(servers ...*server) {
	for _, s := range servers {
		if s.process != nil {
			s.process.Process.Kill()
			s.process.Wait()
			s.process = nil
		}
	}
}

// dial returns a client, which must be closed. It sends its requests to the servers in turn.
func (c *cluster) dial(servers ...*server) *clientv3.Client {
	// gRPC's default of a second between attempts to connect would be part of each restart.
	const pause = 10 * time.Millisecond
	config := clientv3.Config{Logger: zap.NewNop(), DialOptions: []grpc.DialOption{
		grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: patience,
			Backoff: backoff.Config{BaseDelay: pause, MaxDelay: pause, Multiplier: 1}})}}
	for _, s := range servers {
		config.Endpoints = append(config.Endpoints, s.api)
	}
	client, err := clientv3.New(config)
	require.NoError(c.tb, err)
	return client
}

// await returns as soon as one attempt succeeds. It starts one every 20 ms without waiting for the
// earlier ones, since a request that went to a dead leader may be stuck until it times out.
func (c *cluster) await(attempt func(context.Context) error) {
	var attempts sync.WaitGroup
	defer attempts.Wait()
	limited, cancel := context.WithTimeout(c.tb.Context(), patience)
	defer cancel()
	ctx, succeed := context.WithCancel(limited)
	defer succeed()
	for tick := time.Tick(20 * time.Millisecond); ctx.Err() == nil; {
		attempts.Go(func() {
			if attempt(ctx) == nil {
				succeed()
			}
		})
		select {
		case <-tick:
		case <-ctx.Done():
		}
	}
	require.NoError(c.tb, limited.Err(), "%s does not serve", c.name)
}

// awaitAll waits until each server has answered a linearizable read.
func (c *cluster) awaitAll() {
	for _, s := range c.servers {
		client := c.dial(s)
		defer client.Close()
		c.await(func(ctx context.Context) error {
			_, err := client.Get(ctx, "ready")
			return err
		})
	}
}

func (c *cluster) leader() *server {
	client := c.dial(c.servers...)
	defer client.Close()
	for start := time.Now(); time.Since(start) < patience; {
		c.awaitAll()
		for _, s := range c.servers {
			status, err := client.Status(c.tb.Context(), s.api)
			require.NoError(c.tb, err)
			if status.Leader == status.Header.MemberId {
				return s
			}
		}
	}
	c.tb.Fatalf("%s has no leader", c.name)
	return nil
}

// sum returns the sum of a Prometheus metric without labels over all servers.
func (c *cluster) sum(metric string) (sum float64) {
	for _, s := range c.servers {
		response, err := http.Get("http://" + s.metrics + "/metrics")
		require.NoError(c.tb, err)
		defer response.Body.Close()
		page, err := io.ReadAll(response.Body)
		require.NoError(c.tb, err)
		_, rest, _ := strings.Cut(string(page), "\n"+metric+" ")
		text, _, _ := strings.Cut(rest, "\n")
		value, err := strconv.ParseFloat(text, 64)
		require.NoError(c.tb, err, "%s of %s", metric, c.name)
		sum += value
	}
	return sum
}
