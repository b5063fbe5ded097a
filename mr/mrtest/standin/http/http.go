// Package http stands in for the standard library's: see package standin. It only passes
// connections on to a server of package rpc. This package is not a stable API.
package http

import (
	"cmp"
	"fmt"
	"regexp"
	"sync"

	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/net"
)

// A Handler is a [ServeMux], or a server of package rpc.
type Handler interface {
	// Route returns what serves a path, nil if nothing does. The standard package has no such
	// method.
	Route(path string) Handler
}

// A ServeMux has a handler for each path.
type ServeMux struct{ handlers sync.Map }

// DefaultServeMux is the handler that nil stands for. Each process has its own.
var DefaultServeMux *ServeMux

func init() { system.Initialize(&DefaultServeMux, NewServeMux) }

func defaultMux() *ServeMux { return *system.Variable(&DefaultServeMux) }

// NewServeMux returns one without handlers.
func NewServeMux() *ServeMux { return new(ServeMux) }

// plain matches the patterns that are modelled: "/", and a path without wildcards.
var plain = regexp.MustCompile(`^/$|^(/\w[\w.-]*)+$`)

// Handle registers the handler of a path.
func (m *ServeMux) Handle(path string, handler Handler) {
	switch {
	case path == "":
		panic("http: invalid pattern")
	case handler == nil:
		panic("http: nil handler")
	case !plain.MatchString(path):
		_ = system.Current().Unmodelled(fmt.Sprintf("the HTTP pattern %q", path))
	}
	if _, taken := m.handlers.LoadOrStore(path, handler); taken {
		panic("http: multiple registrations for " + path)
	}
}

// Route returns the handler of a path, or else that of "/".
func (m *ServeMux) Route(path string) Handler {
	for _, pattern := range []string{path, "/"} {
		if handler, ok := m.handlers.Load(pattern); ok {
			return handler.(Handler).Route(path)
		}
	}
	return nil
}

// Handle registers a handler with [DefaultServeMux].
func Handle(path string, handler Handler) { defaultMux().Handle(path, handler) }

// Serve serves the connections of a listener until that is closed.
func Serve(l net.Listener, handler Handler) error {
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		if path := system.HTTPPath(c); path != "" {
			system.Serve(c, cmp.Or(handler, Handler(defaultMux())).Route(path))
		} else { // it waits for the end of a line of HTTP
			system.Current().Mistakenf("a client that speaks no HTTP connects to http.Serve: " +
				"that needs rpc.DialHTTP")
		}
	}
}

// ListenAndServe is [Serve] at a TCP port.
func ListenAndServe(address string, handler Handler) error {
	l, err := net.Listen("tcp", cmp.Or(address, ":80"))
	if err != nil {
		return err
	}
	return Serve(l, handler)
}
