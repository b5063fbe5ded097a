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
	version     = 2
	maxGreeting = 4096 // bytes
	maxCluster  = 256  // bytes of a cluster's name
)

// A greeting is what each side says first.
type greeting struct {
	Version int    `json:"labrpc"`
	Cluster string `json:"cluster"`
	From    string `json:"from,omitempty"`
	To      string `json:"to,omitempty"`
	Refused string `json:"refused,omitempty"`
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
		return fmt.Errorf("%w: version %d of the protocol meets version %d", ErrRefused,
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

// greet is the caller's side of the handshake with the peer of that name, or with any.
func (n *Node) greet(raw net.Conn, name string) (*conn, error) {
	if config := n.config.ClientTLS(); config != nil {
		raw = tls.Client(raw, config)
	}
	c := newConn(raw, n.config.Timeout)
	err := greeting{Version: version, Cluster: n.config.Cluster, From: n.config.Name, To: name}.
		write(raw)
	if err != nil {
		return nil, explainTLS(err)
	}
	answer, err := readGreeting(c.in)
	if err != nil {
		return nil, explainTLS(err)
	}
	if answer.Refused != "" {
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
	if !server.Peer || name != "" && server.Name != name {
		return nil, fmt.Errorf("%w: %v answers at the address of peer %q", ErrRefused,
			server, name)
	}
	return c, nil
}

// welcome is the server's side of the handshake. Unless it returns an error, the caller has a slot
// in n.slotsOf.
func (n *Node) welcome(raw net.Conn) (*conn, Caller, error) {
	plain := raw
	if config := n.config.ServerTLS(); config != nil {
		raw = tls.Server(raw, config)
	}
	c := newConn(raw, n.config.Timeout)
	var caller Caller
	err := n.config.checkUser(plain)
	isStranger := err != nil
	if !isStranger {
		caller, err = n.admit(c)
		isStranger = errors.As(err, new(tls.RecordHeaderError))
	}
	answer := greeting{Version: version, Cluster: n.config.Cluster, From: n.config.Name}
	if err == nil {
		if err = answer.write(raw); err != nil {
			n.slotsOf(caller).free()
		}
		return c, caller, err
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
	return nil, Caller{}, err
}

// admit reads a caller's greeting, and takes a slot for it unless it returns an error.
func (n *Node) admit(c *conn) (Caller, error) {
	g, err := readGreeting(c.in)
	if err != nil {
		return Caller{}, err
	}
	if err := n.checkGreeting(g); err != nil {
		return Caller{}, err
	}
	caller, err := identify(g, c.Conn)
	switch {
	case err != nil:
	case g.To != "" && g.To != n.config.Name:
		err = fmt.Errorf("%w: peer %q was called at the address of peer %.64q", ErrRefused,
			n.config.Name, g.To)
	case !n.slotsOf(caller).take():
		err = fmt.Errorf("%w: more than %d connections", ErrRefused, n.config.MaxConnections)
	}
	return caller, err
}

func (n *Node) slotsOf(c Caller) slots {
	if c.Peer {
		return n.peers
	}
	return n.clients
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
