package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	jobpb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/jobmanagement_v1"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/util/grpcx"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"

	"6.824/labrpc/tcp/sameuser"
)

// A jobService is the server at -endpoint. Beam neither cancels a job nor returns its ID before it
// has ended, so this type takes the ID from the call with which Beam starts the job.
type jobService struct {
	endpoint string
	// jobID holds one value, which is empty until the job has started. Taking it out delays the
	// start, so a cancellation can't overtake it.
	jobID chan string
	// refusal is set if the server belongs to a user who is not trusted.
	refusal atomic.Pointer[sameuser.Refusal]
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
	options := []grpc.DialOption{
		grpc.WithUnaryInterceptor(s.recordID),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)),
	}
	if slices.ContainsFunc(lookup(s.endpoint), net.IP.IsLoopback) {
		options = append(options, grpc.WithContextDialer(s.dialLoopback))
	}
	return grpc.NewClient(target, options...)
}

// dialLoopback notes a refusal, which gRPC would only retry.
func (s *jobService) dialLoopback(ctx context.Context, address string) (net.Conn, error) {
	conn, err := sameuser.Dial(ctx, address)
	if refusal, ok := errors.AsType[sameuser.Refusal](err); ok {
		s.refusal.Store(&refusal)
	}
	return conn, err
}

// isAt reports whether an address that Beam dials means this service. Prism calls itself localhost
// when it asks for the worker's binary, even to a command on another machine.
func (s *jobService) isAt(address string) bool {
	port, isLocalhost := strings.CutPrefix(address, "localhost:")
	mayBeItsPort := isTunnel(s.endpoint) || strings.HasSuffix(s.endpoint, ":"+port)
	return address == s.endpoint || isLocalhost && mayBeItsPort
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
		if refusal := s.refusal.Load(); refusal != nil {
			conn.Close()
			return nil, fmt.Errorf("the job service at %s: %w", endpoint, *refusal)
		}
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
