package torture

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/tcp/sameuser"
)

// A network has a proxy in front of each server. It learns who calls from the greeting of package
// labrpc/tcp. Clients have no name there, so they reach all servers, a deposed leader too.
type network struct {
	fault atomic.Pointer[linkFault] // nil if there is none

	mu        sync.Mutex
	listeners []net.Listener
}

// A linkFault is a fault of some links.
type linkFault struct {
	affects func(from, to string) bool
	reset   bool          // connections are closed when they carry data
	delay   time.Duration // of each piece of data; 0 holds it until the fault ends
	over    chan struct{}
	hit     atomic.Bool
}

// disturb begins a fault. The returned function ends the fault, and reports whether it has
// affected any data.
func (n *network) disturb(t *linkFault) (end func() bool) {
	t.over = make(chan struct{})
	n.fault.Store(t)
	return func() bool {
		n.fault.Store(nil)
		close(t.over)
		return t.hit.Load()
	}
}

// listen starts the proxy for a server, and returns its address.
func (n *network) listen(name, target string) (string, error) {
	l, err := sameuser.Listen("127.0.0.1:0") // the server takes all callers for this process
	if err != nil {
		return "", err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners = append(n.listeners, l)
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go n.proxy(c, name, target)
		}
	}()
	return l.Addr().String(), nil
}

// close stops the proxies. Their connections end with the servers.
func (n *network) close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range n.listeners {
		l.Close()
	}
}

func (n *network) proxy(caller net.Conn, name, target string) {
	defer caller.Close()
	in := bufio.NewReader(caller)
	line, err := in.ReadSlice('\n')
	var greeting struct{ From string }
	if err != nil || json.Unmarshal(line, &greeting) != nil {
		return
	}
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		defer caller.Close()
		n.carry(server, caller, name, greeting.From)
	}()
	n.carry(io.MultiReader(bytes.NewReader(bytes.Clone(line)), in), server, greeting.From, name)
}

// carry copies one direction of a connection until it ends or is reset.
func (n *network) carry(r io.Reader, w io.Writer, from, to string) {
	piece := make([]byte, 16<<10)
	for {
		size, err := r.Read(piece)
		if err != nil {
			return
		}
		if t := n.fault.Load(); t != nil && from != "" && to != "" && t.affects(from, to) {
			t.hit.Store(true)
			switch {
			case t.reset:
				return
			case t.delay > 0:
				time.Sleep(t.delay)
			default:
				<-t.over
			}
		}
		if _, err := w.Write(piece[:size]); err != nil {
			return
		}
	}
}
