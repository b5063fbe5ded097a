// Package usertest lets a test open sockets as another user. It is not a stable API.
package usertest

import (
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Stranger is the ID of a user who does not run the tests.
const Stranger = 54321

// Dial returns a connection of the [Stranger], which lasts until the end of the test.
func Dial(t testing.TB, addr string) (c net.Conn) {
	t.Helper()
	var err error
	As(t, Stranger, func() { c, err = net.Dial("tcp", addr) })
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	require.NoError(t, c.SetDeadline(time.Now().Add(time.Minute)))
	return c
}

// RequireRefused fails the test unless the server at addr hangs up on a request of the [Stranger],
// without a reply.
func RequireRefused(t testing.TB, addr, request string) {
	t.Helper()
	c := Dial(t, addr)
	_, _ = io.WriteString(c, request) // the server may have hung up already
	n, err := c.Read(make([]byte, 1))
	require.Zero(t, n, "%s answers another user", addr)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "%s keeps another user's connection", addr)
}

// GetPage is a request that every HTTP server answers.
const GetPage = "GET / HTTP/1.0\r\n\r\n"

// Listen returns the address of a server of the [Stranger], which sends the reply to its first
// caller.
func Listen(t testing.TB, reply string) string {
	t.Helper()
	var l net.Listener
	var err error
	As(t, Stranger, func() { l, err = net.Listen("tcp", "127.0.0.1:0") })
	require.NoError(t, err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		As(t, Stranger, func() {
			if c, err := l.Accept(); err == nil {
				defer c.Close()
				_, _ = io.WriteString(c, reply) // the caller may have hung up already
				<-t.Context().Done()
			}
		})
	}()
	t.Cleanup(func() {
		l.Close()
		<-done
	})
	return l.Addr().String()
}
