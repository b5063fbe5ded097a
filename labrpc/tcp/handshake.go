package tcp

import (
	"bufio"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

const (
	version     = 3
	maxGreeting = 4096 // bytes
	maxCluster  = 256  // bytes of a cluster's name
)

// A greeting is what each side says first.
type greeting struct {
	Version int    `json:"labrpc"`
	Cluster string `json:"cluster"`
	From    string `json:"from,omitempty"`
	Timeout int64  `json:"timeout,omitempty"` // nanoseconds

	// Only a caller says these.
	To     string `json:"to,omitempty"`
	End    string `json:"end,omitempty"`
	Method string `json:"method,omitempty"`

	Refused string `json:"refused,omitempty"`
}

// introduce returns what a node says of itself, as a caller or as a server.
func (n *Node) introduce() greeting {
	return greeting{Version: version, Cluster: n.config.Cluster, From: n.config.Name,
		Timeout: int64(n.config.Timeout)}
}

var errForeign = fmt.Errorf("%w: the other side does not speak this protocol", ErrRefused)

func (g greeting) write(w io.Writer) error { return json.NewEncoder(w).Encode(g) }

// readGreeting reads a greeting from a reader whose buffer has maxGreeting bytes.
func readGreeting(r *bufio.Reader) (g greeting, err error) {
	if first, err := r.Peek(1); err != nil {
		return g, err
	} else if first[0] != '{' {
		return g, errForeign
	}
	line, err := r.ReadSlice('\n')
	if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
		return g, err
	}
	if err != nil || json.Unmarshal(line, &g) != nil || g.Version == 0 {
		return greeting{}, errForeign
	}
	return g, nil
}

// acceptsAny reports whether a node with that name and cluster talks to any cluster.
func acceptsAny(name, cluster string) bool { return name == "" && cluster == "" }

// checkGreeting returns an error unless this node and g's sender agree on version and cluster.
func (n *Node) checkGreeting(g greeting) error {
	switch {
	case g.Version != version:
		return fmt.Errorf("%w: version %d of the protocol meets version %d: "+
			"the two sides run different releases, so upgrade the older one", ErrRefused,
			g.Version, version)
	case acceptsAny(g.From, g.Cluster) || acceptsAny(n.config.Name, n.config.Cluster):
	case g.Cluster != n.config.Cluster:
		return fmt.Errorf("%w: cluster %.256q meets cluster %q", ErrRefused, g.Cluster,
			n.config.Cluster)
	}
	return nil
}

// identify returns the sender of g, who is the holder of the certificate if there is one.
func identify(g greeting, c net.Conn) (Caller, error) {
	claimed := Caller{Name: g.From, Peer: g.From != ""}
	secure, ok := c.(*tls.Conn)
	if !ok {
		if claimed.Peer && checkName(g.From) != nil {
			return Caller{}, errForeign
		}
		return claimed, nil
	}
	holder := holderOf(secure.ConnectionState().PeerCertificates[0])
	if (claimed.Peer || holder.Peer) && claimed != holder {
		return Caller{}, fmt.Errorf("%w: the certificate of %v does not make it peer %.64q",
			ErrRefused, holder, g.From)
	}
	return holder, nil
}

// greet is the caller's side of the handshake with the peer g.To, or with any.
func (n *Node) greet(raw net.Conn, g greeting) (*conn, error) {
	if config := n.config.ClientTLS(); config != nil {
		raw = tls.Client(raw, config)
	}
	c := newConn(raw, n.config.Timeout)
	if err := g.write(raw); err != nil {
		return nil, explainTLS(err)
	}
	answer, err := readGreeting(c.in)
	if err != nil {
		return nil, explainTLS(err)
	}
	if answer.Refused != "" && answer.Version == version { // else checkGreeting says more
		return nil, fmt.Errorf("the server has %w: %s", ErrRefused, printable(answer.Refused))
	}
	if err := n.config.checkUser(raw); err != nil {
		return nil, err
	}
	if err := n.checkGreeting(answer); err != nil {
		return nil, err
	}
	server, err := identify(answer, raw)
	if err != nil {
		return nil, err
	}
	if !server.Peer || g.To != "" && server.Name != g.To {
		return nil, fmt.Errorf("%w: %v answers at the address of peer %q", ErrRefused,
			server, g.To)
	}
	c.theirs = time.Duration(answer.Timeout)
	return c, nil
}

// welcome is the server's side of the handshake. Unless it returns an error, the lane has joined
// its roster.
func (n *Node) welcome(raw net.Conn) (*conn, *servedLane, error) {
	plain := raw
	if config := n.config.ServerTLS(); config != nil {
		raw = tls.Server(raw, config)
	}
	c := newConn(raw, n.config.Timeout)
	var ln *servedLane
	err := n.config.checkUser(plain)
	isStranger := err != nil
	if !isStranger {
		ln, err = n.admit(c)
		isStranger = errors.As(err, new(tls.RecordHeaderError))
	}
	answer := n.introduce()
	if err == nil {
		if err = answer.write(raw); err != nil {
			ln.leave()
		}
		return c, ln, err
	}
	if isStranger {
		raw, answer = plain, greeting{Version: version} // a stranger learns no names
	}
	if err = explainTLS(err); errors.Is(err, ErrRefused) {
		answer.Refused = reason(err, ErrRefused)
		_ = answer.write(raw) // the refusal stands, whether or not it arrives
		// Closing with unread data would reset the connection, and might discard the answer.
		_ = plain.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
		_, _ = io.CopyN(io.Discard, plain, maxGreeting)
	}
	return nil, nil, err
}

// admit reads a caller's greeting, and returns the lane that it asks for.
func (n *Node) admit(c *conn) (*servedLane, error) {
	g, err := readGreeting(c.in)
	if err != nil {
		return nil, err
	}
	if err := n.checkGreeting(g); err != nil {
		return nil, err
	}
	caller, err := identify(g, c.Conn)
	switch {
	case err != nil:
		return nil, err
	case g.To != "" && g.To != n.config.Name:
		return nil, fmt.Errorf("%w: peer %q was called at the address of peer %.64q", ErrRefused,
			n.config.Name, g.To)
	case len(g.Method) > maxMethod:
		return nil, errForeign
	}
	c.theirs = time.Duration(g.Timeout)
	return n.newServedLane(caller, g)
}

// explainTLS turns the errors of TLS that a retry won't cure into refusals.
func explainTLS(err error) error {
	var op *net.OpError
	switch {
	case errors.As(err, new(tls.RecordHeaderError)):
		return fmt.Errorf("%w: only one side uses certificates", ErrRefused)
	case errors.As(err, new(*tls.CertificateVerificationError)),
		errors.As(err, &op) && op.Op == "remote error": // an alert
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return err
}
