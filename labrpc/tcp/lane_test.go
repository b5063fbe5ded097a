package tcp

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/internal/contendtest"
)

// A journal is a log that a test can read.
type journal struct {
	mu   sync.Mutex
	text strings.Builder
}

func (j *journal) Write(b []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.Write(b)
}

// count returns how often the log has a text.
func (j *journal) count(text string) int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return strings.Count(j.text.String(), text)
}

// logging returns a node and its log.
func logging(t *testing.T, c Config) (*Node, *journal) {
	n, j := newNode(t, c), new(journal)
	n.config.Logger = slog.New(slog.NewTextHandler(j, nil))
	return n, j
}

// requestOf returns the payload of a request.
func requestOf(args any) []byte {
	var r recorder
	labrpc.NewEnd("", "", &r).Send("", args)
	return r.request
}

// A laneCaller is the caller's side of a lane that is served in a bubble.
type laneCaller struct {
	net.Conn
	lane  *servedLane
	echo  *Echo
	ended chan error // why the connection has ended
}

// servedLaneOf returns the server's side of a client's lane.
func servedLaneOf(t *testing.T, n *Node, method string, server *labrpc.Server) *servedLane {
	ln, err := n.newServedLane(Caller{}, greeting{Method: method})
	require.NoError(t, err)
	ln.services = &Services{Clients: server}
	return ln
}

func openLane(ctx context.Context, t *testing.T, n *Node, method string) *laneCaller {
	here, there := net.Pipe()
	t.Cleanup(func() { here.Close() })
	c := &laneCaller{Conn: here, ended: make(chan error, 1),
		echo: &Echo{heard: make(chan string, 1), release: make(chan struct{})}}
	c.lane = servedLaneOf(t, n, method, serverOf(c.echo))
	served := newConn(there, patience)
	served.theirs = patience
	go func() {
		defer there.Close()
		defer c.lane.out.close()
		c.ended <- served.exchange(ctx, c.lane.out, c.lane.serve)
	}()
	return c
}

// stalledLink returns a link that does not connect before the test ends.
func stalledLink(t *testing.T, n *Node) *link {
	return n.links[n.DialFunc("s", func() string { <-t.Context().Done(); return "" })]
}

// reading returns a reader of some frames.
func reading(frames ...frame) *bufio.Reader {
	var b []byte
	for _, f := range frames {
		b = f.append(b)
	}
	return bufio.NewReader(bytes.NewReader(b))
}

// send sends a frame, and waits until the server has done all that it can.
func (c *laneCaller) send(t *testing.T, f frame) {
	_, err := c.Write(f.append(nil))
	require.NoError(t, err)
	synctest.Wait()
}

func TestCallGetsOneReplyAndAMessageNone(t *testing.T) {
	for _, c := range []struct {
		method string
		args   any
		want   error
	}{
		{"Echo.Text", "text", nil}, {"Echo.Text", 0, labrpc.ErrBadType},
		{"Echo.None", 0, labrpc.ErrNoMethod}, {"Echo.Panic", 0, labrpc.ErrPanic},
		{"Echo.Exit", 0, labrpc.ErrPanic},
	} {
		synctest.Test(t, func(t *testing.T) {
			n, log := logging(t, Config{MaxCalls: 1}) // each request must free its budget
			caller := openLane(t.Context(), t, n, c.method)
			in := bufio.NewReader(caller)
			for i, call := range []uint64{7, 0, 0, 8} {
				caller.send(t, frame{call: call, payload: requestOf(c.args)})
				require.Equal(t, c.want != nil && i > 0, log.count("dropped a one-way") == 1)
				if call == 0 {
					continue
				}
				reply, err := readFrame(in, 1000)
				require.NoError(t, err)
				require.Equal(t, call, reply.call)
				require.ErrorIs(t, reply.err(), c.want)
				if c.want == labrpc.ErrPanic {
					cause := map[string]string{"Echo.Panic": "oops", "Echo.Exit": "its goroutine"}
					require.ErrorContains(t, reply.err(), cause[c.method])
				}
			}
			require.Equal(t, c.want == labrpc.ErrPanic, log.count("stack=") == 1)
		})
	}
}

func TestLaneRunsNoCallsWhileItsRepliesAreNotTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 600 // one reply is being written, one fills the outbox, and one waits
		caller := openLane(t.Context(), t, newNode(t, Config{MaxQueue: 1000}), "Echo.Make")
		ran := make(chan bool, 10)
		caller.lane.services.Allow = func(Caller, string, any) error { ran <- true; return nil }
		for call := range uint64(5) {
			caller.send(t, frame{call: call + 1, payload: requestOf(size)})
		}
		require.Len(t, ran, 3)
		require.Greater(t, caller.lane.backlog.bytes.Load(), int64(size))
		caller.send(t, frame{payload: requestOf(size)})
		require.Len(t, ran, 4, "a one-way message makes no reply")
		in := bufio.NewReader(caller)
		for range 5 {
			reply, err := readFrame(in, 1000)
			require.NoError(t, errors.Join(err, reply.err()))
		}
		synctest.Wait()
		require.Zero(t, caller.lane.backlog.bytes.Load())
	})
}

func TestRequestKeepsItsBudgetUntilItsReplyIsInTheOutbox(t *testing.T) {
	for _, method := range []string{"Echo.Text", "Echo.None"} {
		synctest.Test(t, func(t *testing.T) {
			caller := openLane(t.Context(), t, newNode(t, Config{MaxQueue: 1}), method)
			for call := range uint64(3) { // one reply is being written, and one fills the outbox
				caller.send(t, frame{call: call + 1, payload: requestOf("text")})
				free := caller.lane.budget.TryAcquire(1)
				if require.Equal(t, call < 2, free, method); free {
					caller.lane.budget.Release(1)
				}
			}
		})
	}
}

func TestReplyThatFitsIsSentWhateverTheBacklog(t *testing.T) {
	ln := &servedLane{out: newOutbox(1), backlog: &backlog{limit: 1}}
	ln.backlog.take(1)
	f := frame{call: 1, payload: make([]byte, smallReply+1)}
	ln.reply(f)
	require.Equal(t, f.append(nil), ln.out.take(nil))
}

func TestLaneReusesItsWorkersUpToALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		caller := openLane(t.Context(), t, newNode(t, Config{}), "Echo.Wait")
		for _, c := range []struct{ calls, busy, after int32 }{
			{2, 0, 2}, {1, 1, 2}, {maxIdle + 2, 0, maxIdle},
		} {
			for range c.calls {
				caller.send(t, frame{payload: requestOf([]byte{})})
			}
			require.Equal(t, c.busy, caller.lane.idle.Load())
			for range c.calls {
				caller.echo.release <- struct{}{}
				synctest.Wait()
			}
			require.Equal(t, c.after, caller.lane.idle.Load())
		}
	})
}

func TestLaneEndsWithItsConnectionThoughItsHandlersHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		caller := openLane(ctx, t, newNode(t, Config{MaxCalls: 1}), "Echo.Wait")
		defer close(caller.echo.release)
		for range 2 {
			caller.send(t, frame{call: 1, payload: requestOf([]byte{})})
		}
		cancel()
		require.ErrorIs(t, <-caller.ended, context.Canceled)
		_, err := caller.Read(make([]byte, 1))
		require.ErrorIs(t, err, io.EOF)
		require.EqualValues(t, 1, caller.echo.waiting.Load())
	})
}

func TestPingIsNoRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, log := logging(t, Config{})
		openLane(t.Context(), t, n, "Echo.Hear").send(t, frame{})
		require.Zero(t, log.count("dropped"))
	})
}

// claim is a service whose requests all name the same sender.
type claim struct {
	id  int
	err error
}

func (c claim) SenderOf(any) (int, error) { return c.id, c.err }

func TestRequestIsAllowedIfItsSenderAndAllowAgree(t *testing.T) {
	letter := func(id int) string { return string(rune('a' + id)) }
	for _, c := range []struct {
		receiver any
		caller   Caller
		names    func(int) string
		ok       bool
	}{
		{new(Echo), Caller{}, nil, true}, {claim{id: -1}, Caller{}, nil, true},
		{claim{-1, io.EOF}, Caller{}, nil, false},
		{claim{0, io.EOF}, Caller{"0", true}, nil, false},
		{claim{}, Caller{"0", true}, nil, true}, {claim{}, Caller{"1", true}, nil, false},
		{claim{}, Caller{"0", false}, nil, false},
		{claim{}, Caller{"a", true}, letter, true}, {claim{}, Caller{"0", true}, letter, false},
	} {
		for _, verdict := range []error{nil, io.EOF} {
			ln := &servedLane{caller: c.caller, services: &Services{PeerName: c.names,
				Allow: func(Caller, string, any) error { return verdict }}}
			want := ErrRefused
			if c.ok && verdict == nil {
				want = nil
			}
			require.ErrorIs(t, ln.allow(c.receiver, nil), want, "%+v", c)
		}
	}
}

func TestOnlyRefusedCallsAreLoggedByTheCaller(t *testing.T) {
	for _, kind := range remoteErrors {
		n, log := logging(t, Config{})
		ln, reply := &lane{link: &link{node: n}}, failure(1, kind)
		require.ErrorIs(t, ln.receive(t.Context(), reading(reply, reply)), io.EOF)
		require.Equal(t, map[error]int{ErrRefused: 1}[kind], log.count("a call was refused"))
	}
}

func TestOnlyCallsHaveNumbersAndCountAsPending(t *testing.T) {
	l, want := stalledLink(t, newNode(t, Config{})), []byte(nil)
	for _, call := range []uint64{0, 1, 0, 2} {
		var done func([]byte, error)
		if call > 0 {
			done = func([]byte, error) {}
		}
		require.NoError(t, l.enqueue("m", nil, done))
		want = frame{call: call}.append(want)
	}
	require.Equal(t, want, l.lanes["m"].out.take(nil))
	require.Len(t, l.lanes["m"].pending, 2)
}

func TestClosedOutboxKeepsNothing(t *testing.T) {
	o := newOutbox(100)
	o.add(frame{}, false)
	o.close()
	require.False(t, o.add(frame{}, true))
	require.Nil(t, o.frames)
}

// A lost wake-up makes this test hang.
func TestContendedOutboxWakesAllWhoWait(t *testing.T) {
	o := newOutbox(1)
	add, take := func() { o.add(frame{}, true) }, func() { o.take(nil) }
	contendtest.Run(&o.mu, take, add)
	add()
	contendtest.Run(&o.mu, add, take)
	contendtest.Run(&o.mu, add, o.awaitRoom, take)

	// The last frame that waits is added, or dropped, while a handler asks for room.
	for _, last := range []func(){take, o.close} {
		var waiter sync.WaitGroup
		waiter.Go(add)
		require.Eventually(t, func() bool {
			o.mu.Lock()
			defer o.mu.Unlock()
			return o.waiting == 1
		}, patience, often)
		contendtest.Run(&o.mu, last, o.awaitRoom)
		waiter.Wait()
	}
}

func TestContendedOutboxPassesOnEachFrameOnce(t *testing.T) {
	o, f := newOutbox(100), frame{call: 1}
	o.add(f, false)
	var taken []byte
	contendtest.Run(&o.mu, func() { taken = o.take(nil) }, func() { o.add(f, false) })
	require.Equal(t, f.append(f.append(nil)), append(taken, o.frames...))
	contendtest.Run(&o.mu, func() { o.add(f, false) }, o.close)
	require.Nil(t, o.frames)
}

func TestContendedLinkHasOneConnectionPerMethod(t *testing.T) {
	n, hold, errs := newNode(t, Config{}), make(chan string), make(chan error, 5)
	end := n.DialFunc("s", func() string { return <-hold })
	l := n.links[end]
	call := func() { l.Carry("m", nil, func(_ []byte, err error) { errs <- err }) }
	contendtest.Run(&l.mu, call, call)
	require.EqualValues(t, 2, l.lanes["m"].calls)
	contendtest.Run(&l.lanes["m"].mu, call, call)
	require.EqualValues(t, 4, l.lanes["m"].calls)

	// The attempt to connect ends while another call begins.
	contendtest.Run(&l.lanes["m"].mu, func() { close(hold) }, call)
	for range 5 {
		require.ErrorContains(t, <-errs, "is not known")
	}
}
