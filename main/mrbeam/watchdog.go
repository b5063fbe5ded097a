package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	fnpb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/fnexecution_v1"
	jobpb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/jobmanagement_v1"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/util/grpcx"
	"google.golang.org/grpc"
)

var errWorkerGone = errors.New("the worker process has ended or could not start; " +
	"see the job service's log (-v for Prism in this process)")

// watchWorker calls fail if Prism has lost the job's worker process. Prism starts no other, and
// often lets such a job wait for ever. The job services of other engines lack the call that is
// used here, and look after their workers themselves.
func (s *jobService) watchWorker(ctx context.Context, jobName string, fail func(error)) {
	conn, err := s.client()
	if err != nil {
		return // Beam gets the same error.
	}
	defer conn.Close()
	// A healthy job has no worker for a moment, too, at its start and at its end.
	const maxMisses = 5
	for misses := 0; misses < maxMisses; {
		time.Sleep(time.Second)
		var id string
		select {
		case id = <-s.jobID:
			s.jobID <- id
		case <-ctx.Done():
			return
		}
		if id != "" && workerGone(ctx, conn, id, jobName) && !isDone(ctx, conn, id) {
			misses++
		} else {
			misses = 0
		}
	}
	fail(errWorkerGone)
}

// isDone reports whether a job has succeeded, and so needs no worker any more.
func isDone(ctx context.Context, conn *grpc.ClientConn, jobID string) bool {
	all, err := jobpb.NewJobServiceClient(conn).GetJobs(ctx, &jobpb.GetJobsRequest{})
	return err == nil && slices.ContainsFunc(all.GetJobInfo(), func(job *jobpb.JobInfo) bool {
		return job.GetJobId() == jobID && job.GetState() == jobpb.JobState_DONE
	})
}

// workerGone reports whether Prism says that it has no worker for a job.
func workerGone(ctx context.Context, conn *grpc.ClientConn, jobID, jobName string) bool {
	ctx = grpcx.WriteWorkerID(ctx, fmt.Sprintf("%s[%s]_go", jobID, jobName))
	provision := fnpb.NewProvisionServiceClient(conn)
	_, err := provision.GetProvisionInfo(ctx, &fnpb.GetProvisionInfoRequest{})
	return err != nil && strings.Contains(err.Error(), "not registered in worker pool")
}
