package labrpc

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"

	"6.824/labrpc/internal/once"
	"6.824/labrpc/internal/testexit"
)

// The errors of [ClientEnd.Do], [ClientEnd.Go] and [ClientEnd.Begin] wrap one of these.
var (
	ErrLost      = errors.New("no reply")         // a message was lost, or the server is down
	ErrClosed    = errors.New("closed")           // the end or the network has been closed
	ErrNoService = errors.New("no such service")  // the server has no service of that name
	ErrNoMethod  = errors.New("no such method")   // the service has no such handler
	ErrBadType   = errors.New("wrong type")       // a value cannot be encoded or decoded
	ErrPanic     = errors.New("handler panicked") // or called runtime.Goexit
)

// ErrNotSent comes with [ErrBadType] if the request has never left the caller: its arguments can't
// be encoded, or are too large.
var ErrNotSent = errors.New("not sent")

// A CallError describes a failed call.
type CallError struct {
	End    string // the name of the end
	From   string // the caller: the name given to Dial, or "end#k" for end k of MakeEnd, from 0
	To     string // the server; empty if the end was not connected
	Method string // as in "Raft.AppendEntries"
	Err    error  // wraps one of the errors above
}

func (e *CallError) Error() string {
	from := e.From
	if e.End != e.From {
		from = fmt.Sprintf("%s (%s)", e.From, e.End)
	}
	to := e.To
	if to == "" {
		to = "nowhere"
	}
	return fmt.Sprintf("labrpc: %s from %s to %s: %v", e.Method, from, to, e.Err)
}

func (e *CallError) Unwrap() error { return e.Err }

// failure wraps err in a CallError. It returns nil if err is nil.
func (c *call) failure(err error) error {
	if err == nil {
		return nil
	}
	r := c.route
	if r == nil {
		r = c.end.route.Load()
	}
	return &CallError{End: c.end.name, From: c.end.from, To: r.link.to, Method: c.method,
		Err: err}
}

var errDeleted = fmt.Errorf("%w: the end is deleted", ErrClosed)

// A lostError says that a call has no reply because a message was lost. There is one for each such
// call, and most are never read.
type lostError struct {
	reply bool
	why   string
}

func (e *lostError) Error() string {
	if e.reply {
		return ErrLost.Error() + ": reply lost: " + e.why
	}
	return ErrLost.Error() + ": request lost: " + e.why
}

func (e *lostError) Unwrap() error { return ErrLost }

// isMistake reports whether the caller should log err: the call can never succeed. Panics are
// logged at the server.
func isMistake(err error) bool {
	return !errors.Is(err, ErrLost) && !errors.Is(err, ErrClosed) && !errors.Is(err, ErrPanic)
}

// logOnce logs a mistake in the program, or passes it to Options.Mistaken, unless this network has
// already done so with the same text.
func (n *Network) logOnce(err error, more ...any) {
	switch {
	case !n.logged.First(err.Error()):
	case n.options.Mistaken != nil:
		n.options.Mistaken(err)
	default:
		slog.Error(err.Error(), more...)
	}
}

// handlerAborted reports that a handler of s has panicked or, if cause is nil, ended its
// goroutine. It returns the error for the caller. A function that the goroutine has deferred must
// call it, so that the stack shows the cause.
func (n *Network) handlerAborted(c *call, s *Server, cause any) error {
	host, stack := c.route.host, debug.Stack()
	deleted := host.server.Load() != s
	report := cause != nil && n.options.Panicked != nil
	if report && !deleted { // a deleted server's panics do not matter
		n.options.Panicked(c.method+" at "+host.name, cause, stack)
	}
	expected := cause == nil && deleted // a clerk ends its goroutine when its machine has crashed
	if cause == nil {
		cause = "the handler ended its goroutine"
	}
	err := fmt.Errorf("%w: %v", ErrPanic, cause)
	if !report && !expected {
		n.logOnce(fmt.Errorf("labrpc: %s at %s: %w", c.method, host.name, err),
			"stack", string(stack))
	}
	return err
}

// rescue must be deferred. It reports a panic in a callback.
func (n *Network) rescue() {
	if n.options.Panicked == nil {
		return
	}
	if p := testexit.Or(recover()); p != nil {
		n.options.Panicked("a callback of the network", p, debug.Stack())
	}
}

// remoteMistakes holds the errors that ends made by NewEnd have logged, to log each only once.
var remoteMistakes once.Set
