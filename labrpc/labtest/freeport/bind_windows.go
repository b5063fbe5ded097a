package freeport

import (
	"fmt"
	"io"
	"net"
	"syscall"
)

// bind returns a UDP socket at an address. It does without package net, which sets an option on
// such sockets that Wine 10 refuses.
func bind(addr string) (io.Closer, error) {
	at, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return nil, err
	}
	family := syscall.AF_INET
	name := syscall.Sockaddr(&syscall.SockaddrInet4{Port: at.Port})
	if ip := at.IP.To4(); ip != nil {
		name = &syscall.SockaddrInet4{Port: at.Port, Addr: [4]byte(ip)}
	} else if at.IP != nil {
		family = syscall.AF_INET6
		name = &syscall.SockaddrInet6{Port: at.Port, Addr: [16]byte(at.IP)}
	}
	handle, err := syscall.Socket(family, syscall.SOCK_DGRAM, syscall.IPPROTO_UDP)
	if err == nil {
		if err = syscall.Bind(handle, name); err == nil {
			return socket(handle), nil
		}
		syscall.Closesocket(handle)
	}
	return nil, fmt.Errorf("listen udp %s: %w", addr, err)
}

type socket syscall.Handle

func (s socket) Close() error { return syscall.Closesocket(syscall.Handle(s)) }
