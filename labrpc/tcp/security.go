package tcp

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"

	"6.824/labrpc/tcp/sameuser"
)

// ErrExposed means that an address is not on loopback, and nothing would protect its traffic.
var ErrExposed = errors.New(
	"any address but loopback needs certificates, or an explicit -insecure")

// Security says which addresses a process may use, for peers, clients and status pages alike. The
// zero Security allows only loopback. On Linux, it also refuses callers and servers that belong to
// another user than root and those in the environment variable LAB_TRUST. On other systems, it
// trusts every local process.
type Security struct {
	// Certs makes all connections use mutual TLS, and allows any address.
	Certs *Certs
	// Insecure allows any address without TLS. Everybody who can reach it can then read and change
	// everything.
	Insecure bool
}

// isLocal reports whether s relies on loopback, and on the users at the ends of a connection.
func (s Security) isLocal() bool { return s.Certs == nil && !s.Insecure }

// Check returns an error unless addr is a "host:port" that may be used. It looks up no names: of
// those, only "localhost" counts as loopback.
func (s Security) Check(addr string) error {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	if !s.isLocal() || strings.EqualFold(host, "localhost") {
		return nil
	}
	if ip, err := netip.ParseAddr(host); err != nil || !ip.IsLoopback() {
		return fmt.Errorf("%q: %w", addr, ErrExposed)
	}
	return nil
}

// Listen listens on addr, if that may be used. The listener is plain TCP: pass it to [Node.Serve],
// or to a server that uses [Security.ServerTLS]. It accepts no connection of a refused user.
func (s Security) Listen(addr string) (net.Listener, error) {
	if err := s.Check(addr); err != nil {
		return nil, err
	}
	resolved, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		return nil, err
	}
	if err := s.Check(resolved.String()); err != nil { // localhost may lead anywhere
		return nil, err
	}
	if s.isLocal() {
		return sameuser.Listen(resolved.String())
	}
	return net.Listen("tcp", resolved.String())
}

// checkUser returns an error if s refuses the user at the other end of a connection.
func (s Security) checkUser(c net.Conn) error {
	if !s.isLocal() {
		return nil
	}
	err := sameuser.Check(c)
	if errors.As(err, new(sameuser.Refusal)) {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return err
}

// ServerTLS returns the configuration for a server that accepts the certificates of the cluster,
// and no connection without one. It returns nil if there are no Certs. The result has the
// certificate of this moment, so call ServerTLS for each connection.
func (s Security) ServerTLS() *tls.Config {
	if s.Certs == nil {
		return nil
	}
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{*s.Certs.reload()},
		ClientAuth:   tls.RequireAndVerifyClientCert,
		ClientCAs:    s.Certs.authority,
	}
}

// ClientTLS returns the configuration for a client that accepts any peer of the cluster, at any
// address. It returns nil if there are no Certs. The result has the certificate of this moment, so
// call ClientTLS for each connection.
func (s Security) ClientTLS() *tls.Config {
	if s.Certs == nil {
		return nil
	}
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{*s.Certs.reload()},
		RootCAs:      s.Certs.authority,
		ServerName:   anyPeer,
	}
}
