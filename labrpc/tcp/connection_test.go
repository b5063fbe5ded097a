package tcp

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/tcp/sameuser"
)

// pipe returns both sides of a connection in memory.
func pipe(t *testing.T) (here, there net.Conn) {
	t.Setenv(sameuser.Variable, "all") // its ends belong to no user
	here, there = net.Pipe()
	t.Cleanup(func() { here.Close(); there.Close() })
	return here, there
}

func TestZeroLimitsSelectTheDocumentedDefaults(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NotNil(t, n.config.Logger)
	n.config.Logger = nil
	require.Equal(t, Config{Timeout: 4 * time.Second, MaxMessage: 64 << 20, MaxQueue: 16 << 20,
		MaxCalls: 16384, MaxConnections: 1024}, n.config)
}

func TestCertificateDecidesTheNameOfANode(t *testing.T) {
	certs := authority(t)
	for holder, want := range map[string]string{"s": "s", "c": ""} {
		for _, name := range []string{"", holder} {
			n := newNode(t, Config{Name: name, Security: certs(holder)})
			require.Equal(t, want, n.config.Name)
		}
	}
	for want, c := range map[string]Caller{
		`peer "p"`: {"p", true}, `client "c"`: {"c", false}, "a client": {},
	} {
		require.Equal(t, want, c.String())
	}
}

func TestOnlyAClientWithoutAClusterTalksToAnother(t *testing.T) {
	sides := []Config{{}, {Cluster: "a"}, {Cluster: "b"}, {Name: "p"}, {Name: "p", Cluster: "a"}}
	for i, ours := range sides {
		for j, theirs := range sides {
			g := greeting{Version: version, Cluster: theirs.Cluster, From: theirs.Name}
			require.Equal(t, i == 0 || j == 0 || ours.Cluster == theirs.Cluster,
				newNode(t, ours).checkGreeting(g) == nil, "sides %d and %d", i, j)
		}
	}
}

func TestCallerChecksWhoAnswers(t *testing.T) {
	for _, c := range []struct{ to, answer, want string }{
		{"s", `{"labrpc":3,"cluster":"a","from":"s"}`, ""},
		{"", `{"labrpc":3,"cluster":"a","from":"t"}`, ""},
		{"s", `{"labrpc":3,"cluster":"a","from":"t"}`, `peer "t" answers`},
		{"", `{"labrpc":3,"cluster":"a"}`, "a client answers"},
		{"s", `{"labrpc":3,"cluster":"b","from":"s"}`, "meets cluster"},
		{"s", `{"labrpc":4,"cluster":"a","from":"s"}`, "meets version"},
		{"s", `{"labrpc":3,"cluster":"a","from":"s","refused":"full"}`, "full"},
		{"s", `{"labrpc":3,"cluster":"a","from":"two words"}`, "does not speak"},
		{"s", "hello", "does not speak"},
	} {
		here, there := pipe(t)
		go io.Copy(io.Discard, there)
		go io.WriteString(there, c.answer+"\n")
		_, err := newNode(t, Config{Cluster: "a"}).greet(here, greeting{To: c.to})
		if c.want == "" {
			require.NoError(t, err, c.answer)
			continue
		}
		require.ErrorIs(t, err, ErrRefused, c.answer)
		require.ErrorContains(t, err, c.want)
	}
}

func TestPeerMustSayTheNameInItsCertificate(t *testing.T) {
	certs := authority(t)
	here, there := pipe(t)
	secure := tls.Client(here, certs("0").ClientTLS())
	go io.Copy(io.Discard, secure)
	server := tls.Server(there, certs("s").ServerTLS())
	require.NoError(t, server.Handshake())
	for from, want := range map[string]error{"0": nil, "1": ErrRefused, "": ErrRefused} {
		_, err := identify(greeting{From: from}, server)
		require.ErrorIs(t, err, want, from)
	}
}

func TestOnlyErrorsThatARetryWontCureAreRefusals(t *testing.T) {
	for _, err := range []error{tls.RecordHeaderError{}, &net.OpError{Op: "remote error",
		Err: io.EOF}, &tls.CertificateVerificationError{Err: io.EOF}} {
		require.ErrorIs(t, explainTLS(err), ErrRefused)
	}
	for _, err := range []error{io.EOF, &net.OpError{Op: "read", Err: io.EOF}} {
		require.Equal(t, err, explainTLS(err))
	}
}

// The server reads on for a moment, since closing with unread data might discard its answer.
func TestRefusedCallerIsToldWhyAndLoggedButABrokenOneIsNot(t *testing.T) {
	const linger = 100 * time.Millisecond
	for says, refused := range map[string]bool{`{"labrpc":4}` + "\n": true, "{": false} {
		synctest.Test(t, func(t *testing.T) {
			n, log := logging(t, Config{Name: "s", Cluster: "a"})
			here, there := pipe(t)
			n.handshakes <- struct{}{}
			go n.serveConn(there, &Services{})
			_, err := io.WriteString(here, says)
			require.NoError(t, err)
			start, want := time.Now(), patience
			answer, err := readGreeting(bufio.NewReader(here))
			if require.Equal(t, refused, err == nil); refused {
				require.Equal(t, "s", answer.From)
				_, err = io.WriteString(here, "more")
				require.NoError(t, err)
				want = linger
			}
			_, err = here.Read(make([]byte, 1))
			require.ErrorIs(t, err, io.EOF)
			require.Equal(t, want, time.Since(start))
			require.Equal(t, refused, log.count("refused a connection") == 1)
			require.Zero(t, len(n.handshakes)+len(n.clients.ends))
		})
	}
}

func TestBrokenHandshakeIsNotAnswered(t *testing.T) {
	here, there := pipe(t)
	there.Close()
	p := &packets{Conn: here}
	_, _, err := newNode(t, Config{Name: "s"}).welcome(p)
	require.Error(t, err)
	require.Empty(t, p.all)
}

func TestStrangerLearnsNoNames(t *testing.T) {
	n := newNode(t, Config{Cluster: "a", Security: authority(t)("s")})
	here, there := pipe(t)
	go n.welcome(there)
	require.NoError(t, greeting{Version: version}.write(here))
	answer, err := readGreeting(bufio.NewReader(here))
	require.NoError(t, err)
	require.Equal(t, greeting{Version: version, Refused: "only one side uses certificates"},
		answer)
}

// A lobby is a listener in memory. Accept returns what is sent to it: a connection or an error.
type lobby chan any

func (lobby) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv6loopback, Port: 1} }
func (lobby) Close() error   { return nil }

func (l lobby) Accept() (net.Conn, error) {
	next := <-l
	if c, ok := next.(net.Conn); ok {
		return c, nil
	}
	return nil, next.(error)
}

func TestServerBoundsItsHandshakesAndPausesAfterAFailedAccept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, log := logging(t, Config{Name: "s", MaxConnections: 2})
		l, start := make(lobby), time.Now()
		go n.Serve(l, Services{})
		l <- errors.New("too many open files")
		var callers [3]net.Conn
		for i := range callers {
			here, there := pipe(t)
			callers[i] = here
			l <- there
		}
		for i, want := range []time.Duration{patience, patience, 2 * patience} { // the last waits
			_, err := callers[i].Read(make([]byte, 1))
			require.ErrorIs(t, err, io.EOF)
			require.Equal(t, maxBackoff+want, time.Since(start))
		}
		require.Equal(t, 1, log.count("too many open files"))
		l <- net.ErrClosed
	})
}

// connect returns the caller's side of a lane to a node, after the handshake.
func connect(t *testing.T, n *Node, echo *Echo, g greeting) (*conn, error) {
	here, there := pipe(t)
	n.handshakes <- struct{}{}
	go n.serveConn(there, &Services{Clients: serverOf(echo)})
	g.Version = version
	return newNode(t, Config{}).greet(here, g)
}

func TestServerRefusesAMethodsNameThatIsTooLong(t *testing.T) {
	for extra, want := range []error{nil, ErrRefused} {
		_, err := connect(t, newNode(t, Config{Name: "s"}), new(Echo),
			greeting{Method: strings.Repeat("m", maxMethod+extra)})
		require.ErrorIs(t, err, want)
	}
}

func TestOnlyABadFrameIsLoggedWhenAConnectionEnds(t *testing.T) {
	for _, f := range []frame{{code: 99}, {}} {
		synctest.Test(t, func(t *testing.T) {
			n, log := logging(t, Config{Name: "s"})
			c, err := connect(t, n, new(Echo), greeting{})
			require.NoError(t, err)
			_, err = c.Write(f.append(nil))
			require.NoError(t, errors.Join(err, c.Close()))
			synctest.Wait()
			require.Equal(t, f.code != 0, log.count("closed a connection of a client") == 1)
			require.Empty(t, n.clients.ends)
		})
	}
}

// These are the very lines that release 9 says, which speaks version 2.
func TestOlderReleaseIsRefusedInBothDirections(t *testing.T) {
	const want = "version 2 of the protocol meets version 3: the two sides run different releases"
	n := newNode(t, Config{Cluster: "a", Name: "s"})
	here, there := pipe(t)
	go n.welcome(there)
	go io.WriteString(here, `{"labrpc":2,"cluster":"a","from":"t","to":"s"}`+"\n")
	answer, err := readGreeting(bufio.NewReader(here))
	require.NoError(t, err)
	require.Contains(t, answer.Refused, want)

	here, there = pipe(t)
	go io.Copy(io.Discard, there)
	go io.WriteString(there, `{"labrpc":2,"cluster":"a","from":"t",`+
		`"refused":"version 3 of the protocol meets version 2"}`+"\n")
	_, err = n.greet(here, n.introduce())
	require.ErrorIs(t, err, ErrRefused)
	require.ErrorContains(t, err, want)
}

func TestCallerLogsOnlyFailuresThatARetryWontCure(t *testing.T) {
	_, _, addr := serveEcho(t, Config{})
	for _, c := range []struct {
		addr, want string
		logged     int
	}{{addr, "was called at the address", 1}, {"", "is not known", 0}, {"x", "missing port", 0}} {
		n, log := logging(t, Config{})
		end := n.Dial("t", c.addr)
		for range 3 { // also while it backs off
			require.ErrorContains(t, ping(end), c.want)
		}
		require.Equal(t, c.logged, log.count("can't call"), c.want)
	}
}

func TestAddressIsCheckedBeforeItIsDialled(t *testing.T) {
	n, log := logging(t, Config{})
	_, _, addr := serveEcho(t, Config{})
	_, port, _ := net.SplitHostPort(addr)
	err := ping(n.Dial("s", ":"+port))
	require.ErrorIs(t, err, ErrExposed)
	require.NotErrorAs(t, err, new(*net.OpError))
	require.Equal(t, 1, log.count("can't call"))

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = n.links[n.Dial("s", addr)].connect(ctx, "m")
	require.ErrorIs(t, err, context.Canceled)
}

func TestBackoffStartsOverAfterAConnectionThatHasLasted(t *testing.T) {
	t.Parallel()
	echo, server, addr := serveEcho(t, Config{})
	n := newNode(t, Config{})
	end := n.Dial("s", addr)
	l, err := n.links[end].laneOf("Echo.Wait")
	require.NoError(t, err)
	l.backoff = maxBackoff
	done := begin(end, 0)
	echo.awaitWaiting(t, 1)
	time.Sleep(maxBackoff + often)
	server.Close()
	require.ErrorIs(t, <-done, labrpc.ErrLost)
	require.Equal(t, minBackoff, l.backoff)
	require.Nil(t, l.out)
}

func TestHangupAndCloseHaveTakenEffectWhenTheyReturn(t *testing.T) {
	n := newNode(t, Config{})
	a, b := n.Dial("s", ""), n.Dial("s", "")
	l := n.links[a]
	n.Hangup(a)
	require.ErrorIs(t, l.enqueue("m", nil, nil), labrpc.ErrClosed)
	n.Close()
	require.ErrorIs(t, n.links[b].enqueue("m", nil, nil), labrpc.ErrClosed)
}

// rigid is a connection whose deadline can't be set.
type rigid struct{ net.Conn }

func (rigid) SetDeadline(time.Time) error { return io.ErrClosedPipe }

func TestConnectionThatBreaksAfterItsHandshakeKeepsNoSlot(t *testing.T) {
	n := newNode(t, Config{Name: "s"})
	here, there := pipe(t)
	go newNode(t, Config{}).greet(here, greeting{Version: version})
	n.handshakes <- struct{}{}
	n.serveConn(rigid{there}, &Services{})
	require.Zero(t, len(n.handshakes)+len(n.clients.ends))
}

func TestListenRefusesAPortThatCannotExist(t *testing.T) {
	_, err := Security{}.Listen("127.0.0.1:65536")
	require.ErrorContains(t, err, "invalid port")
	_, err = Security{}.Listen(":65536")
	require.ErrorIs(t, err, ErrExposed, "the host is checked before the address is resolved")
}
