// Package freeport reserves loopback TCP ports for servers that bind them later, or that bind them
// again after a restart. A server that keeps its listener open does not need this package, and can
// listen on port 0.
//
// The ports that the system assigns for port 0 are ephemeral: while the server is down, any
// outgoing connection may take its port. This package therefore chooses ports outside the
// ephemeral range. To keep two processes from choosing the same TCP port, each process also binds
// the UDP port with the same number. That UDP socket acts as a lock, and stays open until the
// process exits.
package freeport

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"strconv"
	"sync"
	"syscall"
)

// claims keeps this process's UDP sockets reachable, so the garbage collector does not close them.
var claims struct {
	sync.Mutex
	sockets []io.Closer
}

// Addr reserves one port, and returns it as "127.0.0.1:port".
func Addr() (string, error) {
	port, err := Reserve(1)
	return loopback(port), err
}

// Reserve reserves n consecutive ports until the process exits, and returns the first.
func Reserve(n int) (first int, err error) {
	const maxAttempts = 1000
	if n < 1 || n > rangeSize {
		return 0, fmt.Errorf("can't reserve %d ports", n)
	}
	// Only Linux has this file. Without it, rangeStart uses a default.
	ephemeral, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	start := rangeStart(string(ephemeral))

	for range maxAttempts {
		first = start + rand.N(rangeSize-n+1)
		err = claimConsecutive(first, n)
		if err == nil {
			return first, nil
		}
	}
	return 0, fmt.Errorf("no free port: %w", err)
}

// claimConsecutive claims n ports, starting at first. It stops at the first error.
func claimConsecutive(first, n int) error {
	for i := range n {
		if err := Claim(loopback(first + i)); err != nil {
			return err
		}
	}
	return nil
}

// rangeSize is the number of ports that Reserve chooses among.
const rangeSize = 6000

// rangeStart returns the lowest port that Reserve may choose. The argument holds the first and the
// last ephemeral port, as in "32768 60999".
func rangeStart(ephemeral string) int {
	const (
		// By default, ephemeral ports begin at 32768 on Linux, and at 49152 on macOS and Windows.
		defaultStart = 24000
		minPort      = 1024 // lower ports are privileged
		maxPort      = 65535
	)
	var first, last int
	if _, err := fmt.Sscan(ephemeral, &first, &last); err != nil {
		return defaultStart
	}
	switch {
	case first >= defaultStart+rangeSize || last < defaultStart: // The ranges do not overlap.
		return defaultStart
	case last+rangeSize <= maxPort: // There is room above the ephemeral range.
		return last + 1
	case first-rangeSize >= minPort: // There is room below the ephemeral range.
		return first - rangeSize
	}
	return defaultStart // Nearly all ports are ephemeral, so an overlap is unavoidable.
}

// Claim reserves the port of addr until the process exits. It fails if the port is in use or
// already reserved.
func Claim(addr string) error {
	socket, err := bind(addr)
	if err != nil {
		return err
	}
	if err := Check(addr); err != nil {
		socket.Close()
		return err
	}
	claims.Lock()
	defer claims.Unlock()
	claims.sockets = append(claims.sockets, socket)
	return nil
}

// Check returns an error unless a server can listen on addr now.
func Check(addr string) error {
	// Block forks while the listener is open. A forked child would inherit the listener, and would
	// occupy the port until it calls exec. Holding ForkLock is safe only on Linux: on other
	// systems, package net may acquire ForkLock itself.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	return listener.Close()
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }
