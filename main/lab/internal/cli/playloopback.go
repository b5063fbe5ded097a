package cli

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/tcp/sameuser"
)

// defaultPort is the playground's preferred port. A fixed port keeps the user's saved links valid
// from one "lab play" to the next.
const defaultPort = 6824

// listenOnLoopback listens for this user on the given port of 127.0.0.1. If that port is
// [defaultPort] and is not available, it listens on any free port instead.
func listenOnLoopback(port int) (net.Listener, error) {
	listener, err := sameuser.Listen(net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil && port == defaultPort {
		return sameuser.Listen("127.0.0.1:0")
	}
	return listener, err
}

// serveLoopback serves HTTP requests for localhost until ctx is done.
func serveLoopback(ctx context.Context, listener net.Listener, handler http.Handler) error {
	server := &http.Server{Handler: requireLoopbackHost(handler), ReadHeaderTimeout: time.Minute}
	stop := context.AfterFunc(ctx, func() { server.Close() })
	defer stop()

	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// requireLoopbackHost rejects requests whose Host header does not name the loopback interface.
// This prevents DNS rebinding, in which another site points its own name at 127.0.0.1 so that its
// scripts can read the user's code.
func requireLoopbackHost(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		address := url.URL{Host: r.Host}
		host := address.Hostname()
		if !strings.EqualFold(host, "localhost") && !net.ParseIP(host).IsLoopback() {
			http.Error(w, "lab play answers only as 127.0.0.1 or localhost. "+
				"For another host, lab site writes the files.", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}
