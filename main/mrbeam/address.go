package main

import (
	"net"
	"regexp"
	"slices"
	"strings"
)

// grpcScheme matches the addresses that gRPC accepts besides HOST:PORT.
var grpcScheme = regexp.MustCompile(`^(unix:|unix-abstract:|(dns|passthrough|xds):/)`)

// validAddress reports whether an address has a form that gRPC can dial.
func validAddress(address string) bool {
	if grpcScheme.MatchString(address) {
		return true
	}
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	number, err := net.LookupPort("tcp", port)
	return err == nil && number != 0
}

// isTunnel reports whether an endpoint is a Unix socket. Job servers listen on TCP, so such a
// socket is the near end of a tunnel.
func isTunnel(endpoint string) bool { return strings.HasPrefix(endpoint, "unix:") }

// onAnotherMachine reports whether an endpoint is known not to belong to this machine.
func onAnotherMachine(endpoint string) bool {
	ips := lookup(endpoint)
	return isTunnel(endpoint) || len(ips) > 0 && !slices.ContainsFunc(ips, mayBeOwn)
}

// lookup returns the IP addresses of a HOST:PORT, or none if they are not known.
func lookup(address string) []net.IP {
	host, _, err := net.SplitHostPort(address)
	if err != nil || grpcScheme.MatchString(address) {
		return nil
	}
	ips, _ := net.LookupIP(host)
	return ips
}

// mayBeOwn reports whether ip belongs to this machine, or the system does not tell.
func mayBeOwn(ip net.IP) bool {
	own, err := net.InterfaceAddrs()
	if err != nil || ip.IsLoopback() || ip.IsUnspecified() {
		return true
	}
	return slices.ContainsFunc(own, func(address net.Addr) bool {
		network, ok := address.(*net.IPNet)
		return ok && network.IP.Equal(ip)
	})
}
