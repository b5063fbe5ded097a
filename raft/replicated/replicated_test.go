package replicated_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	_ "6.824/labrpc/labtest" // the -lab flags, so that go test ./raft/... accepts them
	"6.824/labrpc/labtest/freeport"
	"6.824/raft/replicated"
)

// tally is a machine that adds up the lengths of its writes.
type tally struct{ N int }

func (m *tally) Apply(text string) int {
	if text == "panic" {
		panic("an impossible write")
	}
	m.N += len(text)
	return m.N
}

func (m *tally) Read(text string) int {
	if text == "panic" {
		panic("an impossible read")
	}
	return m.N
}

func (m *tally) Capture() func() ([]byte, error) {
	now := *m
	return func() ([]byte, error) { return json.Marshal(now) }
}

func (m *tally) Restore(snapshot []byte) error { return json.Unmarshal(snapshot, m) }

// patience bounds what should take a moment.
const patience = time.Minute

// A cluster is the servers of a tally, in this process.
type cluster struct {
	replicated.Service[string, int]
	t   testing.TB
	dir string

	mu  sync.Mutex
	log strings.Builder
}

func newCluster(t testing.TB, servers int) *cluster {
	c := &cluster{t: t, dir: t.TempDir()}
	c.Name, c.Logger = "tally", slog.New(slog.NewTextHandler(c, nil))
	for range servers {
		c.Addrs = append(c.Addrs, freeAddr(t))
	}
	return c
}

func freeAddr(t testing.TB) string {
	addr, err := freeport.Addr()
	require.NoError(t, err)
	return addr
}

// Write adds to the cluster's log.
func (c *cluster) Write(line []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.log.Write(line)
}

// awaitLog waits until some server has logged a text.
func (c *cluster) awaitLog(text string) {
	c.t.Helper()
	require.Eventually(c.t, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return strings.Contains(c.log.String(), text)
	}, patience, 10*time.Millisecond, text)
}

func (c *cluster) context() context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), patience)
	c.t.Cleanup(cancel)
	return ctx
}

func (c *cluster) folder(me int) string { return filepath.Join(c.dir, strconv.Itoa(me)) }

// serve runs a server that is expected to fail.
func (c *cluster) serve(me int, dir string) error {
	return c.Serve(c.context(), &tally{}, me, dir)
}

// start starts servers, which must not fail. The result stops them.
func (c *cluster) start(servers ...int) (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	service := c.Service
	for _, me := range servers {
		running.Go(func() {
			if err := service.Serve(ctx, &tally{}, me, c.folder(me)); err != nil {
				c.t.Error(err)
			}
		})
	}
	stop = func() { cancel(); running.Wait() }
	c.t.Cleanup(stop)
	return stop
}

func dial[Op, Result any](t testing.TB,
	s replicated.Service[Op, Result]) *replicated.Client[Op, Result] {
	client, err := s.Dial()
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return client
}

// write writes a text with a new client, and checks the result.
func (c *cluster) write(text string, want int) {
	c.t.Helper()
	got, err := dial(c.t, c.Service).Write(c.context(), text)
	require.NoError(c.t, err)
	require.Equal(c.t, want, got)
}
