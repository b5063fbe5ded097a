package labrpc

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"6.824/labgob"
)

// A Transport carries the calls of a [ClientEnd] to a [Server] in another process, where it passes
// them to [Server.Handle]. Package 6.824/labrpc/tcp has one.
type Transport interface {
	// Carry sends a request, without waiting and without retaining it. Unless done is nil, as for
	// a one-way message, it later calls done once, on another goroutine: with what Handle has
	// returned, or with an error that wraps [ErrLost] or [ErrClosed]. Done does not retain reply.
	Carry(method string, request []byte, done func(reply []byte, err error))
}

// NewEnd returns an end whose calls go through t, and which belongs to no [Network]. The names
// appear in its errors. The fields of its arguments and replies are matched by name, and a message
// with a field that the receiver lacks is refused: see [labgob.Codec.AppendNamed].
func NewEnd(from, to string, t Transport) *ClientEnd {
	return &ClientEnd{name: from, from: from, remote: &remote{Transport: t, to: to}}
}

// RemoteName returns the name of the server behind an end that [NewEnd] has made, or else "".
func (e *ClientEnd) RemoteName() string {
	if e.remote == nil {
		return ""
	}
	return e.remote.to
}

// Expect says that a method will soon be called. A [Transport] that has a method Expect too may
// then connect ahead of that call. Nothing is sent, and an end of a [Network] does nothing.
func (e *ClientEnd) Expect(method string) {
	if e.remote == nil {
		return
	}
	if t, ok := e.remote.Transport.(interface{ Expect(method string) }); ok {
		t.Expect(method)
	}
}

// A remote is the destination of an end made by NewEnd: a server in another process.
type remote struct {
	Transport
	to string
}

var requestBuffers = sync.Pool{New: func() any { return new([]byte) }}

// carry is Go for a remote end, and Send if done is nil.
func (e *ClientEnd) carry(method string, args, reply any, done func(error)) {
	finish := func(err error) {
		if err != nil {
			err = &CallError{End: e.name, From: e.from, To: e.remote.to, Method: method, Err: err}
			if isMistake(err) && remoteMistakes.First(err.Error()) {
				slog.Error(err.Error())
			}
		}
		if done != nil {
			done(err)
		}
	}
	buf := requestBuffers.Get().(*[]byte)
	defer requestBuffers.Put(buf)
	request, err := appendTyped((*buf)[:0], args)
	if err != nil {
		err = fmt.Errorf("arguments: %w (%w)", err, ErrNotSent)
	} else if done != nil {
		err = checkReply(reply)
	}
	switch {
	case err != nil:
		go finish(err)
		return
	case done == nil:
		e.remote.Carry(method, request, nil)
	default:
		e.remote.Carry(method, request, func(b []byte, err error) {
			if err == nil {
				labgob.CheckDefault(reply)
				if err = decodeTyped(b, reply); err != nil {
					err = fmt.Errorf("reply: %w", err)
				}
			}
			finish(err)
		})
	}
	*buf = request
}

// carryAndWait is Do for a remote end.
func (e *ClientEnd) carryAndWait(method string, args, reply any) error {
	result := make(chan error, 1)
	e.carry(method, args, reply, func(err error) { result <- err })
	return <-result
}

// Named returns the service under another name than that of its receiver's type.
func (svc *Service) Named(name string) *Service { return &Service{name, svc.methods} }

// serviceNames returns the names of the server's services, in order.
func (s *Server) serviceNames() (names []string) {
	for _, method := range slices.Sorted(maps.Keys(s.table())) {
		if name, isService := strings.CutSuffix(method, "."); isService {
			names = append(names, name)
		}
	}
	return names
}

// Has reports whether the server has a handler for "Service.Method".
func (s *Server) Has(method string) bool { return s.table()[method] != nil }

// Handle runs the handler for a request that a [Transport] has carried, and returns its encoded
// reply, or nil for a one-way message. The request is untrusted input, and is not retained.
//
// Before the handler runs, allow is called with the service's receiver and a pointer to the
// decoded arguments. Handle returns its error, or one that wraps [ErrNoService], [ErrNoMethod]
// or [ErrBadType]. A panic of the handler is left to the caller.
func (s *Server) Handle(method string, request []byte, oneWay bool,
	allow func(receiver, args any) error) (reply []byte, err error) {
	meth, err := s.accept(method, oneWay)
	if errors.Is(err, ErrNoService) {
		return nil, fmt.Errorf("%w; the server has %q", err, s.serviceNames())
	} else if err != nil {
		return nil, err
	}
	t := meth.args
	byPointer := t.Kind() == reflect.Pointer
	if byPointer {
		t = t.Elem()
	}
	args := reflect.New(t)
	if err := decodeTyped(request, args.Interface()); err != nil {
		return nil, fmt.Errorf("arguments: %w", err)
	}
	if err := allow(meth.receiver.Interface(), args.Interface()); err != nil {
		return nil, err
	}
	if !byPointer {
		args = args.Elem()
	}
	result := meth.run(args)
	if oneWay {
		return nil, nil
	}
	if reply, err = appendTyped(nil, result); err != nil {
		return nil, fmt.Errorf("reply: %w", err)
	}
	return reply, nil
}

// appendTyped appends v with the names of its fields, since the receiver may be another build.
func appendTyped(dst []byte, v any) ([]byte, error) {
	w, err := wireFor(reflect.TypeOf(v))
	if err != nil {
		return nil, err
	}
	dst = slices.Grow(dst, 256)
	if w.packed {
		return w.encode(dst, v)
	}
	dst, err = w.codec.AppendNamed(dst, v)
	return dst, unsendable(v, err)
}

// decodeTyped decodes what appendTyped has appended into the value that v points to.
func decodeTyped(b []byte, v any) error {
	w, err := wireFor(reflect.TypeOf(v))
	if err != nil {
		return err
	}
	return w.decode(b, v)
}
