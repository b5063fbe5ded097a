package mr

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/rpc"
	"net/url"
	"os"
	"slices"
	"strings"

	"6.824/mr/internal/transport"
)

// Between processes, workers call the coordinator through net/rpc, over a Unix socket or TCP. In a
// simulation they use labrpc instead, and nothing in this file.

// greeting begins each connection, so that peers of another [Version] are turned away.
var greeting = fmt.Sprintf("6.824 mr %d", Version)

// Token returns the secret that a coordinator and its workers share if they use TCP, from the
// environment variable MR_TOKEN. It must have at least 16 characters.
func Token() string { return os.Getenv("MR_TOKEN") }

// Listen listens at an address. One with a slash or a backslash, or without a colon, is the path of
// a Unix socket, and any other is host:port. Listen replaces the socket of a dead coordinator, but
// not a socket that is in use. Over TCP, only workers with the same token can connect. To a Unix
// socket, only its owner can. On Windows, or if a path is too long for a socket, a file at the path
// leads a [Client] to a port of the loopback interface.
func Listen(address, token string) (net.Listener, error) {
	return transport.Listen(address, token)
}

// Server serves a coordinator's workers over a listener.
type Server struct{ server *transport.Server }

// Serve serves workers until Close.
func Serve(l net.Listener, c *Coordinator) *Server {
	services := rpc.NewServer()
	if err := services.RegisterName("Coordinator", netService{c}); err != nil {
		panic(err) // netService lacks methods
	}
	return &Server{transport.Serve(l, greeting, services)}
}

// Close stops listening and closes all connections.
func (s *Server) Close() error { return s.server.Close() }

// Client calls a coordinator over a network. It reconnects when necessary.
type Client struct{ client transport.Client }

// NewClient returns a client of the coordinator at an address, as in [Listen]. It connects on the
// first call. Over TCP it needs the coordinator's token.
func NewClient(address, token string) *Client {
	return &Client{*transport.NewClient(address, token, greeting)}
}

// Do calls a method. There is no point in retrying after a *[PermanentError].
func (c *Client) Do(method string, args, reply any) error {
	err := c.client.Do(method, args, reply)
	if refusal, ok := errors.AsType[transport.Refusal](err); ok {
		return &PermanentError{refusal.Error()}
	}
	return err
}

// Close closes the connection.
func (c *Client) Close() error { return c.client.Close() }

// netService has the coordinator's RPCs in the form that net/rpc wants.
type netService struct{ c *Coordinator }

func (s netService) Ask(args *AskArgs, reply *AskReply) error {
	s.c.Ask(args, reply)
	return nil
}

func (s netService) Heartbeat(args *HeartbeatArgs, reply *HeartbeatReply) error {
	s.c.Heartbeat(args, reply)
	return nil
}

func (s netService) Report(args *ReportArgs, reply *ReportReply) error {
	s.c.Report(args, reply)
	return nil
}

// onlyLocalNames refuses a request for any host but an IP address, localhost or this machine's
// name. A foreign web page could otherwise point its own name at loopback, and read the pages (DNS
// rebinding). The kv command has the same rule; no internal package is visible to both.
func onlyLocalNames(pages http.Handler) http.Handler {
	own, _ := os.Hostname()
	names := []string{"", "localhost", own} // HTTP/1.0 needs no host
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := strings.TrimSuffix((&url.URL{Host: r.Host}).Hostname(), ".")
		_, err := netip.ParseAddr(host)
		isAddress := err == nil
		isHost := func(name string) bool { return strings.EqualFold(name, host) }
		if !isAddress && !slices.ContainsFunc(names, isHost) {
			http.Error(w, "Ask for this page as localhost or by its IP address.",
				http.StatusForbidden)
			return
		}
		pages.ServeHTTP(w, r)
	})
}
