package transport

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/rpc"
	"slices"
	"sync"
	"time"
)

// Limits on connections.
const (
	greetTimeout = 5 * time.Second  // for the TLS handshake and the greeting
	callTimeout  = 10 * time.Second // for a call, and for writing a reply
	idleTimeout  = 10 * time.Minute // far longer than any heartbeat interval
	maxUngreeted = 256              // connections that have not completed the greeting
)

// Server serves a coordinator's workers over a listener.
type Server struct {
	listener net.Listener
	greeting string
	rpc      *rpc.Server
	running  sync.WaitGroup

	mu        sync.Mutex
	closed    bool
	open      map[net.Conn]struct{}
	ungreeted []net.Conn // the connections that have not greeted yet, oldest first
}

// Serve serves the given services, until Close, to the clients that send the greeting.
func Serve(l net.Listener, greeting string, services *rpc.Server) *Server {
	s := &Server{listener: l, greeting: greeting, rpc: services, open: map[net.Conn]struct{}{}}
	s.running.Go(s.accept)
	return s
}

// Close stops listening and closes all connections.
func (s *Server) Close() error {
	err := s.listener.Close()
	s.mu.Lock()
	s.closed = true
	for conn := range s.open {
		conn.Close()
	}
	s.mu.Unlock()
	s.running.Wait()
	return err
}

func (s *Server) accept() {
	for {
		conn, err := s.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		} else if err != nil { // out of file descriptors, for example
			time.Sleep(10 * time.Millisecond)
			continue
		}
		if added := s.add(conn); !added {
			conn.Close()
			continue
		}
		s.running.Go(func() {
			defer s.remove(conn)
			s.serve(conn)
		})
	}
}

// add registers a connection. It reports false if the server is closed. If too many connections
// have not greeted yet, add closes the oldest of them, which is unlikely to be a worker's: workers
// greet within milliseconds. So silent connections can't keep workers out.
func (s *Server) add(conn net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return false
	}
	s.open[conn] = struct{}{}
	s.ungreeted = append(s.ungreeted, conn)
	if len(s.ungreeted) > maxUngreeted {
		s.ungreeted[0].Close()
		s.ungreeted = slices.Delete(s.ungreeted, 0, 1)
	}
	return true
}

// endGreeting removes a connection from s.ungreeted.
func (s *Server) endGreeting(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ungreeted = slices.DeleteFunc(s.ungreeted, func(c net.Conn) bool { return c == conn })
}

func (s *Server) remove(conn net.Conn) {
	conn.Close()
	s.endGreeting(conn)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, conn)
}

func (s *Server) serve(conn net.Conn) {
	conn.SetDeadline(time.Now().Add(greetTimeout))
	line, err := readLine(conn)
	if err != nil {
		return
	}
	if line != s.greeting {
		fmt.Fprintf(conn, "this is a MapReduce coordinator that speaks %q\n", s.greeting)
		return
	}
	if _, err := io.WriteString(conn, "ok\n"); err != nil {
		return
	}
	s.endGreeting(conn)
	conn.SetDeadline(time.Time{})
	s.rpc.ServeConn(timeoutConn{conn})
}

// readLine reads a short line. It reads no byte beyond the line, since those belong to net/rpc.
func readLine(r io.Reader) (string, error) {
	var line []byte
	b := make([]byte, 1)
	for len(line) < 200 {
		if _, err := io.ReadFull(r, b); err != nil {
			return "", err
		}
		if b[0] == '\n' {
			return string(line), nil
		}
		line = append(line, b[0])
	}
	return "", bufio.ErrTooLong
}

// timeoutConn is a connection that fails if the worker falls silent, or stops reading replies.
type timeoutConn struct{ net.Conn }

func (c timeoutConn) Read(b []byte) (int, error) {
	c.SetReadDeadline(time.Now().Add(idleTimeout))
	return c.Conn.Read(b)
}

func (c timeoutConn) Write(b []byte) (int, error) {
	c.SetWriteDeadline(time.Now().Add(callTimeout))
	return c.Conn.Write(b)
}
