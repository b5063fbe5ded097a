package system

import (
	"os"
	"syscall"

	"6.824/mr/mrtest/internal/memfs"
)

// A socketKey identifies the address that a listener is bound to. It holds the *memfs.Node of a
// Unix socket, the name (a string) of an abstract Unix socket, or a TCP port (an int).
type socketKey any

// Linux's default port ranges.
const (
	firstUnprivilegedPort = 1024
	firstEphemeralPort    = 32768
)

// bind registers a listener at its address. step is the call of net.Listen.
func (p *Process) bind(l *Listener, step Step) error {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()

	var key socketKey
	var err error
	if l.address.isUnix() {
		key, err = p.createUnixSocket(l.address)
	} else {
		key, err = p.system.completeTCPAddress(&l.address)
	}
	if err != nil {
		return err
	}
	if p.system.sockets[key].isOpen() {
		return syscall.EADDRINUSE
	}

	p.system.sockets[key] = l
	p.lastListen = ListenCall{Action: p.newAction(step), Addr: l.address}
	return nil
}

// createUnixSocket returns the key of a new Unix socket, and creates the socket's file unless the
// address is abstract. system.mu must be held.
func (p *Process) createUnixSocket(addr address) (socketKey, error) {
	if addr.isTooLong() {
		return nil, syscall.EINVAL
	}
	if addr.isAbstract() {
		return addr.name[1:], nil
	}
	node, err := p.dir.Make(addr.name, os.ModeSocket, 0o777)
	if err == syscall.EEXIST {
		return nil, syscall.EADDRINUSE
	}
	return node, err
}

// completeTCPAddress fills in the port and host that Linux would choose, and returns the key of
// the address. For example, ":0" becomes "[::]:32768". s.mu must be held.
func (s *System) completeTCPAddress(addr *address) (socketKey, error) {
	if addr.port == 0 {
		addr.port = firstEphemeralPort
		for s.sockets[addr.port] != nil {
			addr.port++
		}
	}
	if addr.port < firstUnprivilegedPort {
		return nil, syscall.EACCES
	}

	if addr.name != loopback && addr.network == "tcp" {
		addr.name = wildcardIPv6
	} else if addr.name == "" {
		addr.name = wildcardIPv4
	}
	return addr.port, nil
}

// findListener returns the open listener that is bound to addr.
func (p *Process) findListener(addr address) (*Listener, error) {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	key, err := p.lookupSocketKey(addr)
	if err != nil {
		return nil, err
	}
	if l := p.system.sockets[key]; l.isOpen() {
		return l, nil
	}
	return nil, syscall.ECONNREFUSED
}

// lookupSocketKey returns the key of an address that the process dials. system.mu must be held.
func (p *Process) lookupSocketKey(addr address) (socketKey, error) {
	switch {
	case !addr.isUnix():
		return addr.port, nil
	case addr.isTooLong():
		return nil, syscall.EINVAL
	case addr.isAbstract():
		return addr.name[1:], nil
	}
	node, err := p.dir.Lookup(addr.name)
	if err != nil {
		return nil, err
	}
	return node, node.Allows(memfs.Write)
}
