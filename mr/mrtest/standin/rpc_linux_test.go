package standin_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	reallog "log"
	"math/rand/v2"
	realnet "net"
	realhttp "net/http"
	realrpc "net/rpc"
	realos "os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/freeport"
	"6.824/mr/mrtest/standin/http"
	"6.824/mr/mrtest/standin/net"
	"6.824/mr/mrtest/standin/os"
	"6.824/mr/mrtest/standin/process"
	"6.824/mr/mrtest/standin/rpc"
)

// Task has fields that gob treats in different ways.
type Task struct {
	ID     int
	Name   string
	Files  []string
	Counts map[string]int
	Next   *Task
	hidden int
}

type (
	// Part shares one field with Task.
	Part struct{ ID, Other int }
	// Clash has a field of Task with another type.
	Clash struct{ ID string }
	// Closed has no field that gob sends.
	Closed struct{ hidden int }
)

// Service has handlers, and methods that are none.
type Service struct{ calls int }

func (s *Service) Echo(args, reply *Task) error      { *reply = *args; return nil }
func (s *Service) ByValue(args Task, n *int) error   { *n = args.ID + args.hidden; return nil }
func (s *Service) Count(_ *struct{}, n *int) error   { s.calls++; *n = s.calls; return nil }
func (s *Service) Map(n int, m *map[int]int) error   { (*m)[n] = n; return nil }
func (s *Service) Slice(n int, all *[]int) error     { *all = append(*all, n); return nil }
func (s *Service) Fail(args, reply *Task) error      { reply.ID = 7; return errors.New(args.Name) }
func (s *Service) Hide(_ *Task, reply *Closed) error { reply.hidden = 1; return nil }
func (s *Service) NoError(_, _ *Task)                {}
func (s *Service) NoPointer(_, _ Task) error         { return nil }
func (s *Service) NoReply(*Task) error               { return nil }
func (s *Service) Private(*private, *Task) error     { return nil }

type private struct{ Service }

// quiet hides what the real net/rpc logs.
func quiet(t *testing.T) {
	before := reallog.Writer()
	reallog.SetOutput(io.Discard)
	t.Cleanup(func() { reallog.SetOutput(before) })
}

func TestRegistrationHasTheRealRules(t *testing.T) {
	quiet(t)
	register := func(s interface {
		Register(any) error
		RegisterName(string, any) error
	}) (transcript []string) {
		for _, receiver := range []any{Service{}, &Service{}, &Service{}, &private{}, &Task{},
			&struct{ Service }{}} {
			for _, err := range []error{s.Register(receiver), s.RegisterName("", receiver),
				s.RegisterName("a.b", receiver)} {
				transcript = append(transcript, fmt.Sprintf("%T: %v", receiver, err))
			}
		}
		return transcript
	}
	want := register(realrpc.NewServer())
	simulate(t, 0, func(h host) {
		h.run("server", func() { require.Equal(h, want, register(rpc.NewServer())) })
	})
	requireSeen(t, want, "<nil>", "already defined", "not exported", "hint", "no service name")
}

// socket is in the working directory.
const socket = "socket"

// An endpoint has the arguments of net.Listen and net.Dial.
type endpoint struct{ network, address string }

// A protocol is what a server speaks.
type protocol int

const (
	plainRPC protocol = iota
	byMux             // HTTP, with the server at its usual path
	byServer          // HTTP, with the server at every path
	silent            // it listens, but accepts nothing
)

type client interface {
	Call(method string, args, reply any) error
	Close() error
}

// A transport is the real packages, or their stand-ins.
type transport interface {
	start(at endpoint, how protocol) error // a server, when there is none
	probe(at endpoint) []error             // listens, dials, and closes all twice
	stopListening() error
	kill()
	removeSocket() error
	dial(at endpoint, overHTTP bool, path string) (client, error)
	// abandon runs f, which may wait for the server, and kills that meanwhile.
	abandon(f func() error) error
	callByGo(c client, method string, args, reply any) error
}

// realTransport has its server in this process.
type realTransport struct {
	realnet.Listener
	mu       sync.Mutex
	accepted []realnet.Conn
	served   chan struct{} // closed when the server accepts no more
}

func (r *realTransport) Accept() (realnet.Conn, error) {
	c, err := r.Listener.Accept()
	if err == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.accepted = append(r.accepted, c)
	}
	return c, err
}

func (r *realTransport) start(at endpoint, how protocol) error {
	l, err := realnet.Listen(at.network, at.address)
	if err != nil {
		return err
	}
	r.Listener, r.served = l, make(chan struct{})
	server, mux := realrpc.NewServer(), realhttp.NewServeMux()
	mux.Handle(rpc.DefaultRPCPath, server)
	err = server.Register(&Service{})
	go func() {
		defer close(r.served)
		switch how {
		case byMux:
			_ = realhttp.Serve(r, mux) // it ends with the listener
		case byServer:
			_ = realhttp.Serve(r, server)
		case plainRPC:
			server.Accept(r)
		}
	}()
	return err
}

func (r *realTransport) probe(at endpoint) []error {
	return probe(at, realnet.Listen, realnet.Dial)
}

// probe dials only where it listens itself, or where listening has failed.
func probe[L, C io.Closer](at endpoint, listen func(string, string) (L, error),
	dial func(string, string) (C, error)) []error {
	l, refused := listen(at.network, at.address)
	c, err := dial(at.network, at.address)
	all := []error{refused, err}
	if err == nil {
		all = append(all, c.Close(), errors.Unwrap(c.Close())) // its text has the client's port
	}
	if refused == nil {
		_, err = listen(at.network, at.address)
		all = append(all, err, l.Close(), l.Close())
	}
	return all
}

func (r *realTransport) abandon(f func() error) error {
	result := make(chan error)
	go func() { result <- f() }()
	time.Sleep(2 * time.Millisecond) // for an answer that must not come
	r.kill()
	return <-result
}

func (r *realTransport) stopListening() error {
	defer func() { <-r.served }()
	return r.Close()
}

func (r *realTransport) kill() {
	if l, ok := r.Listener.(*realnet.UnixListener); ok {
		l.SetUnlinkOnClose(false)
	}
	_ = r.stopListening() // it may have stopped before
	for _, c := range r.accepted {
		_ = c.Close()
	}
	r.accepted = nil
}

func (r *realTransport) removeSocket() error { return realos.Remove(socket) }

func (r *realTransport) dial(at endpoint, overHTTP bool, path string) (client, error) {
	if overHTTP {
		return realrpc.DialHTTPPath(at.network, at.address, path)
	}
	return realrpc.Dial(at.network, at.address)
}

func (r *realTransport) callByGo(c client, method string, args, reply any) error {
	return (<-c.(*realrpc.Client).Go(method, args, reply, nil).Done).Error
}

// simulatedTransport has its server in another process.
type simulatedTransport struct {
	host
	server  *program
	servers int
	stop    chan bool
	result  chan error
}

func (s *simulatedTransport) start(at endpoint, how protocol) error {
	s.servers++
	s.stop, s.result = make(chan bool), make(chan error)
	s.server = s.host.start(fmt.Sprint("server/", s.servers), func() {
		l, err := net.Listen(at.network, at.address)
		if err != nil {
			s.result <- err
			return
		}
		switch rpc.HandleHTTP(); how {
		case byMux:
			go http.Serve(l, nil)
		case byServer:
			go http.Serve(l, *process.Var(&rpc.DefaultServer))
		case plainRPC:
			go rpc.Accept(l)
		}
		for s.result <- rpc.Register(&Service{}); <-s.stop; {
			s.result <- l.Close()
		}
	})
	return <-s.result
}

func (s *simulatedTransport) stopListening() error { s.stop <- true; return <-s.result }
func (s *simulatedTransport) kill()                { s.stop <- false; s.server.wait() }
func (s *simulatedTransport) removeSocket() error  { return os.Remove(socket) }

func (s *simulatedTransport) probe(at endpoint) []error { return probe(at, net.Listen, net.Dial) }

func (s *simulatedTransport) abandon(f func() error) error {
	result := make(chan error)
	go func() { result <- f() }()
	process.Sleep(time.Minute)
	s.kill()
	return <-result
}

func (s *simulatedTransport) dial(at endpoint, overHTTP bool, path string) (client, error) {
	if overHTTP {
		return rpc.DialHTTPPath(at.network, at.address, path)
	}
	return rpc.Dial(at.network, at.address)
}

func (s *simulatedTransport) callByGo(c client, method string, args, reply any) error {
	return (<-c.(*rpc.Client).Go(method, args, reply, nil).Done).Error
}

// drawTask returns a task with many zero values, which gob does not send.
func drawTask(r *rand.Rand) *Task {
	return &Task{ID: r.IntN(3), Name: pick(r, "", "a", "b"), hidden: 5,
		Files:  pick(r, nil, []string{}, []string{"x"}, []string{"", "y"}),
		Counts: pick(r, nil, map[string]int{}, map[string]int{"k": 0}, map[string]int{"l": 1}),
		Next:   pick(r, nil, &Task{}, &Task{ID: 4})}
}

// drawCall returns a call, which mostly fits its handler.
func drawCall(r *rand.Rand) (method string, args, reply any) {
	method, args, reply = pick(r, "Echo", "Echo", "Fail"), drawTask(r), drawTask(r)
	switch n := r.IntN(3); r.IntN(12) {
	case 0:
		method, reply = "ByValue", &n
	case 1:
		method, args, reply = "Count", struct{}{}, &n
	case 2:
		method, args, reply = "Map", n, &map[int]int{9: 9}
	case 3:
		method, args, reply = "Slice", &n, &[]int{8, 9}
	case 4:
		method = pick(r, "Hide", "NoError", "NoPointer", "NoReply", "Private", "echo")
	case 5:
		return pick(r, "Echo", "Other.Echo", ""), args, reply
	case 6:
		args = pick[any](r, *drawTask(r), Part{1, 2}, Clash{"1"}, n, &Closed{}, nil)
	case 7:
		reply = pick[any](r, &Part{1, 2}, &Clash{}, &n, Task{}, nil)
	}
	return "Service." + method, args, reply
}

// A caller applies random operations to a transport.
type caller struct {
	*rand.Rand
	transport
	at         endpoint
	ports      [2]string // that are reserved for the test: of at, and of probes
	how        protocol
	running    bool
	client     client // nil if there is none
	broken     bool   // the next error of a real client depends on timing
	transcript []string
}

func (c *caller) note(what string, err error) {
	var real *realnet.OpError
	var ours *net.OpError
	c.transcript = append(c.transcript, fmt.Sprintf("%s: %v %t", what, err, []bool{
		errors.As(err, &real) || errors.As(err, &ours), errors.Is(err, os.ErrNotExist),
		errors.Is(err, os.ErrPermission), err == realrpc.ErrShutdown || err == rpc.ErrShutdown,
		errors.Is(err, realnet.ErrClosed) || errors.Is(err, net.ErrClosed)}))
}

// drawEndpoint returns an address on this host that is odd or wrong.
func (c *caller) drawEndpoint() endpoint {
	port := c.ports[1]
	long := strings.Repeat("s", 106+c.IntN(4))
	return pick(c.Rand, endpoint{"unix", long}, endpoint{"unix", ("@" + port + long)[:len(long)]},
		endpoint{"unix", pick(c.Rand, "none/socket", "locked/socket", "locked", "file", "file/s",
			"unwritable", "socket2/")},
		endpoint{pick(c.Rand, "tcp", "tcp4"), pick(c.Rand, "127.0.0.1:", "localhost:") + port},
		endpoint{"tcp", pick(c.Rand, port, "/tmp/socket", "127.0.0.1:65536", "127.0.0.1:-1",
			"127.0.0.1:1:"+port)},
		endpoint{pick(c.Rand, "", "Unix", "http"), "socket2"})
}

// mismatch starts a server that does not speak the client's protocol, or none at all.
func (c *caller) mismatch() {
	how := pick(c.Rand, plainRPC, byMux, byServer, silent)
	overHTTP := how == plainRPC || how == silent && c.IntN(2) == 0
	err := c.start(c.at, how)
	if c.note("start", err); err != nil {
		return
	}
	err = c.abandon(func() error {
		client, err := c.dial(c.at, overHTTP, rpc.DefaultRPCPath)
		if err != nil {
			return err
		}
		defer client.Close()
		return c.callByGo(client, "Service.Count", struct{}{}, nil)
	})
	c.note(fmt.Sprintf("protocol %d, HTTP %t, is answered: %t", how, overHTTP, err == nil), nil)
}

func (c *caller) step() {
	switch n := c.IntN(40); {
	case n == 0 && c.running:
		c.kill()
		c.running, c.broken = false, true
	case n == 1 && c.running:
		c.note("stop listening", c.stopListening())
	case n < 8 && !c.running:
		c.note("remove", c.removeSocket())
	case n < 12 && !c.running:
		c.mismatch()
	case n == 39:
		at := c.drawEndpoint()
		for _, err := range c.probe(at) {
			c.note(fmt.Sprint("probe ", at), err)
		}
	case n < 24 && !c.running:
		err := c.start(c.at, c.how)
		c.running = err == nil
		c.note("start", err)
	case n == 2 && c.client != nil:
		c.note("close", c.client.Close())
	case n < 6 || c.client == nil || c.broken && n%2 == 0:
		c.redial()
	default:
		c.call()
	}
}

func (c *caller) redial() {
	next, err := c.dial(c.at, c.how != plainRPC,
		pick(c.Rand, rpc.DefaultRPCPath, rpc.DefaultRPCPath, "/other"))
	if c.note("dial", err); err == nil {
		c.hangUp()
		c.client, c.broken = next, false
		// A connection that the real server has not accepted yet would end with its listener.
		c.note("first call", next.Call("Service.Count", struct{}{}, nil))
	}
}

func (c *caller) hangUp() {
	if c.client != nil {
		_ = c.client.Close() // it may be closed
		c.client = nil
	}
}

func (c *caller) call() {
	if c.broken {
		err := c.client.Call("Service.Echo", &Task{}, &Task{})
		c.note(fmt.Sprint("a broken connection fails: ", err != nil), nil)
		return
	}
	method, args, reply := drawCall(c.Rand)
	var err error
	if c.IntN(3) == 0 {
		err = c.callByGo(c.client, method, args, reply)
	} else {
		err = c.client.Call(method, args, reply)
	}
	text, _ := json.Marshal([]any{args, reply})
	_, fromReal := err.(realrpc.ServerError)
	_, fromOurs := err.(rpc.ServerError)
	c.note(fmt.Sprintf("%s %T %T %s %t", method, args, reply, text, fromReal || fromOurs), err)
	c.broken = err != nil && !fromReal && !fromOurs
	if _, closed := args.(*Closed); (closed || args == nil) && c.running {
		// The real client has a header left in its buffer, so this may fail or wait for ever.
		err := c.abandon(func() error { return c.client.Call("Service.Echo", &Task{}, &Task{}) })
		c.note(fmt.Sprint("the call after a refused one fails: ", err != nil), nil)
		c.running = false
		c.hangUp()
	}
}

// makeCalls returns the transcript of a sequence of operations.
func makeCalls(seed int64, t transport, port int) []string {
	c := &caller{Rand: dice(seed), transport: t, how: protocol(seed % 3),
		ports: [2]string{fmt.Sprint(port), fmt.Sprint(port + 1)}}
	c.at = pick(c.Rand, endpoint{"unix", socket}, endpoint{"unix", socket},
		endpoint{"unix", "@standin-" + c.ports[0]}, endpoint{"tcp", "127.0.0.1:" + c.ports[0]})
	for range 200 {
		c.step()
	}
	if c.hangUp(); c.running {
		c.kill()
	}
	c.note("remove", c.removeSocket())
	return c.transcript
}

func TestCallsBehaveAsRealOnes(t *testing.T) {
	if !unprivileged(t) {
		return
	}
	quiet(t)
	enterTempDir(t)
	port, err := freeport.Reserve(2)
	require.NoError(t, err)
	furnish := func(mkdir func(string, os.FileMode) error,
		write func(string, []byte, os.FileMode) error) error {
		return errors.Join(mkdir("locked", 0o500), write("file", nil, 0o600),
			write("unwritable", nil, 0o400))
	}
	require.NoError(t, furnish(realos.Mkdir, realos.WriteFile))
	var all []string
	for seed := range seeds(t, 20) {
		want := makeCalls(seed, &realTransport{}, port)
		var got []string
		simulate(t, seed, func(h host) {
			h.run("client", func() {
				require.NoError(h, furnish(os.Mkdir, os.WriteFile))
				got = makeCalls(seed, &simulatedTransport{host: h}, port)
			})
		})
		requireSame(t, seed, want, got)
		all = append(all, want...)
	}
	requireSeen(t, all, "can't find method", "can't find service", "ill-formed", "404",
		"connection refused", "no such file", "address already in use", "connection is shut down",
		"reading body gob", "reading body unexpected EOF", "no exported fields",
		"broken connection", "true: a", "bind: invalid argument", "bind: permission denied",
		"connect: permission denied", "missing port", "invalid port", "unknown network",
		"protocol 0, HTTP true, is answered: false", "protocol 2, HTTP false, is answered: false",
		"protocol 3,", "after a refused one fails: true")
}
