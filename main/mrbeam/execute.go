package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/apache/beam/sdks/v2/go/pkg/beam"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/options/jobopts"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/util/grpcx"

	"6.824/labrpc/labtest/freeport"
)

// cancelTimeout is how long a job service may take to cancel a job.
const cancelTimeout = 10 * time.Second

// execute hands a pipeline to the engine. It changes Beam's global settings, so a process can call
// it only once.
func (e engine) execute(ctx context.Context, p *beam.Pipeline) (beam.PipelineResult, error) {
	*jobopts.EnvironmentType = string(e.environment)
	*jobopts.JobName = jobopts.GetJobName()
	if e.environment == loopback {
		address, stop, err := startPool()
		if err != nil {
			return nil, err
		}
		defer stop()
		*jobopts.EnvironmentType, *jobopts.EnvironmentConfig = string(external), address
		*jobopts.WorkerBinary = os.DevNull // Beam would compile one, which nobody runs.
	}
	if e.embedded {
		port, err := freeport.Reserve(1) // An outgoing connection could hold any other on ::1.
		if err != nil {
			return nil, err
		}
		endpoint, err := startPrism(port)
		if err != nil {
			return nil, err
		}
		*jobopts.Endpoint = endpoint
	}
	return e.supervise(ctx, p)
}

// supervise runs Beam, and cancels the job if ctx ends or Beam loses track of it.
func (e engine) supervise(ctx context.Context, p *beam.Pipeline) (beam.PipelineResult, error) {
	service := newJobService(*jobopts.Endpoint)
	grpcx.Dial = service.dial
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	if e.environment == process {
		go service.watchWorker(ctx, *jobopts.JobName, fail)
	}
	var result beam.PipelineResult
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		// Beam must go on after an interrupt, to serve its workers until the job has ended.
		var err error
		result, err = beam.Run(context.WithoutCancel(ctx), string(e.runner), p)
		if err != nil {
			fail(err)
		}
	}()
	select {
	case <-ended:
	case <-ctx.Done():
	}
	if ctx.Err() == nil {
		return result, nil
	}
	e.cancel(service, ended)
	return nil, context.Cause(ctx)
}

// cancel stops the job, or warns that it could not.
func (e engine) cancel(service *jobService, ended <-chan struct{}) {
	if e.embedded && e.environment == loopback {
		return // The job ends with this process.
	}
	if e.runner == dataflow {
		fmt.Fprintf(os.Stderr, "warning: if the job %s still runs on Dataflow, cancel it there\n",
			*jobopts.JobName)
		return
	}
	ctx, stop := context.WithTimeout(context.Background(), cancelTimeout)
	defer stop()
	err := service.cancel(ctx, ended)
	if err != nil {
		fmt.Fprintf(os.Stderr, "warning: can't cancel the job %s, which may still run: %v\n",
			*jobopts.JobName, err)
	}
}
