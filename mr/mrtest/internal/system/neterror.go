package system

import (
	"errors"
	"strings"
)

// ErrClosed replaces net.ErrClosed.
var ErrClosed = errors.New("use of closed network connection")

// OpError replaces net.OpError.
type OpError struct {
	Op, Net string
	Addr    Addr // nil if the address is malformed
	Err     error
}

// Error formats the error as in "dial unix /tmp/socket: connect: connection refused".
func (e *OpError) Error() string {
	text := strings.TrimSpace(e.Op + " " + e.Net)
	if e.Addr != nil {
		text += " " + e.Addr.String()
	}
	return text + ": " + e.Err.Error()
}

// Unwrap returns the underlying error.
func (e *OpError) Unwrap() error { return e.Err }

// Timeout returns false, because no simulated operation has a deadline.
func (e *OpError) Timeout() bool { return false }

// Temporary returns false.
func (e *OpError) Temporary() bool { return false }

// opError wraps the error of an operation on addr, such as "dial", as package net does.
func opError(op string, addr address, err error) error {
	return &OpError{Op: op, Net: addr.network, Addr: addr, Err: err}
}
