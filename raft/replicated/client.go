package replicated

import (
	"context"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/raft/rsm/clerk"
)

// Errors of a [Client], for use with errors.Is.
var (
	// ErrMaybe means that a write has no result, but may have been executed, or may still be until
	// the client's next write is answered. After any other error, a write was not executed.
	ErrMaybe = clerk.ErrMaybe
	// ErrWrongCluster means that the servers have another name, or are not those that the client
	// has used so far, as when the service was created anew on empty folders.
	ErrWrongCluster = clerk.ErrWrongCluster
)

// Client is a client of a service. It finds the leader, and retries a call until it has a result
// or its context ends, so give that a timeout. The error then says what each address has done.
// A call fails at once if most servers have another name, or another type of operation.
//
// Its methods may be called concurrently, but writes take turns. For parallel writes, dial a
// client for each writer.
type Client[Op, Result any] struct {
	node  *tcp.Node
	clerk *clerk.Client[Op, Result]
}

// Dial returns a client of the service. It connects at the first call, so the servers need not run
// yet, and its error is about the fields of s.
func (s Service[Op, Result]) Dial() (*Client[Op, Result], error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	security, err := s.security("client")
	if err != nil {
		return nil, err
	}
	node, err := tcp.New(tcp.Config{Security: security, Logger: s.logger()})
	if err != nil {
		return nil, err
	}
	var ends []*labrpc.ClientEnd
	for _, addr := range s.Addrs {
		ends = append(ends, node.Dial("", addr)) // each call names the service
	}
	return &Client[Op, Result]{node, clerk.NewClient[Op, Result](s.Name, ends)}, nil
}

// Write has [Machine.Apply] execute an operation once, however often it must be sent. When it
// returns the result, the write is on the disks of a majority. See also [ErrMaybe].
func (c *Client[Op, Result]) Write(ctx context.Context, op Op) (Result, error) {
	return c.clerk.Write(ctx, op)
}

// Read has [Machine.Read] execute an operation on the latest state. The operation is not logged.
func (c *Client[Op, Result]) Read(ctx context.Context, op Op) (Result, error) {
	return c.clerk.Read(ctx, op)
}

// Close closes the client's connections. Its pending and later calls fail.
func (c *Client[Op, Result]) Close() { c.node.Close() }
