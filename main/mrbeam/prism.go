package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"
	_ "unsafe" // The linkname directives need it.

	"google.golang.org/grpc"

	"6.824/labrpc/tcp/sameuser"
)

// Prism's job server starts programs for any client, and Beam's public API can only serve it to
// all users of the machine. So this file calls Beam's internal constructor, and guards its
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

// startPrism serves Prism to this user on a port of loopback until the process ends, and returns
// its address.
func startPrism(port int) (endpoint string, err error) {
	defer func() {
		reason := recover() // Beam panics if the port is taken.
		if reason != nil {
			err = fmt.Errorf("%v", reason)
		}
	}()
	server := newPrism(port, func(j *prismJob) { runJob(j) })
	listener, err := sameuser.Guard(server.listener)
	if err != nil {
		return "", err
	}
	// Workers fetch their program from "localhost", which may lead to ::1 first. No other user
	// must get that port. Any other error means that the machine has no IPv6.
	if listener.Addr().(*net.TCPAddr).IP.To4() != nil {
		twin, err := sameuser.Listen(net.JoinHostPort("::1", strconv.Itoa(port)))
		if errors.Is(err, syscall.EADDRINUSE) {
			return "", errors.Join(err, listener.Close())
		} else if err == nil {
			go server.services.Serve(twin)
		}
	}
	go server.services.Serve(listener)
	return listener.Addr().String(), nil
}

// servePrism is the command with -serve. It returns when ctx ends.
func servePrism(ctx context.Context, port int) error {
	endpoint, err := startPrism(port)
	if err != nil {
		return err
	}
	fmt.Printf("Prism serves at %s until Ctrl-C\n", endpoint)
	<-ctx.Done()
	return nil
}
