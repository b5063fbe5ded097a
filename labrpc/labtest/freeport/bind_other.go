//go:build !windows

package freeport

import (
	"io"
	"net"
)

// bind opens a UDP socket that is bound to addr.
func bind(addr string) (io.Closer, error) { return net.ListenPacket("udp", addr) }
