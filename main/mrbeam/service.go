package main

import (
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"time"

	jobpb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/jobmanagement_v1"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/util/grpcx"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
)

// A jobService is the server at -endpoint. Beam neither cancels a job nor returns its ID before it
// has ended, so this type takes the ID from the call with which Beam starts the job.
type jobService struct {
	endpoint string
	// jobID holds one value, which is empty until the job has started. Taking it out delays the
	// start, so a cancellation can't overtake it.
	jobID chan string
}

func newJobService(endpoint string) *jobService {
	s := &jobService{endpoint: endpoint, jobID: make(chan string, 1)}
	s.jobID <- ""
	return s
}

// client returns a connection that is established on its first use.
func (s *jobService) client() (*grpc.ClientConn, error) {
	target := s.endpoint
	if !grpcScheme.MatchString(target) {
		target = "passthrough:///" + target
	}
	return grpc.NewClient(target,
		grpc.WithUnaryInterceptor(s.recordID),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)))
}

// isAt reports whether an address that Beam dials means this service. Prism calls itself localhost
// when it asks for the worker's binary, even to a command on another machine.
func (s *jobService) isAt(address string) bool {
	_, port, err := net.SplitHostPort(s.endpoint)
	return address == s.endpoint || (err == nil && address == "localhost:"+port)
}

// dial stands in for [grpcx.Dial]. It waits for a server that may still be starting, and says so.
func (s *jobService) dial(ctx context.Context, endpoint string,
	timeout time.Duration) (*grpc.ClientConn, error) {
	if !s.isAt(endpoint) {
		return grpcx.DefaultDial(ctx, endpoint, timeout)
	}
	conn, err := s.client()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for state := conn.GetState(); state != connectivity.Ready; state = conn.GetState() {
		if state == connectivity.TransientFailure {
			fmt.Fprintf(os.Stderr, "waiting up to %.0f s for a job service at %s\n",
				timeout.Seconds(), endpoint)
		}
		conn.Connect()
		changed := conn.WaitForStateChange(ctx, state)
		if !changed {
			conn.Close()
			return nil, fmt.Errorf("no job service answers at %s", endpoint)
		}
	}
	return conn, nil
}

// recordID is a [grpc.UnaryClientInterceptor].
func (s *jobService) recordID(ctx context.Context, method string, request, reply any,
	conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if started, ok := reply.(*jobpb.RunJobResponse); ok {
		<-s.jobID
		defer func() { s.jobID <- started.GetJobId() }()
	}
	return invoke(ctx, method, request, reply, conn, options...)
}

// cancel cancels the job and waits until ended is closed. A job that has not started never will.
func (s *jobService) cancel(ctx context.Context, ended <-chan struct{}) error {
	var id string
	select {
	case id = <-s.jobID:
	case <-ctx.Done():
		return ctx.Err()
	}
	if id == "" {
		return nil
	}
	conn, err := s.client()
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = jobpb.NewJobServiceClient(conn).Cancel(ctx, &jobpb.CancelJobRequest{JobId: id})
	if err != nil {
		return err
	}
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
