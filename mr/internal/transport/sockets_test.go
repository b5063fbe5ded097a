package transport

import (
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// paths returns a path for a socket and one for a pointer file, in an empty folder.
func paths(t *testing.T) (dir string, both []string) {
	dir, err := os.MkdirTemp("", "mr") // short, for the socket
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir, []string{filepath.Join(dir, "s"), filepath.Join(dir, strings.Repeat("s", 110))}
}

func requireFiles(t *testing.T, dir string, n int) {
	t.Helper()
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, files, n)
}

func TestLongestPathOfASocket(t *testing.T) {
	longest := map[string]int{"linux": 107, "darwin": 103}[runtime.GOOS]
	if longest == 0 {
		t.Skip("not known for this system")
	}
	require.False(t, needsPointer(strings.Repeat("s", longest)))
	require.True(t, needsPointer(strings.Repeat("s", longest+1)))
}

func TestListenTouchesNoFileOfTheUser(t *testing.T) {
	dir, both := paths(t)
	for _, path := range both {
		for _, text := range []string{"notes\n", pointerMark + "without an end"} {
			require.NoError(t, errors.Join(os.WriteFile(path, []byte(text), 0o644),
				os.WriteFile(path+".lock", []byte(text), 0o644)))
			_, err := Listen(path, "")
			require.ErrorContains(t, err, "is not a socket")
			requireFiles(t, dir, 2)
		}
		require.NoError(t, errors.Join(os.Remove(path), os.Remove(path+".lock")))
	}
}

func TestListenNeedsTheLockOfItsPath(t *testing.T) {
	dir, both := paths(t)
	for _, path := range both {
		require.NoError(t, os.Mkdir(path+".lock", 0o755))
		_, err := Listen(path, "")
		require.ErrorContains(t, err, ".lock")
		require.NoError(t, os.Remove(path+".lock"))

		unlock, err := lockSocket(path)
		require.NoError(t, err)
		if _, err := lockSocket(path); err == nil {
			t.Skip("no file locks on this system")
		}
		_, err = Listen(path, "")
		require.ErrorContains(t, err, "another coordinator is")
		unlock()
		requireFiles(t, dir, 0)
	}
}

func TestSecondCloseLeavesTheNextListenerAlone(t *testing.T) {
	dir, both := paths(t)
	for _, path := range both {
		first, err := Listen(path, "")
		require.NoError(t, err)
		require.NoError(t, first.Close())
		requireFiles(t, dir, 0)
		next, _, _ := serveEcho(t, path)
		require.Error(t, first.Close())
		requireEcho(t, path)
		require.NoError(t, next.Close())
	}
}

func TestClientWaitsForItsCoordinator(t *testing.T) {
	_, both := paths(t)
	for _, path := range both {
		c := NewClient(path, "", greeting)
		require.ErrorIs(t, c.Do("Echo.Say", "hello", new(string)), os.ErrNotExist)
		serveEcho(t, path)
		require.NoError(t, c.Do("Echo.Say", "hello", new(string)))
		require.NoError(t, c.Close())
	}
}

func TestClientHangsUpOnAnotherService(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	result := make(chan error, 1)
	go func() { result <- NewClient(l.Addr().String(), token, greeting).Do("Echo.Say", "", nil) }()
	conn, err := l.Accept()
	require.NoError(t, err)
	defer conn.Close()
	io.WriteString(conn, "SSH-2.0 and so on\n")
	require.ErrorAs(t, <-result, new(Refusal))
	conn.SetReadDeadline(time.Now().Add(greetTimeout))
	_, err = io.ReadAll(conn)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
}

func TestTokenHasAMinimumLength(t *testing.T) {
	_, err := credentials(strings.Repeat("t", minToken))
	require.NoError(t, err)
	_, err = credentials(strings.Repeat("t", minToken-1))
	require.ErrorContains(t, err, "16 characters")

	_, both := paths(t)
	_, echo, addr := serveEcho(t, "127.0.0.1:0")
	_, port, _ := net.SplitHostPort(addr)
	require.NoError(t, os.WriteFile(both[1], []byte(pointerMark+port+" short\n"), 0o600))
	require.ErrorContains(t, NewClient(both[1], "", greeting).Do("Echo.Say", "", nil),
		"16 characters")
	require.Zero(t, echo.calls.Load())
}

func TestAddressWithAPortIsNeverAFile(t *testing.T) {
	_, _, addr := serveEcho(t, "127.0.0.1:0")
	requireEcho(t, strings.Replace(addr, ":", ":"+strings.Repeat("0", 110), 1))
	require.ErrorContains(t, NewClient("127.0.0.1:99999", token, greeting).Do("Echo.Say", "", nil),
		"invalid port")
}

func TestPointerFileThatCannotBeWrittenIsAnError(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, path := range []string{"missing/pointer", ""} { // for "", only the rename fails
		_, err := writePointer(path)
		require.ErrorContains(t, err, "mr-socket-")
		requireFiles(t, ".", 0)
	}
}
