// Package freeport, for suites, chooses TCP ports on loopback for servers that bind them later, or
// again after a restart. A server that keeps its listener needs only port 0.
//
// A port that the system chooses for port 0 is ephemeral: while no server has it, any outgoing
// connection may take it. So the ports of this package are outside the ephemeral range. To keep
// processes that choose at the same time apart, each holds the UDP port of the same number until
// it ends.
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

// claims has the UDP sockets of this process, which the garbage collector would otherwise close.
var claims struct {
	sync.Mutex
	sockets []io.Closer
}

// Addr reserves one port, and returns it as "127.0.0.1:port".
func Addr() (string, error) {
	port, err := Reserve(1)
	return loopback(port), err
}

// Reserve reserves n consecutive ports until the process ends, and returns the first.
func Reserve(n int) (first int, err error) {
	ephemeral, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range") // only Linux has it
	from := rangeStart(string(ephemeral))
	if n < 1 || n > rangeSize {
		return 0, fmt.Errorf("can't reserve %d ports", n)
	}
	for range 1000 {
		first = from + rand.N(rangeSize-n+1)
		err = nil
		for i := 0; i < n && err == nil; i++ {
			err = Claim(loopback(first + i))
		}
		if err == nil {
			return first, nil
		}
	}
	return 0, fmt.Errorf("no free port: %w", err)
}

// rangeSize is the number of ports that Reserve chooses among.
const rangeSize = 6000

// rangeStart returns the lowest port that Reserve may choose, given the first and the last
// ephemeral port as text. By default, those begin at 32768 on Linux, and at 49152 on macOS and
// Windows.
func rangeStart(ephemeral string) int {
	const usual, lowest = 24000, 1024
	var first, last int
	if _, err := fmt.Sscan(ephemeral, &first, &last); err != nil {
		return usual
	}
	switch {
	case first >= usual+rangeSize || last < usual:
		return usual
	case last+rangeSize < 1<<16:
		return last + 1
	case first-rangeSize >= lowest:
		return first - rangeSize
	}
	return usual // nearly all ports are ephemeral
}

// Claim reserves the port of an address that was chosen earlier, until the process ends. It fails
// if the port is in use or reserved.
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
	// A child that is forked meanwhile would keep the listener open until it executes its program.
	// On other systems, package net may take this lock itself.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	return l.Close()
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }
