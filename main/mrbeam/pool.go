package main

import (
	"context"
	"sync"

	"github.com/apache/beam/sdks/v2/go/container/tools"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/core/runtime/harness"
	fnpb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/fnexecution_v1"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/util/grpcx"
	"google.golang.org/grpc"

	"6.824/labrpc/tcp/sameuser"
)

// A pool runs workers in this process, at the request of an engine. It replaces Beam's pool for
// the environment LOOPBACK, which takes orders from any user of the machine.
type pool struct {
	fnpb.UnimplementedBeamFnExternalWorkerPoolServer

	ctx     context.Context // All workers end with it.
	cancels sync.Map        // It has a context.CancelFunc for each worker's ID.
}

// startPool serves a pool to this user until stop is called, and returns its address.
func startPool() (address string, stop func(), err error) {
	listener, err := sameuser.Listen("127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	server := grpc.NewServer()
	fnpb.RegisterBeamFnExternalWorkerPoolServer(server, &pool{ctx: ctx})
	go server.Serve(listener)
	return listener.Addr().String(), func() {
		cancel()
		server.GracefulStop()
	}, nil
}

// StartWorker starts a worker, and does not wait for it.
func (p *pool) StartWorker(_ context.Context,
	r *fnpb.StartWorkerRequest) (*fnpb.StartWorkerResponse, error) {
	ctx, cancel := context.WithCancel(grpcx.WriteWorkerID(p.ctx, r.GetWorkerId()))
	p.cancels.Store(r.GetWorkerId(), cancel)
	go func() {
		var options harness.Options
		if endpoint := r.GetProvisionEndpoint().GetUrl(); endpoint != "" {
			info, _ := tools.ProvisionInfo(ctx, endpoint) // A worker can do without these options.
			options.RunnerCapabilities = info.GetRunnerCapabilities()
			options.StatusEndpoint = info.GetStatusEndpoint().GetUrl()
		}
		// The engine notices a worker's failure, and reports it as the job's.
		_ = harness.MainWithOptions(ctx, r.GetLoggingEndpoint().GetUrl(),
			r.GetControlEndpoint().GetUrl(), options)
	}()
	return &fnpb.StartWorkerResponse{}, nil
}

// StopWorker stops a worker, if it runs.
func (p *pool) StopWorker(_ context.Context,
	r *fnpb.StopWorkerRequest) (*fnpb.StopWorkerResponse, error) {
	if cancel, ok := p.cancels.LoadAndDelete(r.GetWorkerId()); ok {
		cancel.(context.CancelFunc)()
	}
	return &fnpb.StopWorkerResponse{}, nil
}
