package main

import (
	"net"
	"regexp"
	"slices"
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

// onAnotherMachine reports whether an address is known not to belong to this machine.
func onAnotherMachine(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil || grpcScheme.MatchString(address) {
		return false
	}
	ips, err := net.LookupIP(host)
	return err == nil && !slices.ContainsFunc(ips, mayBeOwn)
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
