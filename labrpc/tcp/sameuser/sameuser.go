// Package sameuser keeps the other users of a machine out of its loopback connections. It is
// not a stable API.
//
// The kernel knows who owns the socket at the other end of such a connection. So the check needs
// no secret, and programs such as browsers need no setup. A process trusts its own user, root, and
// the users in [Variable].
//
// Only Linux is asked. On other systems, every user is trusted.
package sameuser

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"6.824/labrpc/internal/once"
)

// Variable is the environment variable that names further users to trust: names or IDs, separated
// by commas. The value "all" turns the check off.
const Variable = "LAB_TRUST"

// A Refusal says that the user at the other end is not trusted, or can't be told.
type Refusal struct{ error }

// In these states, the socket at the other end has no owner.
var (
	errClosed      = errors.New("the other end has closed the connection")
	errNotAccepted = errors.New("the server has not accepted the connection")
)

// Check returns an error unless the other end of a TCP connection belongs to a trusted user. That
// error is a [Refusal] if the other end is open. A client can call Check once the server has sent
// something.
func Check(c net.Conn) error {
	err := check(c)
	if err == nil || errors.Is(err, errClosed) || errors.Is(err, errNotAccepted) {
		return err
	}
	return Refusal{err}
}

// Dial connects to addr. On loopback, it waits until the server has accepted the connection, and
// fails unless that server belongs to a trusted user.
func Dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil || !c.RemoteAddr().(*net.TCPAddr).IP.IsLoopback() {
		return c, err
	}
	err = Check(c)
	for delay := 50 * time.Microsecond; errors.Is(err, errNotAccepted); {
		select {
		case <-time.After(delay):
			err = Check(c)
		case <-ctx.Done():
			err = ctx.Err()
		}
		delay = min(2*delay, 100*time.Millisecond)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// A Listener accepts only the connections that pass [Check]. It closes the others unread, and logs
// each reason once.
type Listener struct {
	net.Listener
	logged once.Set
}

// Listen listens on addr, a "host:port" on loopback, and returns a [Listener].
func Listen(addr string) (net.Listener, error) {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, err
	}
	return Guard(l)
}

// Guard turns a TCP listener on loopback into a [Listener]. If [Variable] is invalid, or the
// kernel does not tell owners, it closes the listener and returns an error.
func Guard(l net.Listener) (net.Listener, error) {
	if err := canCheck(l); err != nil {
		l.Close()
		return nil, err
	}
	return &Listener{Listener: l}, nil
}

// Accept returns the next connection of a trusted user.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if err = Check(c); err == nil {
			return c, nil
		}
		c.Close()
		if errors.As(err, new(Refusal)) && l.logged.First(err.Error()) {
			slog.Warn("refused a connection", "at", l.Addr().String(), "err", err)
		}
	}
}
