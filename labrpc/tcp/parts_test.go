package tcp

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/internal/contendtest"
)

// The tests in this file use no socket, so they can run in virtual time.

// packets is a connection that keeps its writes.
type packets struct {
	net.Conn
	all []string
	err error
}

func (p *packets) Write(b []byte) (int, error) {
	p.all = append(p.all, string(b))
	return len(b), p.err
}

func TestPingIsSentOnlyInPlaceOfOtherFramesAndTakesNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, f := newOutbox(1), frame{call: 1}
		o.ping()
		require.True(t, o.add(f, false))
		require.Equal(t, f.append(nil), o.take(nil))
		taken := make(chan []byte, 1)
		go func() { taken <- o.take(nil) }()
		synctest.Wait()
		require.Empty(t, taken)
		o.ping()
		require.Equal(t, make([]byte, frameHeader), <-taken)
	})
}

func TestOutboxHoldsExactlyItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, large := frame{call: 1, payload: []byte("x")}, frame{payload: make([]byte, 100)}
		o := newOutbox(2 * len(f.append(nil)))
		require.True(t, o.add(large, false), "one frame of any size")
		require.Equal(t, large.append(nil), o.take(nil))
		require.True(t, o.add(f, false))
		require.True(t, o.add(f, false), "up to the limit")
		require.False(t, o.add(frame{}, false))

		for _, closes := range []bool{false, true} {
			done := make(chan bool, 3)
			for range 2 {
				go func() { done <- o.add(f, true) }()
			}
			synctest.Wait()
			go func() { o.awaitRoom(); done <- !closes }()
			synctest.Wait()
			require.Empty(t, done)
			if closes {
				o.close()
			} else {
				require.Equal(t, f.append(f.append(nil)), o.take([]byte("spare")))
			}
			for range 3 {
				require.Equal(t, !closes, <-done)
			}
		}
		require.Nil(t, o.take(nil))
	})
}

func TestOutboxIsWrittenInPiecesUntilAWriteFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, p, ended := newOutbox(1), new(packets), make(chan error)
		go func() { ended <- o.drain(p) }()
		f := frame{payload: make([]byte, 2*piece-frameHeader)}
		o.add(f, true)
		synctest.Wait()
		require.Len(t, p.all, 2)
		require.True(t, string(f.append(nil)) == p.all[0]+p.all[1])
		o.close()
		require.NoError(t, <-ended)

		o, p.err = newOutbox(1), io.ErrClosedPipe
		o.add(f, true)
		require.ErrorIs(t, o.drain(p), p.err)
	})
	require.Equal(t, mostKept, cap(reuse(make([]byte, mostKept))))
	require.Nil(t, reuse(make([]byte, mostKept+1)))
}

func TestBacklogHoldsExactlyItsLimit(t *testing.T) {
	b := backlog{limit: 10}
	require.True(t, b.take(99), "one reply of any size")
	require.False(t, b.take(1))
	b.free(99)
	require.True(t, b.take(4))
	require.False(t, b.take(7))
	require.True(t, b.take(6))
}

func TestFrameIsReadWholeOrNotAtAll(t *testing.T) {
	read := func(b []byte, limit int) (*frame, error) {
		return readFrame(bufio.NewReader(bytes.NewReader(b)), limit)
	}
	for _, kind := range remoteErrors {
		f := failure(7, fmt.Errorf("%w: why", kind))
		b := f.append(nil)
		got, err := read(b, len("why"))
		require.NoError(t, err)
		require.Equal(t, f, *got)
		require.ErrorIs(t, got.err(), kind)
		require.Equal(t, kind == ErrRefused || kind == labrpc.ErrLost,
			errors.Is(got.err(), labrpc.ErrLost))
		_, err = read(b, len("why")-1)
		require.ErrorIs(t, err, ErrRefused)
		for n := range b {
			_, err := read(b[:n], len(b))
			require.Error(t, err, "%d bytes", n)
		}
	}
	_, err := read(frame{code: byte(len(remoteErrors) + 1)}.append(nil), 1)
	require.ErrorIs(t, err, ErrRefused)
}

func TestRecycledFrameIsReusedOnlyForAPayloadOfAboutItsSize(t *testing.T) {
	reused := func(first, second int) bool {
		for range 20 { // a pool may drop what it gets
			a, err := readFrame(reading(frame{7, 1, make([]byte, first)}), first)
			require.NoError(t, err)
			a.recycle()
			want := frame{call: 8, payload: bytes.Repeat([]byte("x"), second)}
			b, err := readFrame(reading(want), second)
			require.NoError(t, err)
			require.Equal(t, want, *b)
			if a == b {
				return true
			}
		}
		return false
	}
	require.True(t, reused(1000, 600))
	require.True(t, reused(600, 1000))
	require.False(t, reused(1000, 500))
	require.False(t, reused(mostKept+1, mostKept+1))
}

// A broken connection may work later, but a foreign program will not learn the protocol.
func TestBrokenGreetingIsToldFromAForeignOne(t *testing.T) {
	read := func(text string) error {
		r := io.MultiReader(strings.NewReader(text), iotest.ErrReader(io.ErrClosedPipe))
		_, err := readGreeting(bufio.NewReaderSize(r, maxGreeting))
		return err
	}
	const whole = `{"labrpc": 1}` + "\n"
	require.NoError(t, read(whole))
	for n := range whole {
		require.ErrorIs(t, read(whole[:n]), io.ErrClosedPipe)
	}
	for _, foreign := range []string{"GET", "{}\n", `{"labrpc": 1, "to": 2}` + "\n",
		`{"labrpc": 1}` + strings.Repeat(" ", maxGreeting)} {
		require.ErrorIs(t, read(foreign), errForeign)
	}
}

func TestLimitsAreInclusive(t *testing.T) {
	for extra, ok := range []bool{true, false} {
		_, err := New(Config{Cluster: strings.Repeat("c", maxCluster+extra)})
		require.Equal(t, ok, err == nil, "cluster")
		n := newNode(t, Config{MaxMessage: 10, MaxCalls: 3})
		require.Equal(t, ok, n.checkSize(make([]byte, 10+extra)) == nil, "message")
		accepts := func(count int, method func(i int) string) (err error) {
			l := stalledLink(t, n)
			for i := range count {
				err = l.enqueue(method(i), nil, func([]byte, error) {})
			}
			return err
		}
		long := func(int) string { return strings.Repeat("m", maxMethod+extra) }
		require.Equal(t, ok, accepts(1, long) == nil, "name")
		require.Equal(t, ok, accepts(3+extra, func(int) string { return "m" }) == nil, "calls")
		each := func(i int) string { return fmt.Sprint(i) }
		require.Equal(t, ok, accepts(maxLanes+extra, each) == nil, "methods")
	}
}

func TestCallEndsOnceThoughItsReplyFollowsTheEndOfItsConnection(t *testing.T) {
	l := stalledLink(t, newNode(t, Config{}))
	ends := make([]int, 4)
	call := func(i int) {
		require.NoError(t, l.enqueue("m", nil, func([]byte, error) { ends[i]++ }))
	}
	for i := range 3 {
		call(i)
		require.NoError(t, l.enqueue("m", nil, nil))
	}
	ln := l.lanes["m"]
	require.ErrorIs(t, ln.receive(t.Context(), reading(frame{call: 2}, frame{call: 2})), io.EOF)
	require.Equal(t, []int{0, 1, 0, 0}, ends)
	out := ln.out
	ln.fail(labrpc.ErrLost, 0)
	require.False(t, out.add(frame{}, false), "the outbox is still open")

	ln.out = newOutbox(1) // the next connection
	call(3)
	require.ErrorIs(t, ln.receive(t.Context(), reading(frame{call: 1})), io.EOF)
	require.Equal(t, []int{1, 1, 1, 0}, ends)
}

func TestEndWithoutAServerBacksOffAndDropsMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, Config{})
		attempts := make(chan time.Time, 1000)
		end := n.DialFunc("s", func() string { attempts <- time.Now(); return "" })
		for range 1000 {
			end.Send("Echo.Hear", "lost")
			time.Sleep(time.Millisecond)
		}
		last, backoff := <-attempts, minBackoff
		require.Greater(t, len(attempts), 5)
		for range len(attempts) {
			next := <-attempts
			require.GreaterOrEqual(t, next.Sub(last), backoff/2)
			require.LessOrEqual(t, next.Sub(last), backoff+time.Millisecond)
			last, backoff = next, min(2*backoff, maxBackoff)
		}
		n.Hangup(end)
		n.Hangup(end)
		require.Empty(t, n.links)
		end.Send("Echo.Hear", "lost")
		start := time.Now()
		require.ErrorIs(t, ping(end), labrpc.ErrClosed)
		require.Equal(t, failDelay, time.Since(start))
		time.Sleep(time.Second)
	})
}

func TestLaneHandlesNoMoreRequestsThanItsLimitsAllow(t *testing.T) {
	for want, c := range map[int32]Config{3: {MaxCalls: 3, MaxQueue: 3000}, 1: {MaxQueue: 1}} {
		synctest.Test(t, func(t *testing.T) {
			here := openLane(t.Context(), t, newNode(t, c), "Echo.Wait")
			echo, s := here.echo, []byte(nil)
			end := labrpc.NewEnd("", "", carrier(func(request []byte) {
				s = frame{call: 1, payload: request}.append(s)
			}))
			for range 5 {
				end.Send("Echo.Wait", []byte{})
			}
			go here.Write(s)
			var replies atomic.Int32
			go func() {
				for in := bufio.NewReader(here); ; replies.Add(1) {
					if f, err := readFrame(in, 100); err != nil || f.err() != nil {
						return
					}
				}
			}()
			synctest.Wait()
			require.Equal(t, want, echo.waiting.Load())
			close(echo.release)
			synctest.Wait()
			require.EqualValues(t, 5, replies.Load())
		})
	}
}

// carrier is a transport for one-way messages.
type carrier func(request []byte)

func (c carrier) Carry(_ string, request []byte, _ func([]byte, error)) { c(request) }

func TestLoadCertsNamesEachFileThatIsMissingOrEmpty(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, MakeCerts(dir, peer("a")))
	for _, file := range []string{certFile(dir, "ca"), certFile(dir, "a"), keyFile(dir, "a")} {
		require.NoError(t, os.Rename(file, file+".away"))
		_, err := LoadCerts(dir, "a")
		require.ErrorIs(t, err, fs.ErrNotExist)
		require.ErrorContains(t, err, file)
		require.ErrorContains(t, MakeCerts(dir, peer("a")), "already")
		require.NoError(t, os.WriteFile(file, nil, 0o600))
		_, err = LoadCerts(dir, "a")
		require.ErrorContains(t, err, file)
		require.NoError(t, os.Rename(file+".away", file))
	}
	_, err := LoadCerts(dir, "ca")
	require.ErrorContains(t, err, "reserved")
}

func TestCertificateThatCannotBeWrittenLeavesNoKey(t *testing.T) {
	dir := t.TempDir()
	for _, file := range []string{keyFile(dir, "a"), certFile(dir, "a")} {
		require.NoError(t, os.WriteFile(file, []byte("kept"), 0o600))
		template, err := peer("a").template()
		require.NoError(t, err)
		require.ErrorIs(t, issue(dir, "a", template, nil), fs.ErrExist)
		require.Error(t, MakeCerts(file, peer("a")), "the folder is a file")
		kept, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Equal(t, "kept", string(kept))
		require.NoError(t, os.Remove(file))
		require.False(t, hasFiles(dir, "a"))
	}
}

func TestContendedOutboxKeepsItsLimit(t *testing.T) {
	o := newOutbox(1)
	var added [2]bool
	contendtest.Run(&o.mu, func() { added[0] = o.add(frame{}, false) },
		func() { added[1] = o.add(frame{}, false) })
	require.NotEqual(t, added[0], added[1])
}

func TestOnlyALargeReplyIsLostToAFullBacklog(t *testing.T) {
	for size, want := range map[int]error{smallReply: nil, smallReply + 1: labrpc.ErrLost} {
		synctest.Test(t, func(t *testing.T) {
			ln := &servedLane{out: newOutbox(1), backlog: &backlog{limit: 1}}
			ln.backlog.take(1)
			ln.out.add(frame{}, false)
			go ln.reply(frame{call: 1, payload: make([]byte, size)})
			synctest.Wait()
			ln.out.take(nil)
			f, err := readFrame(bufio.NewReader(bytes.NewReader(ln.out.take(nil))), size)
			require.NoError(t, err)
			require.ErrorIs(t, f.err(), want)
			require.EqualValues(t, 1, ln.backlog.bytes.Load())
		})
	}
}

func TestEachCallerGetsTheServerThatIsMeantForIt(t *testing.T) {
	const none, lacks, has = 0, 1, 2 // a server, and the method
	var request []byte
	labrpc.NewEnd("", "", carrier(func(b []byte) { request = bytes.Clone(b) })).Send("", "text")
	for _, c := range []struct {
		peers, clients int
		peer, client   string // who serves such a caller; "" if it is refused
	}{
		{none, none, "", ""}, {none, lacks, "clients", "clients"},
		{none, has, "clients", "clients"},
		{lacks, none, "peers", ""}, {lacks, lacks, "clients", "clients"},
		{lacks, has, "clients", "clients"},
		{has, none, "peers", ""}, {has, lacks, "peers", ""}, {has, has, "peers", "clients"},
	} {
		for caller, want := range map[Caller]string{{"p", true}: c.peer, {}: c.client} {
			server := func(kind int) *labrpc.Server {
				return []*labrpc.Server{nil, serverOf(), serverOf(new(Echo))}[kind]
			}
			s := Services{Peers: server(c.peers), Clients: server(c.clients)}
			ln := &servedLane{services: &s, caller: caller, method: "Echo.Text"}
			_, err := ln.dispatch(&frame{call: 1, payload: request})
			require.Equal(t, want == "", errors.Is(err, ErrRefused), "%+v, %v: %v", c, caller, err)
			if want != "" {
				served := map[string]*labrpc.Server{"peers": s.Peers, "clients": s.Clients}[want]
				require.Equal(t, 1, served.GetCount(), "%+v, %v", c, caller)
			}
		}
	}
}

func TestHandshakeThatBreaksKeepsNoSlot(t *testing.T) {
	n := newNode(t, Config{Name: "s"})
	for _, side := range []func(net.Conn) error{
		func(c net.Conn) error { _, _, err := n.welcome(c); return err },
		func(c net.Conn) error { _, err := n.greet(c, n.introduce()); return err },
	} {
		here, there := pipe(t)
		go greeting{Version: version, From: "s"}.write(there)
		require.ErrorIs(t, side(&packets{Conn: here, err: io.ErrShortWrite}), io.ErrShortWrite)
		require.Empty(t, n.peers.ends)
		here.Close()
	}
}
