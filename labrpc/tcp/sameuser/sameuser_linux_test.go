package sameuser

import (
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/tcp/sameuser/usertest"
)

// listen returns a listener that checks nothing.
func listen(t testing.TB, addr string) net.Listener {
	l, err := net.Listen("tcp", addr)
	if err != nil && addr == "[::1]:0" {
		t.Skipf("no IPv6: %v", err)
	}
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

func dial(t testing.TB, d net.Dialer, l net.Listener) *net.TCPConn {
	c, err := d.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	return c.(*net.TCPConn)
}

func accept(t testing.TB, l net.Listener) net.Conn {
	c, err := l.Accept()
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	return c
}

const untrusted = "does not trust user 54321 (see LAB_TRUST)"

func TestEachKindOfSocketHasItsOwner(t *testing.T) {
	plain := func(t *testing.T, l net.Listener) { dial(t, net.Dialer{}, l) }
	for name, kind := range map[string]struct {
		addr    string
		connect func(*testing.T, net.Listener)
	}{
		"IPv4":            {"127.0.0.1:0", plain},
		"another address": {"127.1.2.3:0", plain},
		"IPv6":            {"[::1]:0", plain},
		"IPv4-mapped": {"127.0.0.1:0", func(t *testing.T, l net.Listener) {
			fd, err := syscall.Socket(syscall.AF_INET6, syscall.SOCK_STREAM, 0)
			if err != nil {
				t.Skipf("no IPv6: %v", err)
			}
			t.Cleanup(func() { syscall.Close(fd) })
			to := addrPort(l.Addr())
			require.NoError(t, syscall.Connect(fd,
				&syscall.SockaddrInet6{Addr: to.Addr().As16(), Port: int(to.Port())}))
		}},
		"half closed": {"127.0.0.1:0", func(t *testing.T, l net.Listener) {
			require.NoError(t, dial(t, net.Dialer{}, l).CloseWrite())
		}},
		"multipath": {"127.0.0.1:0", func(t *testing.T, l net.Listener) {
			var d net.Dialer
			d.SetMultipathTCP(true)
			dial(t, d, l)
		}},
		"bound to the interface": {"127.0.0.1:0", func(t *testing.T, l net.Listener) {
			dial(t, net.Dialer{Control: func(_, _ string, c syscall.RawConn) error {
				return c.Control(func(fd uintptr) {
					require.NoError(t, syscall.BindToDevice(int(fd), "lo"))
				})
			}}, l)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := listen(t, kind.addr)
			require.NoError(t, canCheck(l))
			kind.connect(t, l)
			require.NoError(t, Check(accept(t, l)))
			usertest.As(t, usertest.Stranger, func() { kind.connect(t, l) })
			require.ErrorContains(t, Check(accept(t, l)), untrusted)
		})
	}
}

// The kernel calls root the owner of a closed socket, whose data can still be read.
func TestClosedSocketHasNoOwner(t *testing.T) {
	l := listen(t, "127.0.0.1:0")
	require.NoError(t, dial(t, net.Dialer{}, l).Close())
	require.ErrorIs(t, Check(accept(t, l)), errClosed)
}

func TestResetConnectionIsNotMistakenForItsSuccessor(t *testing.T) {
	l := listen(t, "127.0.0.1:0")
	// No other test's connection takes a port of this address meanwhile.
	first := dial(t, net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 8, 2, 4)}}, l)
	require.NoError(t, first.SetLinger(0))
	require.NoError(t, first.Close())
	dial(t, net.Dialer{LocalAddr: first.LocalAddr()}, l)
	require.ErrorIs(t, Check(accept(t, l)), errClosed)
	require.NoError(t, Check(accept(t, l)))
}

// translated is a connection whose other end has another address than it seems, as behind NAT.
type translated struct {
	net.Conn
	remote net.Addr
}

func (c translated) RemoteAddr() net.Addr { return c.remote }

func TestEndWithoutSocketIsRefused(t *testing.T) {
	l := listen(t, "127.0.0.1:0")
	dial(t, net.Dialer{}, l)
	c := accept(t, l)
	nowhere := net.TCPAddrFromAddrPort(netip.MustParseAddrPort("127.8.2.5:1"))
	for _, remote := range []net.Addr{nowhere, listen(t, "127.0.0.1:0").Addr()} {
		require.ErrorContains(t, Check(translated{c, remote}), "can't tell which user")
	}
	t.Setenv(Variable, "all")
	require.NoError(t, Check(translated{c, nowhere}))
}

func TestListenerSkipsOtherUsers(t *testing.T) {
	l, err := Listen("127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	stranger := usertest.Dial(t, l.Addr().String())
	own := dial(t, net.Dialer{}, l)
	require.Equal(t, own.LocalAddr().String(), accept(t, l).RemoteAddr().String())
	_, err = stranger.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
}

func TestVariableNamesFurtherUsers(t *testing.T) {
	l := listen(t, "127.0.0.1:0")
	usertest.Dial(t, l.Addr().String())
	c := accept(t, l)
	for _, list := range []string{"54321", "root, 7,54321", "all"} {
		t.Setenv(Variable, list)
		require.NoError(t, Check(c), list)
	}
	t.Setenv(Variable, "root,5432")
	require.ErrorContains(t, Check(c), untrusted)
}

func TestUnknownNameIsAnError(t *testing.T) {
	t.Setenv(Variable, "root,no-such-user")
	_, err := Listen("127.0.0.1:0")
	require.ErrorContains(t, err, "LAB_TRUST: user: unknown user no-such-user")
}

func TestDialRefusesAnotherUsersServer(t *testing.T) {
	_, err := Dial(t.Context(), usertest.Listen(t, ""))
	require.ErrorContains(t, err, untrusted)
}

// Until then, the kernel may call root the owner of the server's socket.
func TestDialWaitsUntilTheServerAccepts(t *testing.T) {
	l := listen(t, "127.0.0.1:0")
	short, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	_, err := Dial(short, l.Addr().String())
	require.ErrorIs(t, err, context.DeadlineExceeded)

	time.AfterFunc(5*time.Millisecond, func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			defer c.Close()
		}
	})
	c, err := Dial(t.Context(), l.Addr().String())
	require.NoError(t, err)
	c.Close()
}

func TestUserWhoLooksLikeAllOthersCannotListen(t *testing.T) {
	const inside = "SAMEUSER_TEST_INSIDE"
	if os.Getenv(inside) != "" {
		_, err := Listen("127.0.0.1:0")
		require.ErrorContains(t, err, "all users outside this namespace have the ID")
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), inside+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER} // maps nobody
	said, err := cmd.CombinedOutput()
	if cmd.Process == nil {
		t.Skipf("no user namespace: %v", err)
	}
	require.NoError(t, err, "%s", said)
}

func BenchmarkCheck(b *testing.B) {
	for _, open := range []int{1, 8000} {
		b.Run(strconv.Itoa(open)+"-connections", func(b *testing.B) {
			l := listen(b, "127.0.0.1:0")
			var c net.Conn
			for range open {
				dial(b, net.Dialer{}, l)
				c = accept(b, l)
			}
			for b.Loop() {
				if err := Check(c); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
