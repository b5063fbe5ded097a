package transport

import (
	"net"
	"net/rpc"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// contend runs the functions at once, after keeping them waiting for so long that mu turns fair.
// A function that unlocks mu within a critical section then most likely lets the others in. The
// tests accept any order.
func contend(mu *sync.Mutex, fs ...func()) {
	var all sync.WaitGroup
	defer all.Wait()
	mu.Lock()
	defer mu.Unlock()
	for i := range len(fs) + 2 {
		if i < len(fs) {
			all.Go(fs[i])
		} else {
			mu.Unlock()
			mu.Lock()
		}
		time.Sleep(2 * time.Millisecond)
	}
}

func TestClientHasOneConnectionAtATime(t *testing.T) {
	_, both := paths(t)
	serveEcho(t, both[0])
	c := NewClient(both[0], "", greeting)
	var conns [3]*rpc.Client
	connect := func(i int) func() {
		return func() {
			conn, err := c.connect()
			conns[i] = conn
			assert.NoError(t, err)
		}
	}
	for range 3 {
		contend(&c.mu, connect(0), connect(1), connect(2))
		old := c.conn
		for _, conn := range conns {
			require.Same(t, old, conn)
		}

		contend(&c.mu, func() { c.drop(old) }, func() { c.Close() }, connect(0))
		if conns[0] != c.conn {
			require.ErrorIs(t, conns[0].Close(), rpc.ErrShutdown, "a connection was forgotten")
		}

		connect(0)()
		hangUp := func() { assert.NoError(t, c.Close()) }
		contend(&c.mu, hangUp, hangUp, hangUp)
	}
}

// closable is a connection that can only be closed.
type closable struct {
	net.Conn
	closed atomic.Bool
}

func (c *closable) Close() error {
	c.closed.Store(true)
	return nil
}

func TestServerLosesTrackOfNoConnection(t *testing.T) {
	for range 3 {
		s := Serve(&pipes{closed: make(chan struct{})}, greeting, nil)
		conns := make([]closable, maxUngreeted+6)
		add := func(i int) func() {
			return func() {
				if added := s.add(&conns[i]); !added {
					conns[i].Close()
				}
			}
		}
		for i := range maxUngreeted {
			add(i)()
		}
		contend(&s.mu, add(maxUngreeted), add(maxUngreeted+1), add(maxUngreeted+2))
		for i := range conns {
			require.Equal(t, i < 3, conns[i].closed.Load(), "whether %d has made room", i)
		}
		contend(&s.mu, add(maxUngreeted+3), add(maxUngreeted+4), func() { s.Close() },
			add(maxUngreeted+5))
		for i := range conns {
			require.True(t, conns[i].closed.Load(), "%d has outlived the server", i)
		}
	}
}
