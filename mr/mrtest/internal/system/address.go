package system

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"6.824/mr/mrtest/internal/memfs"
)

// Addr replaces net.Addr.
type Addr interface {
	Network() string
	String() string
}

// An address is the name of a Unix socket, or a TCP host and port. All processes share one host.
type address struct {
	network string // "unix", "tcp" or "tcp4"
	name    string // the Unix socket's name, or the TCP host
	port    int
}

// The IP addresses that refer to the simulated host.
const (
	loopback     = "127.0.0.1"
	wildcardIPv4 = "0.0.0.0"
	wildcardIPv6 = "[::]"
)

func (a address) isUnix() bool { return a.network == "unix" }

// isAbstract reports whether a Unix socket is in Linux's abstract namespace, and so has no file.
func (a address) isAbstract() bool { return a.name[0] == '@' || a.name[0] == 0 }

// isTooLong reports whether the name of a Unix socket does not fit into a sockaddr_un.
func (a address) isTooLong() bool {
	const sunPathSize = 108
	if len(a.name) == sunPathSize {
		return !a.isAbstract() // a file's name also needs a terminating zero byte
	}
	return len(a.name) > sunPathSize
}

// Network returns "unix" or "tcp".
func (a address) Network() string { return strings.TrimSuffix(a.network, "4") }

// String formats the address as in "/tmp/socket" or "127.0.0.1:1234".
func (a address) String() string {
	if a.isUnix() {
		return a.name
	}
	return fmt.Sprint(a.name, ":", a.port)
}

// resolveAddress converts the arguments of net.Listen or net.Dial to an address. op is "listen" or
// "dial". An address that is not simulated ends the run; see [Process.Unmodelled].
func (p *Process) resolveAddress(op, network, name string) (address, error) {
	addr, err := parseAddress(op, network, name)
	if err == memfs.ErrUnknown {
		err = p.Unmodelled(fmt.Sprintf("the %s address %q", network, name))
	}
	if err != nil {
		return address{}, &OpError{Op: op, Net: network, Err: err}
	}
	return addr, nil
}

// parseAddress parses an address such as ("unix", "/tmp/socket") or ("tcp", ":1234"). It returns
// [memfs.ErrUnknown] if the address is not simulated.
func parseAddress(op, network, name string) (address, error) {
	switch {
	case isUnmodelledNetwork(network):
		return address{}, memfs.ErrUnknown
	case network != "unix" && network != "tcp" && network != "tcp4":
		return address{}, errors.New("unknown network " + network)
	case name == "" && op == "dial":
		return address{}, errors.New("missing address")
	case name == "" && network == "unix": // Linux would generate a name
		return address{}, memfs.ErrUnknown
	case name == "" || network == "unix":
		return address{network: network, name: name}, nil
	}
	host, port, err := splitHostPort(name)
	return address{network: network, name: host, port: port}, err
}

// isUnmodelledNetwork reports whether package net supports a network that the simulation does not,
// such as "udp4" or "ip:icmp".
func isUnmodelledNetwork(network string) bool {
	family, _, _ := strings.Cut(network, ":")
	switch family {
	case "tcp6", "unixgram", "unixpacket":
		return true
	}
	return strings.HasPrefix(family, "udp") || strings.HasPrefix(family, "ip")
}

// splitHostPort parses a TCP address. For example, "localhost:1234" gives "127.0.0.1" and 1234. It
// returns [memfs.ErrUnknown] for other hosts, IPv6 hosts, and named ports such as ":http".
func splitHostPort(name string) (host string, port int, err error) {
	host, digits, hasPort := strings.CutLast(name, ":")
	if !hasPort {
		return "", 0, fmt.Errorf("address %s: missing port in address", name)
	}
	if strings.Contains(host, ":") && host[0] != '[' {
		return "", 0, fmt.Errorf("address %s: too many colons in address", name)
	}

	port, err = strconv.Atoi(digits)
	if digits != "" && errors.Is(err, strconv.ErrSyntax) {
		return "", 0, memfs.ErrUnknown
	}
	if port < 0 || port > math.MaxUint16 {
		return "", 0, fmt.Errorf("address %s: invalid port", digits)
	}

	switch host {
	case "", wildcardIPv4, wildcardIPv6, loopback:
		return host, port, nil
	case "localhost":
		return loopback, port, nil
	}
	return "", 0, memfs.ErrUnknown
}
