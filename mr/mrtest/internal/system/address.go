package system

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"

	"6.824/mr/mrtest/internal/memfs"
)

// ErrClosed is net.ErrClosed.
var ErrClosed = errors.New("use of closed network connection")

// Addr is net.Addr.
type Addr interface {
	Network() string
	String() string
}

// OpError is net.OpError.
type OpError struct {
	Op, Net string
	Addr    Addr // nil if the address is malformed
	Err     error
}

func (e *OpError) Error() string {
	text := strings.TrimSpace(e.Op + " " + e.Net)
	if e.Addr != nil {
		text += " " + e.Addr.String()
	}
	return text + ": " + e.Err.Error()
}

func (e *OpError) Unwrap() error { return e.Err }

// Timeout reports false: no operation has a deadline.
func (e *OpError) Timeout() bool { return false }

// Temporary reports false.
func (e *OpError) Temporary() bool { return false }

// An address is the name of a Unix socket, or a TCP port. All processes are on one host.
type address struct {
	network string // as the code has named it
	name    string // of a Unix socket, or else of the host
	port    int
}

func (a address) isUnix() bool { return a.network == "unix" }

// isAbstract reports whether a Unix socket has no file.
func (a address) isAbstract() bool { return a.name[0] == '@' || a.name[0] == 0 }

// tooLong reports whether the name of a Unix socket exceeds what the system call takes.
func (a address) tooLong() bool {
	const longest = 108 // with the zero byte that ends the name of a file
	return len(a.name) > longest || (len(a.name) == longest && !a.isAbstract())
}

func (a address) Network() string { return strings.TrimSuffix(a.network, "4") }

func (a address) String() string {
	if a.isUnix() {
		return a.name
	}
	return fmt.Sprint(a.name, ":", a.port)
}

func (a address) fail(op string, err error) error { return &OpError{op, a.network, a, err} }

// refuse returns the error of a system call.
func (a address) refuse(op, call string, err error) error {
	return a.fail(op, os.NewSyscallError(call, err))
}

// resolve returns the address that the arguments of net.Listen or net.Dial mean; op is "listen" or
// "dial". Other hosts, IPv6 and the names of ports are not modelled.
func (p *Process) resolve(op, network, name string) (address, error) {
	a := address{network: network, name: name}
	var err error
	switch kind, _, _ := strings.Cut(network, ":"); {
	case kind == "tcp6", kind == "unixgram", kind == "unixpacket", strings.HasPrefix(kind, "udp"),
		strings.HasPrefix(kind, "ip"):
		err = memfs.ErrUnknown
	case network != "unix" && network != "tcp" && network != "tcp4":
		err = errors.New("unknown network " + network)
	case name == "" && op == "dial":
		err = errors.New("missing address")
	case name == "" && a.isUnix(): // Linux would choose one
		err = memfs.ErrUnknown
	case name != "" && !a.isUnix():
		a.name, a.port, err = splitHostPort(name)
	}
	if err == memfs.ErrUnknown {
		err = p.Unmodelled(fmt.Sprintf("the %s address %q", network, name))
	}
	if err != nil {
		return a, &OpError{Op: op, Net: network, Err: err}
	}
	return a, nil
}

// splitHostPort takes a TCP address of this host apart.
func splitHostPort(name string) (host string, port int, err error) {
	colon := strings.LastIndexByte(name, ':')
	if colon < 0 {
		return "", 0, fmt.Errorf("address %s: missing port in address", name)
	}
	host = name[:colon]
	digits := name[colon+1:]
	if strings.Contains(host, ":") && host[0] != '[' {
		return "", 0, fmt.Errorf("address %s: too many colons in address", name)
	}
	if port, err = strconv.Atoi(digits); digits != "" && errors.Is(err, strconv.ErrSyntax) {
		return "", 0, memfs.ErrUnknown
	} else if port < 0 || port > 65535 {
		return "", 0, fmt.Errorf("address %s: invalid port", digits)
	}
	switch host {
	case "", "0.0.0.0", "[::]", "127.0.0.1":
		return host, port, nil
	case "localhost":
		return "127.0.0.1", port, nil
	}
	return "", 0, memfs.ErrUnknown
}

// bind returns the key of a new socket in [System.sockets], and completes its address. system.mu
// is held.
func (p *Process) bind(a *address) (key any, err error) {
	const firstUnprivileged, firstFree = 1024, 32768
	sockets := p.system.sockets
	switch {
	case a.isUnix() && a.tooLong():
		return nil, syscall.EINVAL
	case a.isUnix() && !a.isAbstract():
		node, err := p.dir.Make(a.name, os.ModeSocket, 0o777)
		if err == syscall.EEXIST {
			err = syscall.EADDRINUSE
		}
		return node, err
	case a.isUnix():
		key = a.name[1:]
	case a.port == 0:
		for a.port = firstFree; sockets[a.port] != nil; a.port++ {
		}
		key = a.port
	case a.port < firstUnprivileged:
		return nil, syscall.EACCES
	default:
		key = a.port
	}
	if sockets[key].open() {
		return nil, syscall.EADDRINUSE
	}
	if a.name != "127.0.0.1" && a.network == "tcp" {
		a.name = "[::]"
	} else if a.name == "" {
		a.name = "0.0.0.0"
	}
	return key, nil
}

// listener returns who listens at an address.
func (p *Process) listener(a address) (*Listener, error) {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	var key any = a.port
	switch {
	case !a.isUnix():
	case a.tooLong():
		return nil, syscall.EINVAL
	case a.isAbstract():
		key = a.name[1:]
	default:
		node, err := p.dir.Lookup(a.name)
		if err == nil {
			err = node.Allows(memfs.Write)
		}
		key = node
		if err != nil {
			return nil, err
		}
	}
	if l := p.system.sockets[key]; l.open() {
		return l, nil
	}
	return nil, syscall.ECONNREFUSED
}
