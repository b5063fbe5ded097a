package replicated

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"

	"6.824/labrpc/tcp"
	"6.824/raft/replicated/host"
)

// Service describes a service to its servers and its clients. Op and Result are the types of its
// [Machine]. Name and Addrs are required.
type Service[Op, Result any] struct {
	// Name tells this service from others: up to 64 letters, digits, '-' and '_'. A server refuses
	// the clients, the servers and the folders of another name.
	Name string
	// Addrs has the "host:port" of each server, in the same order at all servers. Three servers
	// tolerate the failure of one, and five that of two. After the first start, an address may
	// change, but the number of servers can't.
	Addrs []string

	// Certs is a folder with certificates for mutual TLS, which allow addresses beyond loopback.
	// The servers use those named s0, s1 and so on, and all clients use the one named client.
	// `kv certs` and [tcp.MakeCerts] write such a folder.
	Certs string
	// Insecure allows any address without TLS. Everybody who can reach one can then read and
	// change everything.
	Insecure bool

	// Logger receives a server's starts, elections and failures, and a client's refused
	// connections. The default is slog.Default().
	Logger *slog.Logger
}

var validName = regexp.MustCompile(`^[\w-]{1,64}$`)

// serverName returns a server's name in handshakes, certificates and logs.
func serverName(index int) string { return "s" + strconv.Itoa(index) }

// check returns an error if a field is missing or malformed.
func (s Service[Op, Result]) check() error {
	switch {
	case !validName.MatchString(s.Name):
		return fmt.Errorf("the service's name %.70q must be 1 to 64 letters, digits, - and _",
			s.Name)
	case len(s.Addrs) == 0:
		return errors.New("the service has no addresses")
	case s.Certs != "" && s.Insecure:
		return errors.New("the service has both Certs and Insecure, which exclude each other")
	}
	byName := map[string]string{}
	for i, addr := range s.Addrs {
		byName[serverName(i)] = addr
	}
	return host.CheckAddrs(byName)
}

// security returns the protection of the server or client with a name. It returns an error if that
// does not allow all addresses.
func (s Service[Op, Result]) security(name string) (security tcp.Security, err error) {
	security.Insecure = s.Insecure
	if s.Certs != "" {
		if security.Certs, err = tcp.LoadCerts(s.Certs, name); err != nil {
			return security, fmt.Errorf("the certificate of %s: %w", name, err)
		}
	}
	for _, addr := range s.Addrs {
		if security.Check(addr) != nil {
			return security, fmt.Errorf("%s is not on loopback, so the service needs Certs, or "+
				"an explicit Insecure", addr)
		}
	}
	return security, nil
}

func (s Service[Op, Result]) logger() *slog.Logger {
	return cmp.Or(s.Logger, slog.Default()).With("service", s.Name)
}
