// Package transport carries net/rpc calls from workers to a coordinator in another process, over a
// Unix socket or TCP. The coordinator calls [Listen] and [Serve], and a worker calls [NewClient].
//
// A connection begins with a greeting from the client: a line that names the protocol and its
// version. The server answers "ok", or says why not. So net/rpc never decodes the bytes of another
// protocol.
//
// Only its owner can connect to a Unix socket. Over TCP anybody can connect, so both sides share a
// secret token and speak TLS with a key derived from the token. Each side thereby proves that it
// knows the token, which is never sent.
package transport

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"6.824/mr/store"
)

// SplitAddress returns the network, "unix" or "tcp", and the address for package net.
func SplitAddress(address string) (network, addr string) {
	if strings.ContainsAny(address, `/\`) || !strings.Contains(address, ":") {
		return "unix", address
	}
	return "tcp", address
}

// Listen listens at an address. It replaces a Unix socket on which nobody listens.
func Listen(address, token string) (net.Listener, error) {
	network, addr := SplitAddress(address)
	if network == "tcp" {
		config, err := credentials(token)
		if err != nil {
			return nil, err
		}
		return tls.Listen(network, addr, config)
	}
	if needsPointer(addr) {
		return listenAtPointer(addr)
	}
	// Without a lock, two coordinators could both find a dead one's socket. The second would then
	// remove the new socket of the first, which no worker could reach any more.
	unlock, err := lockSocket(addr)
	if errors.Is(err, store.ErrLocked) {
		return nil, fmt.Errorf("another coordinator is starting at %s", addr)
	} else if err != nil {
		return nil, err
	}
	defer unlock()
	if conn, err := net.DialTimeout(network, addr, time.Second); err == nil {
		conn.Close()
		return nil, fmt.Errorf("another coordinator is listening at %s", addr)
	}
	if info, err := os.Lstat(addr); err == nil {
		if info.Mode().Type() != os.ModeSocket {
			return nil, fmt.Errorf("%s is not a socket", addr)
		}
		os.Remove(addr)
	}
	l, err := net.Listen(network, addr)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(addr, 0o600); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// lockSocket takes the lock that guards the path of a socket.
func lockSocket(path string) (unlock func(), err error) {
	lock := path + ".lock"
	release, err := store.LockFile(lock)
	if err != nil {
		return nil, err
	}
	return func() {
		if info, err := os.Lstat(lock); err == nil && info.Size() == 0 { // else it is the user's
			os.Remove(lock)
		}
		release()
	}, nil
}
