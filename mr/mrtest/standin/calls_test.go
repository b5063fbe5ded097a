package standin_test

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/mr/mrtest/standin/http"
	"6.824/mr/mrtest/standin/log"
	"6.824/mr/mrtest/standin/net"
	"6.824/mr/mrtest/standin/process"
	"6.824/mr/mrtest/standin/rpc"
)

// This file tests the calls whose results depend on time, so that they can't be compared with real
// ones. Its port is one of the simulation.

// A Hook is a service whose handler calls a function.
type Hook func()

func (h Hook) Run(args int, reply *int) error { h(); *reply = args; return nil }

// serve makes the calling process a server, as the course's code does.
func serve(handler func()) {
	rpc.Register(Hook(handler))
	rpc.HandleHTTP()
	l, err := net.Listen("tcp", ":1234")
	if err != nil {
		log.Fatal(err)
	}
	go http.Serve(l, nil)
}

func dial() *rpc.Client {
	c, err := rpc.DialHTTP("tcp", "127.0.0.1:1234")
	if err != nil {
		log.Fatal(err)
	}
	return c
}

func call(c *rpc.Client) error { return c.Call("Hook.Run", 1, new(int)) }

// server starts a program that serves, and waits until it does.
func (h host) server(handler func()) *program {
	defer h.Sleep(time.Second)
	return h.start("server", func() { serve(handler); process.Sleep(time.Hour) })
}

func TestPortBelongsToOneProcess(t *testing.T) {
	simulate(t, 1, func(h host) {
		server := h.server(func() {})
		_, why := h.start("second", func() { serve(func() {}) }).wait()
		require.Contains(h, why, "listen tcp :1234: bind: address already in use")
		server.Crash(disk.Keep)
		_, why = h.start("client", func() { dial() }).wait()
		require.Contains(h, why, "dial tcp 127.0.0.1:1234: connect: connection refused")
		h.run("third", func() { serve(func() {}); require.NoError(h, call(dial())) })
	})
}

func TestCallEndsWithItsConnection(t *testing.T) {
	simulate(t, 1, func(h host) {
		server := h.server(func() { process.Sleep(time.Minute) })
		h.run("client", func() {
			c, reply := dial(), 0
			pending := c.Go("Hook.Run", 1, &reply, nil)
			process.Sleep(time.Second)
			require.NoError(h, c.Close())
			require.ErrorIs(h, (<-pending.Done).Error, net.ErrClosed)
			require.Less(h, h.Now(), 3*time.Second)
			process.Sleep(2 * time.Minute)
			require.Zero(h, reply)

			pending = dial().Go("Hook.Run", 1, &reply, nil)
			process.Sleep(time.Second)
			server.Crash(disk.Keep)
			before := h.Now()
			require.Equal(h, io.ErrUnexpectedEOF, (<-pending.Done).Error)
			require.Less(h, h.Now()-before, time.Second)
		})
	})
}

func TestGoDoesNotWaitForTheServer(t *testing.T) {
	simulate(t, 1, func(h host) {
		h.run("a", func() {
			l, _ := net.Listen("unix", "socket")
			c, _ := rpc.Dial("unix", "socket")
			pending := c.Go("Hook.Run", 1, new(int), nil)
			require.NoError(h, rpc.Register(Hook(func() {})))
			go rpc.Accept(l)
			require.NoError(h, (<-pending.Done).Error)
		})
	})
}

// A request that is on its way while the server restarts belongs to a connection that has ended.
func TestRestartedServerIgnoresOldRequests(t *testing.T) {
	simulate(t, 1, func(h host) {
		handled := 0
		server := h.server(func() { handled++ })
		h.Net().SetLink("client", "server", labrpc.Conditions{Delay: labrpc.Constant(time.Minute)})
		h.run("client", func() {
			old := dial().Go("Hook.Run", 1, new(int), nil)
			server.Crash(disk.Keep)
			server.Start()
			process.Sleep(time.Second)
			require.NoError(h, call(dial()))
			require.Equal(h, io.ErrUnexpectedEOF, (<-old.Done).Error)
		})
		require.Equal(h, 1, handled)
	})
}
