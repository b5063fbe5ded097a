package mr

import (
	"bufio"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

func TestStrangers(t *testing.T) {
	s := newSite(t, "a b")
	s.serve()
	for _, garbage := range []string{"", "\n", "GET / HTTP/1.1\r\n\r\n",
		strings.Repeat("x", 10_000), "\x00\xff\x10\n", greeting + "\n" +
			strings.Repeat("\xff", 5000)} {
		conn, err := net.Dial("unix", s.addr)
		require.NoError(t, err)
		io.WriteString(conn, garbage)
		conn.(*net.UnixConn).CloseWrite()
		conn.SetReadDeadline(time.Now().Add(5 * time.Second))
		_, err = io.ReadAll(conn)
		if ne, ok := err.(net.Error); ok {
			require.False(t, ne.Timeout(),
				"the coordinator keeps a connection that sent only garbage: %.20q",
				garbage)
		}
		conn.Close()
	}
	require.NoError(t, s.work(t.Context(), counting), "the coordinator no longer works")
}

// Of several coordinators that find the socket of a dead one, exactly one replaces it.
func TestSocketOfADeadCoordinator(t *testing.T) {
	s := newSite(t)
	dead, err := net.ListenUnix("unix", &net.UnixAddr{Name: s.addr, Net: "unix"})
	require.NoError(t, err)
	dead.SetUnlinkOnClose(false)
	require.NoError(t, dead.Close())
	listeners := make(chan net.Listener)
	for range 8 {
		go func() {
			l, err := Listen(s.addr, "")
			if err != nil {
				assert.ErrorContains(t, err, "another coordinator is")
			}
			listeners <- l
		}()
	}
	alive := 0
	for range 8 {
		if l := <-listeners; l != nil {
			alive++
			defer l.Close()
		}
	}
	require.Equal(t, 1, alive)
	require.NoFileExists(t, s.addr+".lock")
}

func TestOtherVersionsAndApps(t *testing.T) {
	s := newSite(t, "a")
	s.cfg.App = "wc"
	s.serve()
	other := counting
	other.Name = "grep"
	require.ErrorContains(t, s.work(t.Context(), other),
		`this worker has the app "grep", the job needs "wc"`)

	conn, err := net.Dial("unix", s.addr)
	require.NoError(t, err)
	defer conn.Close()
	io.WriteString(conn, "6.824 mr 99\n")
	line, err := bufio.NewReader(conn).ReadString('\n')
	require.NoError(t, err)
	require.Contains(t, line, greeting)

	c := NewClient(s.addr, "")
	defer c.Close()
	var reply AskReply
	require.NoError(t, c.Do("Coordinator.Ask", &AskArgs{Version: 99, Worker: "w", N: 1, App: "wc"},
		&reply))
	require.Equal(t, tasks.Exit, reply.Order.Action)
	require.Contains(t, reply.Err, "version 99")
}

func TestNoCoordinator(t *testing.T) {
	t.Parallel()
	s := newSite(t, "a")
	begun := time.Now()
	require.ErrorIs(t, s.work(t.Context(), counting), ErrNoCoordinator)
	require.Less(t, time.Since(begun), 20*time.Second)

	l, err := net.Listen("unix", s.addr) // another service has the socket
	require.NoError(t, err)
	defer l.Close()
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			io.WriteString(conn, "SSH-2.0\n")
			conn.Close()
		}
	}()
	require.ErrorContains(t, s.work(t.Context(), counting), "SSH-2.0")
}

const token = "only friends know this"

// overTCP starts a coordinator on a TCP port, for workers with the token.
func (s *site) overTCP() *Coordinator {
	c, err := NewCoordinator(s.cfg)
	require.NoError(s.t, err)
	l, err := Listen("127.0.0.1:0", token)
	require.NoError(s.t, err)
	s.addr = l.Addr().String()
	server := Serve(l, c)
	s.t.Cleanup(func() {
		c.Kill()
		server.Close()
		c.Close()
	})
	return c
}

func (s *site) workWith(token string) error {
	client := NewClient(s.addr, token)
	defer client.Close()
	return RunWorker(s.t.Context(),
		WorkerConfig{Name: NewID(), App: counting, Coordinator: client, Store: s.dir,
			Patience: 3 * time.Second})
}

// Over TCP, a worker without the token gets no work, and does not retry.
func TestStrangersOverTCP(t *testing.T) {
	s := newSite(t, "a b")
	c := s.overTCP()
	err := s.workWith("another secret, as long")
	require.ErrorContains(t, err, "another token")
	require.ErrorAs(t, err, new(*PermanentError))
	require.ErrorContains(t, s.workWith(""), "MR_TOKEN")
	require.ErrorContains(t, s.workWith("short"), "16 characters")

	require.Zero(t, c.Stats().Attempts)
	require.NoError(t, s.workWith(token))
	s.checkOutput(counting)

	_, err = Listen("127.0.0.1:0", "")
	require.ErrorContains(t, err, "MR_TOKEN")
}

func TestZeroClientCanBeClosed(t *testing.T) { require.NoError(t, new(Client).Close()) }

// Only its owner can use the socket, and the course's test-mr.sh looks for its name.
func TestSocket(t *testing.T) {
	require.Regexp(t, `^/var/tmp/824-mr-[0-9]+$`, SocketPath())
	s := newSite(t, "a")
	s.serve()
	info, err := os.Stat(s.addr)
	require.NoError(t, err)
	require.Zero(t, info.Mode().Perm()&0o077)
	_, err = Listen(s.addr, "")
	require.ErrorContains(t, err, "another coordinator")
}

// A coordinator that can't get the socket does not touch the output of the one that has it.
func TestMakeCoordinatorBesideAnother(t *testing.T) {
	s := newSite(t, "a b")
	s.run(counting)
	t.Setenv("MR_SOCKET", s.addr)
	t.Chdir(s.dir.Path("."))
	want := s.output()
	c := MakeCoordinator(s.files, 1)
	require.True(t, c.Done())
	require.ErrorContains(t, c.Err(), "another coordinator")
	require.NoError(t, c.Close())
	require.Equal(t, want, s.output())

	c = MakeCoordinator([]string{"nowhere"}, 1)
	require.ErrorContains(t, c.Err(), "nowhere")
	require.False(t, strings.Contains(c.Err().Error(), "socket"))
}

// Two coordinators can't use one folder, whatever their sockets are: they would remove each
// other's files.
func TestMakeCoordinatorLocksTheFolder(t *testing.T) {
	s := newSite(t, "a b")
	unlock, err := s.dir.Lock()
	require.NoError(t, err)
	if _, err := s.dir.Lock(); err == nil {
		t.Skip("no file locks on this system")
	}
	unlock()
	t.Chdir(s.dir.Path("."))
	t.Setenv("MR_SOCKET", s.dir.Path("sock1"))
	first := MakeCoordinator(s.files, 1)
	require.NoError(t, first.Err())
	t.Setenv("MR_SOCKET", s.dir.Path("sock2"))
	second := MakeCoordinator(s.files, 1)
	require.ErrorIs(t, second.Err(), store.ErrLocked)
	require.NoFileExists(t, s.dir.Path("sock2"))
	require.NoError(t, first.Close())
	third := MakeCoordinator(s.files, 1)
	require.NoError(t, third.Err())
	require.NoError(t, third.Close())
}
