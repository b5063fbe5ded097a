package transport

import (
	"bufio"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"6.824/labgob/wal/inuse"
	"6.824/mr/store"
)

// Where a path can't be a Unix socket, it is a pointer file: it names a TCP port of the loopback
// interface and a random token. Only those who may read the file can connect.

// maxSocketPath is the longest path of a Unix socket, in bytes. Linux allows four more than macOS.
const maxSocketPath = 103

// needsPointer reports whether a path can't be a Unix socket. Not every Windows has them.
func needsPointer(path string) bool {
	if runtime.GOOS == "linux" {
		return len(path) > maxSocketPath+4
	}
	return runtime.GOOS == "windows" || len(path) > maxSocketPath
}

// pointerMark begins a pointer file. The port and the token follow.
const pointerMark = "6.824 mr coordinator "

// readPointer returns the address and the token in a pointer file.
func readPointer(path string) (addr, token string, err error) {
	f, err := store.OpenFile(path)
	if err != nil {
		return "", "", err
	}
	defer f.Close()
	line, err := readLine(bufio.NewReader(io.NewSectionReader(f, 0, f.Size())))
	rest, marked := strings.CutPrefix(line, pointerMark)
	port, token, _ := strings.Cut(rest, " ")
	if err != nil || !marked {
		return "", "", fmt.Errorf("%s is not a socket", path)
	}
	return net.JoinHostPort("127.0.0.1", port), token, nil
}

// listenAtPointer is [Listen] for a path that needs a pointer file. A dead coordinator's port may
// be anybody's by now, so the listener shows that it is alive by keeping its lock.
func listenAtPointer(path string) (net.Listener, error) {
	unlock, err := lockSocket(path)
	if errors.Is(err, store.ErrLocked) {
		return nil, fmt.Errorf("another coordinator is listening at %s", path)
	} else if err != nil {
		return nil, err
	}
	l, err := writePointer(path)
	if err != nil {
		unlock()
		return nil, err
	}
	return &pointerListener{l, path, unlock}, nil
}

// writePointer listens at a free port, and replaces the pointer file of a dead coordinator.
func writePointer(path string) (net.Listener, error) {
	if _, _, err := readPointer(path); err == nil {
		os.Remove(path)
	} else if !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	token := rand.Text()
	l, err := Listen("127.0.0.1:0", token)
	if err != nil {
		return nil, err
	}
	// The file appears whole, since workers may be waiting for it.
	f, err := os.CreateTemp(filepath.Dir(path), "mr-socket-*")
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	_, err = fmt.Fprintf(f, "%s%d %s\n", pointerMark, l.Addr().(*net.TCPAddr).Port, token)
	if err = errors.Join(err, f.Close()); err == nil {
		err = inuse.Retry(func() error { return os.Rename(f.Name(), path) })
	}
	if err != nil {
		return nil, errors.Join(err, os.Remove(f.Name()), l.Close())
	}
	return l, nil
}

// A pointerListener removes its pointer file when it is closed.
type pointerListener struct {
	net.Listener
	path   string
	unlock func()
}

func (l *pointerListener) Close() error {
	if err := l.Listener.Close(); err != nil {
		return err // closed before: the path may be another coordinator's by now
	}
	os.Remove(l.path)
	l.unlock()
	return nil
}
