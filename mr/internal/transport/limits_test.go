package transport

import (
	"errors"
	"io"
	"net"
	"net/rpc"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// These tests connect through pipes in memory, so that their time is virtual.

// pipes is a listener. It accepts what it is sent, and fails for nil.
type pipes struct {
	net.Listener
	conns  chan net.Conn
	closed chan struct{}
	linger func() // called when Accept has a connection
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case <-p.closed:
		return nil, net.ErrClosed
	case conn := <-p.conns:
		if p.linger(); conn == nil {
			return nil, errors.New("too many open files")
		}
		return conn, nil
	}
}

func (p *pipes) Close() error {
	close(p.closed)
	return nil
}

func (p *pipes) dial() net.Conn {
	ours, theirs := net.Pipe()
	p.conns <- theirs
	return ours
}

// greeted returns a connection whose greeting was accepted.
func (p *pipes) greeted(t *testing.T) net.Conn {
	conn := p.dial()
	require.NoError(t, NewClient("pipe", "", greeting).greet(conn))
	return conn
}

// Clock is a service whose calls take time.
type Clock struct{}

func (Clock) Sleep(d time.Duration, _ *bool) error {
	time.Sleep(d)
	return nil
}

// withServer runs f in a bubble. Then the server is closed, and must have forgotten everybody.
func withServer(t *testing.T, f func(t *testing.T, p *pipes, s *Server)) {
	synctest.Test(t, func(t *testing.T) {
		p := &pipes{conns: make(chan net.Conn), closed: make(chan struct{}), linger: func() {}}
		services := rpc.NewServer()
		require.NoError(t, services.Register(Clock{}))
		s := Serve(p, greeting, services)
		f(t, p, s)
		select {
		case <-p.closed:
		default:
			require.Zero(t, timeOf(func() { require.NoError(t, s.Close()) }), "the time of Close")
		}
		require.Empty(t, s.open)
		require.Empty(t, s.ungreeted)
	})
}

func timeOf(f func()) time.Duration {
	begun := time.Now()
	f()
	return time.Since(begun)
}

// lifetime returns how long it takes until the other side closes a connection.
func lifetime(t *testing.T, conn net.Conn) time.Duration {
	return timeOf(func() {
		conn.SetReadDeadline(time.Now().Add(time.Hour))
		if _, err := io.ReadAll(conn); !errors.Is(err, io.ErrClosedPipe) {
			require.NoError(t, err)
		}
	})
}

func TestServerDropsWhoeverKeepsItWaiting(t *testing.T) {
	withServer(t, func(t *testing.T, p *pipes, _ *Server) {
		require.Equal(t, greetTimeout, timeOf(func() {
			said, _ := io.ReadAll(p.dial())
			require.Empty(t, said)
		}))
		require.Equal(t, idleTimeout, lifetime(t, p.greeted(t)))

		deaf := p.dial()
		io.WriteString(deaf, greeting+"\n")
		time.Sleep(greetTimeout + 1)
		require.Zero(t, lifetime(t, deaf))

		stranger := p.dial()
		io.WriteString(stranger, "hello\n")
		require.Zero(t, lifetime(t, stranger))
		p.greeted(t) // for Close
	})
}

func TestWriteThatNobodyReadsTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn, _ := net.Pipe()
		require.Equal(t, callTimeout, timeOf(func() { timeoutConn{conn}.Write([]byte("reply")) }))
	})
}

func TestOnlyTheOldestSilentConnectionsMakeRoom(t *testing.T) {
	withServer(t, func(t *testing.T, p *pipes, _ *Server) {
		worker := p.greeted(t)
		synctest.Wait()
		var silent []net.Conn
		for range maxUngreeted + 2 {
			silent = append(silent, p.dial())
		}
		require.Zero(t, lifetime(t, silent[0]))
		require.Zero(t, lifetime(t, silent[1]))
		require.Equal(t, greetTimeout, lifetime(t, silent[2]))
		require.Equal(t, idleTimeout-greetTimeout, lifetime(t, worker))
	})
}

func TestServerPausesAfterAFailedAccept(t *testing.T) {
	withServer(t, func(t *testing.T, p *pipes, _ *Server) {
		p.conns <- nil
		require.Equal(t, 10*time.Millisecond, timeOf(func() { p.greeted(t) }))
	})
}

func TestCloseWaitsForAConnectionThatIsBeingAccepted(t *testing.T) {
	withServer(t, func(t *testing.T, p *pipes, s *Server) {
		p.linger = func() { time.Sleep(time.Second) }
		conn := p.dial()
		require.Equal(t, time.Second, timeOf(func() { s.Close() }))
		require.Zero(t, lifetime(t, conn))
	})
}

func TestClientKeepsItsConnectionUntilACallFails(t *testing.T) {
	withServer(t, func(t *testing.T, p *pipes, _ *Server) {
		c := NewClient("pipe", "", greeting)
		c.err = errors.New("not connected") // instead of dialing
		sleep := func(d time.Duration) error { return c.Do("Clock.Sleep", d, new(bool)) }
		for _, end := range []func(){
			func() { require.ErrorContains(t, c.Do("Clock.Stop", 0, nil), "Clock.Stop: ") },
			func() { require.NoError(t, c.Close()) },
			func() {
				require.Equal(t, callTimeout,
					timeOf(func() { require.ErrorContains(t, sleep(time.Minute), "no answer") }))
			},
		} {
			conn := p.greeted(t)
			c.conn = rpc.NewClient(conn)
			require.NoError(t, sleep(callTimeout-1))
			c.drop(rpc.NewClient(p.greeted(t))) // a late failure of an earlier connection
			require.NoError(t, sleep(callTimeout-1))
			end()
			require.Equal(t, Refusal("not connected"), sleep(0))
			require.Zero(t, lifetime(t, conn))
			require.NoError(t, c.Close())
		}
		time.Sleep(time.Minute)
	})
}

// A worker must outlast a coordinator that is restarting, but not wait for the wrong server.
func TestOnlyAWrongAnswerToTheGreetingIsARefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, address := range []string{"socket", "host:1"} { // neither is dialed
			for _, answer := range []string{"", "o", "no\n"} {
				ours, theirs := net.Pipe()
				go func() {
					readLine(theirs)
					io.WriteString(theirs, answer)
				}()
				var err error
				took := timeOf(func() { err = NewClient(address, token, greeting).greet(ours) })
				require.Error(t, err)
				refused := errors.As(err, new(Refusal))
				require.Equal(t, answer == "no\n", refused, err)
				require.True(t, refused || took == greetTimeout, took)
			}
		}
	})
}

func TestLinesAreShort(t *testing.T) {
	for _, n := range []int{199, 200} {
		_, err := readLine(strings.NewReader(strings.Repeat("x", n) + "\n"))
		require.Equal(t, n == 199, err == nil, n)
	}
}
