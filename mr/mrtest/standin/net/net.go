// Package net stands in for the standard library's: see package standin. Its connections carry
// only the calls of package rpc, and have no methods Read and Write. This package is not a stable
// API.
package net

import "6.824/mr/mrtest/internal/system"

// The types of the standard package.
type (
	Addr     = system.Addr
	Conn     = *system.Conn
	Listener = *system.Listener
	OpError  = system.OpError

	Error interface {
		error
		Timeout() bool
		Temporary() bool
	}
)

// ErrClosed is the error of a listener that has been closed.
var ErrClosed = system.ErrClosed

// Listen listens at a Unix socket or a TCP port.
func Listen(network, address string) (Listener, error) {
	return system.Current().Listen(network, address)
}

// Dial connects to a listener.
func Dial(network, address string) (Conn, error) {
	return system.Current().Dial("net.Dial", network, address, "")
}
