package freeport

import (
	"fmt"
	"io"
	"net"
	"syscall"
)

// bind opens a UDP socket that is bound to addr. It uses system calls directly, because
// net.ListenPacket sets a socket option that Wine 10 rejects.
func bind(addr string) (io.Closer, error) {
	udpAddr, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return nil, err
	}
	family, sockaddr := toSockaddr(udpAddr)
	handle, err := syscall.Socket(family, syscall.SOCK_DGRAM, syscall.IPPROTO_UDP)
	if err != nil {
		return nil, fmt.Errorf("listen udp %s: %w", addr, err)
	}
	if err := syscall.Bind(handle, sockaddr); err != nil {
		syscall.Closesocket(handle)
		return nil, fmt.Errorf("listen udp %s: %w", addr, err)
	}
	return socket(handle), nil
}

// toSockaddr converts addr for system calls. An address without an IP means all IPv4 interfaces.
func toSockaddr(addr *net.UDPAddr) (family int, sockaddr syscall.Sockaddr) {
	if addr.IP == nil {
		return syscall.AF_INET, &syscall.SockaddrInet4{Port: addr.Port}
	}
	if ip := addr.IP.To4(); ip != nil {
		return syscall.AF_INET, &syscall.SockaddrInet4{Port: addr.Port, Addr: [4]byte(ip)}
	}
	return syscall.AF_INET6, &syscall.SockaddrInet6{Port: addr.Port, Addr: [16]byte(addr.IP)}
}

// A socket adapts a socket handle to [io.Closer].
type socket syscall.Handle

func (s socket) Close() error { return syscall.Closesocket(syscall.Handle(s)) }
