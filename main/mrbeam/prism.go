package main

import (
	"errors"
	"net"
	_ "unsafe" // The linkname directives need it.

	"google.golang.org/grpc"
)

// Prism's job server starts programs for any client, and Beam's public API can only serve it
// on all interfaces. So this file calls Beam's internal constructor, and gives the server another
// socket. Compare these declarations with Beam's whenever go.mod gets another version of it.

// prismServer has the layout of the first fields of Beam's jobservices.Server.
type prismServer struct {
	listener net.Listener
	services *grpc.Server
}

// prismJob stands for Beam's jobservices.Job, which is only passed on.
type prismJob struct{}

//go:linkname newPrism github.com/apache/beam/sdks/v2/go/pkg/beam/runners/prism/internal/jobservices.NewServer
func newPrism(port int, execute func(*prismJob)) *prismServer

//go:linkname runJob github.com/apache/beam/sdks/v2/go/pkg/beam/runners/prism/internal.RunPipeline
func runJob(*prismJob)

// startPrism serves Prism on loopback until the process ends, and returns its address. The socket
// that Beam opens is closed before it has accepted a connection.
func startPrism() (endpoint string, err error) {
	server := newPrism(0, func(j *prismJob) { runJob(j) })
	// The port must stay the same, since the server has noted it for its workers.
	_, port, err := net.SplitHostPort(server.listener.Addr().String())
	err = errors.Join(err, server.listener.Close())
	if err != nil {
		return "", err
	}
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", port))
	if err != nil {
		return "", err
	}
	go server.services.Serve(listener)
	return listener.Addr().String(), nil
}
