package tcp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
)

const patience, often = time.Minute, 2 * time.Millisecond

// Echo is the service of these tests.
type Echo struct {
	heard   chan string
	release chan struct{}
	waiting atomic.Int32
}

func (*Echo) Text(args string, reply *string)   { *reply = args }
func (*Echo) Bytes(args *[]byte, reply *[]byte) { *reply = *args }
func (*Echo) Size(args []byte, reply *int)      { *reply = len(args) }
func (*Echo) Make(size int, reply *[]byte)      { *reply = make([]byte, size) }
func (*Echo) Panic(int, *int)                   { panic("oops") }
func (*Echo) Exit(int, *int)                    { runtime.Goexit() }
func (e *Echo) Hear(args *string)               { e.heard <- *args }
func (e *Echo) WaitAndMake(size int, reply *[]byte) {
	e.Wait(nil, nil)
	*reply = make([]byte, size)
}
func (e *Echo) Wait([]byte, *int) {
	e.waiting.Add(1)
	<-e.release
}

func serverOf(receivers ...any) *labrpc.Server {
	s := labrpc.MakeServer()
	for _, r := range receivers {
		s.AddService(labrpc.MakeService(r))
	}
	return s
}

func newNode(t testing.TB, c Config) *Node {
	c.Logger = slog.New(slog.DiscardHandler)
	if c.Timeout == 0 {
		c.Timeout = patience
	}
	n, err := New(c)
	require.NoError(t, err)
	t.Cleanup(n.Close)
	return n
}

// serve serves on a free port, and returns the address.
func serve(t testing.TB, n *Node, s Services) string {
	l, err := Security{}.Listen("127.0.0.1:0")
	require.NoError(t, err)
	served := make(chan error, 1)
	go func() { served <- n.Serve(l, s) }()
	t.Cleanup(func() {
		n.Close()
		assert.NoError(t, <-served)
	})
	return l.Addr().String()
}

// serveEcho starts the peer "s", which serves an Echo to all.
func serveEcho(t testing.TB, c Config) (*Echo, *Node, string) {
	echo := &Echo{heard: make(chan string, 1), release: make(chan struct{})}
	t.Cleanup(func() { close(echo.release) })
	c.Name = "s"
	n := newNode(t, c)
	return echo, n, serve(t, n, Services{Clients: serverOf(echo)})
}

func ping(end *labrpc.ClientEnd) error { return end.Do("Echo.Text", "ping", new(string)) }

// begin starts a call of Echo.Wait.
func begin(end *labrpc.ClientEnd, size int) chan error {
	done := make(chan error, 1)
	end.Go("Echo.Wait", make([]byte, size), new(int), func(err error) { done <- err })
	return done
}

func (e *Echo) awaitWaiting(t *testing.T, n int32) {
	require.Eventually(t, func() bool { return e.waiting.Load() >= n }, patience, often)
}

// A relay passes connections on to a server, and can go silent or slow.
type relay struct {
	addr        string
	connections atomic.Int32
	silent      atomic.Bool
	rate        atomic.Int64 // bytes per second towards the server; 0 is unlimited
	carried     atomic.Int64 // bytes towards the server
}

func newRelay(t testing.TB, target string) *relay {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	r := &relay{addr: l.Addr().String()}
	pass := func(from, to net.Conn, forward bool) {
		defer to.Close()
		buf := make([]byte, 8192)
		for {
			n, err := from.Read(buf)
			if err != nil {
				return
			}
			if forward {
				r.carried.Add(int64(n))
				if rate := r.rate.Load(); rate > 0 {
					time.Sleep(time.Duration(int64(n) * int64(time.Second) / rate))
				}
			}
			if !r.silent.Load() {
				to.Write(buf[:n])
			}
		}
	}
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			r.connections.Add(1)
			out, err := net.Dial("tcp", target)
			if err != nil {
				in.Close()
				continue
			}
			go pass(in, out, true)
			go pass(out, in, false)
		}
	}()
	return r
}

func TestEachCallGetsItsOwnReply(t *testing.T) {
	echo, _, addr := serveEcho(t, Config{})
	end := newNode(t, Config{}).Dial("s", addr)
	var callers sync.WaitGroup
	for i := range 32 {
		callers.Go(func() {
			for _, size := range []int{0, 1, 12, 4083, piece, 3 * piece} {
				args, reply := bytes.Repeat([]byte{byte(i)}, size), []byte(nil)
				assert.NoError(t, end.Do("Echo.Bytes", &args, &reply))
				assert.True(t, bytes.Equal(args, reply), "caller %d, %d bytes", i, size)
			}
		})
	}
	callers.Wait()
	end.Send("Echo.Hear", "one way")
	assert.Equal(t, "one way", <-echo.heard)
}

func TestMistakesFailAsInTheSimulator(t *testing.T) {
	echo, _, addr := serveEcho(t, Config{})
	network := labrpc.NewNetwork(labrpc.Options{
		Mistaken: func(error) {}, Panicked: func(string, any, []byte) {},
	})
	defer network.Cleanup()
	network.AddServer("s", serverOf(echo))
	for _, end := range []*labrpc.ClientEnd{
		network.Dial("c", "s"), newNode(t, Config{}).Dial("s", addr),
	} {
		assert.ErrorIs(t, end.Do("None.Text", "", new(string)), labrpc.ErrNoService)
		assert.ErrorIs(t, end.Do("Echo.None", "", new(string)), labrpc.ErrNoMethod)
		assert.ErrorIs(t, end.Do("Echo.Hear", "", new(string)), labrpc.ErrNoMethod)
		assert.ErrorIs(t, end.Do("Echo.Text", 0, new(string)), labrpc.ErrBadType)
		assert.ErrorIs(t, end.Do("Echo.Text", "", new(int)), labrpc.ErrBadType)
		assert.ErrorIs(t, end.Do("Echo.Text", "", nil), labrpc.ErrBadType)
		assert.ErrorIs(t, end.Do("Echo.Text", func() {}, new(string)), labrpc.ErrBadType)
		assert.ErrorIs(t, end.Do("Echo.Panic", 0, new(int)), labrpc.ErrPanic)
		assert.ErrorIs(t, end.Do("Echo.Exit", 0, new(int)), labrpc.ErrPanic)
		assert.NoError(t, ping(end))
	}
}

func TestCallsFailWhenTheServerDiesAndWorkWhenItIsBack(t *testing.T) {
	echo, server, first := serveEcho(t, Config{})
	var addr atomic.Value
	addr.Store(first)
	end := newNode(t, Config{}).DialFunc("s", func() string { return addr.Load().(string) })
	done := begin(end, 0)
	echo.awaitWaiting(t, 1)
	addr.Store("")
	server.Close()
	assert.ErrorIs(t, <-done, labrpc.ErrLost)
	assert.ErrorIs(t, ping(end), labrpc.ErrLost)

	echo, _, second := serveEcho(t, Config{})
	addr.Store(second)
	require.Eventually(t, func() bool { return ping(end) == nil }, patience, often)
	assert.Zero(t, echo.waiting.Load(), "the lost call was sent again")
}

func TestSilenceFailsCalls(t *testing.T) {
	echo, _, addr := serveEcho(t, Config{})
	r := newRelay(t, addr)
	end := newNode(t, Config{Timeout: time.Second}).Dial("s", r.addr)
	require.Eventually(t, func() bool { return ping(end) == nil }, patience, often)
	done := begin(end, 0)
	echo.awaitWaiting(t, 1)
	select {
	case err := <-done:
		t.Fatalf("a slow handler's call has ended: %v", err)
	case <-time.After(2 * time.Second):
	}
	r.silent.Store(true)
	assert.ErrorIs(t, <-done, labrpc.ErrLost)
}

func TestReconnectsBackOff(t *testing.T) {
	var attempts atomic.Int32
	end := newNode(t, Config{}).DialFunc("s", func() string { attempts.Add(1); return "" })
	began := time.Now()
	for range 100 {
		require.ErrorIs(t, ping(end), labrpc.ErrLost)
	}
	assert.Greater(t, attempts.Load(), int32(1))
	assert.LessOrEqual(t, attempts.Load(), int32(7+time.Since(began)/(maxBackoff/2)))
}

func TestCallerDoesNotWaitForTheDial(t *testing.T) {
	hold := make(chan string)
	end := newNode(t, Config{}).DialFunc("s", func() string { return <-hold })
	done := begin(end, 0) // would block for good if it dialed
	close(hold)
	assert.ErrorIs(t, <-done, labrpc.ErrLost)
}

func TestHangupAndCloseFailCalls(t *testing.T) {
	echo, _, addr := serveEcho(t, Config{})
	n := newNode(t, Config{})
	a, b := n.Dial("s", addr), n.Dial("s", addr)
	doneA, doneB := begin(a, 0), begin(b, 0)
	echo.awaitWaiting(t, 2)
	n.Hangup(a)
	assert.ErrorIs(t, <-doneA, labrpc.ErrClosed)
	assert.ErrorIs(t, ping(a), labrpc.ErrClosed)
	assert.NoError(t, ping(b))
	n.Close()
	assert.ErrorIs(t, <-doneB, labrpc.ErrClosed)
	assert.ErrorIs(t, ping(n.Dial("s", addr)), labrpc.ErrClosed)
}

func TestCloseEndsAllGoroutines(t *testing.T) {
	_, server, addr := serveEcho(t, Config{})
	n := newNode(t, Config{})
	require.NoError(t, ping(n.Dial("s", addr)))
	server.Close()
	n.Close()
	stacks := make([]byte, 1<<20)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		assert.NotRegexp(c, `labrpc/tcp\.\(\*(link|lane|outbox|conn|servedLane|Node)\)`,
			string(stacks[:runtime.Stack(stacks, true)]))
	}, patience, often)
}

func TestSmallCallOvertakesLargeOnes(t *testing.T) {
	_, _, addr := serveEcho(t, Config{})
	r := newRelay(t, addr)
	r.rate.Store(2 << 20)
	end := newNode(t, Config{}).Dial("s", r.addr)
	const size = 32 << 20
	done := make(chan error, 1)
	end.Go("Echo.Size", make([]byte, size), new(int), func(err error) { done <- err })
	require.Eventually(t, func() bool { return r.carried.Load() > 1<<18 }, patience, often)
	require.NoError(t, ping(end))
	assert.Less(t, r.carried.Load(), int64(size/2), "the small call has waited")
	r.rate.Store(0)
	assert.NoError(t, <-done)
}

func TestMessagesAreBounded(t *testing.T) {
	limit := Config{MaxMessage: 1000}
	_, _, addr := serveEcho(t, limit)
	end := newNode(t, limit).Dial("s", addr)
	assert.ErrorIs(t, end.Do("Echo.Size", make([]byte, 1000), new(int)), labrpc.ErrBadType)
	assert.ErrorIs(t, end.Do("Echo.Make", 1000, new([]byte)), labrpc.ErrBadType)
	assert.NoError(t, end.Do("Echo.Size", make([]byte, 900), new(int)))

	lax := newNode(t, Config{}).Dial("s", addr)
	assert.ErrorIs(t, lax.Do("Echo.Size", make([]byte, 1000), new(int)), labrpc.ErrLost)
}

func TestQueuesAreBounded(t *testing.T) {
	for name, limit := range map[string]Config{"calls": {MaxCalls: 2}, "bytes": {MaxQueue: 2500}} {
		t.Run("caller's "+name, func(t *testing.T) {
			hold := make(chan string)
			defer close(hold)
			end := newNode(t, limit).DialFunc("s", func() string { return <-hold })
			first, second := begin(end, 1000), begin(end, 1000)
			assert.ErrorIs(t, <-begin(end, 1000), errFull)
			assert.Zero(t, len(first)+len(second))
		})
		t.Run("server's "+name, func(t *testing.T) {
			echo, _, addr := serveEcho(t, limit)
			end := newNode(t, Config{}).Dial("s", addr)
			for range 5 {
				begin(end, 1000)
			}
			echo.awaitWaiting(t, 2)
			for range 20 { // other lanes go on
				require.NoError(t, ping(end))
			}
			assert.EqualValues(t, 2, echo.waiting.Load())
			echo.release <- struct{}{}
			echo.awaitWaiting(t, 3)
		})
	}
}

func TestRepliesThatWaitAreBounded(t *testing.T) {
	const calls, size, queue = 100, 1 << 19, 1 << 20
	echo, _, addr := serveEcho(t, Config{MaxQueue: queue})
	end := newNode(t, Config{}).Dial("s", addr)
	reading, errs := make(chan struct{}), make(chan error, calls)
	for range calls {
		end.Go("Echo.WaitAndMake", size, new([]byte), func(err error) {
			<-reading // blocks the lane's reader
			errs <- err
		})
	}
	echo.awaitWaiting(t, calls)
	for range calls {
		echo.release <- struct{}{}
	}
	stacks := make([]byte, 4<<20)
	require.Eventually(t, func() bool { // all replies are made
		return !bytes.Contains(stacks[:runtime.Stack(stacks, true)], []byte("Lane).dispatch"))
	}, patience, 10*often)
	require.NoError(t, ping(end), "another lane is held up")
	close(reading)
	delivered := 0
	for range calls {
		if err := <-errs; err == nil {
			delivered++
		} else {
			require.ErrorIs(t, err, labrpc.ErrLost)
			require.ErrorContains(t, err, "too many replies")
		}
	}
	assert.GreaterOrEqual(t, delivered, 2*queue/size)
	assert.Less(t, delivered, 20+(8<<20)/size, "the kernel holds a few MiB, too")
	assert.NoError(t, end.Do("Echo.Make", 4*queue, new([]byte)))
}

func TestClientsCannotUseUpThePeersConnections(t *testing.T) {
	_, _, addr := serveEcho(t, Config{MaxConnections: 1})
	n := newNode(t, Config{})
	first, second := n.Dial("s", addr), n.Dial("s", addr)
	require.NoError(t, ping(first))
	require.NoError(t, first.Do("Echo.Make", 1, new([]byte)), "an end counts once")
	assert.ErrorContains(t, ping(second), "more than 1 callers")
	peer := newNode(t, Config{Name: "p"}).Dial("s", addr)
	require.Eventually(t, func() bool { return ping(peer) == nil }, patience, often)
	n.Hangup(first)
	require.Eventually(t, func() bool { return ping(second) == nil }, patience, often)
}

func TestLanesOfOneEndConnectAtOnceThoughOnlyOneCallerIsAllowed(t *testing.T) {
	_, _, addr := serveEcho(t, Config{MaxConnections: 1})
	n, errs := newNode(t, Config{}), make(chan error, maxLanes)
	l := n.links[n.Dial("s", addr)]
	for i := range maxLanes {
		l.Carry(fmt.Sprint("Echo.No", i), requestOf(0), func(_ []byte, err error) { errs <- err })
	}
	for range maxLanes {
		require.ErrorIs(t, <-errs, labrpc.ErrNoMethod)
	}
}

func TestLaneThatIsRefusedLeavesTheOthersAlone(t *testing.T) {
	certs := authority(t)
	echo, _, addr := serveEcho(t, Config{Security: certs("s")})
	n := newNode(t, Config{Security: certs("0")})
	end := n.Dial("s", addr)
	done := begin(end, 0)
	echo.awaitWaiting(t, 1)
	n.config.Name = "1" // each lane must prove who calls
	require.ErrorContains(t, ping(end), `does not make it peer "1"`)
	echo.release <- struct{}{}
	require.NoError(t, <-done)
}

func TestSilentHandshakeIsEnded(t *testing.T) {
	_, _, addr := serveEcho(t, Config{Timeout: 50 * time.Millisecond})
	c, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	defer c.Close()
	require.NoError(t, c.SetDeadline(time.Now().Add(patience)))
	_, err = c.Read(make([]byte, 1))
	assert.True(t, errors.Is(err, io.EOF), "%v", err)
}
