package mr

import (
	"errors"
	"fmt"
	"time"

	"6.824/mr/internal/fingerprint"
	"6.824/mr/internal/verify"
	"6.824/mr/tasks"
)

// The arguments and replies of the coordinator's three RPCs: Ask, Heartbeat and Report. Each reply
// has a field Known, which is false if the coordinator stopped before it handled the call. The
// rest of the reply then means nothing.

// Version is the version of the messages and of the intermediate files. Workers of another version
// get no work.
const Version = 6

// Job is what a worker must know about a job.
type Job struct {
	ID        string // part of the names of the job's files
	App       string // "" if the first worker decides
	Reduces   int
	Heartbeat time.Duration // the interval at which busy workers say that they are alive
	Durable   bool          // map output must survive a power failure: there is a journal
	Spec      string        // a hash of input files and Reduces; unlike ID, it survives restarts
}

// AskArgs is a worker's request for work.
type AskArgs struct {
	Version  int
	Worker   string // unique among all workers that ever lived
	Host     string
	App      string
	Encoding string // see [App]; "raw" or "" if the app decodes nothing
	N        uint64 // numbers the requests, from 1; a retransmission keeps its number
	Spec     string // the Job.Spec of the job that the worker serves; "" before the first reply
}

// AskReply is the reply to [AskArgs].
type AskReply struct {
	Known  bool
	Job    Job
	Order  tasks.Order
	Input  Split   // of a map task
	Err    string  // why the job has failed, or why this worker gets no work
	Result *Result // of the job; nil until it is over

	Fingerprints []fingerprint.Fingerprint // of the files of Input, one for each piece
}

// Result is the result of a job. The coordinator sends it to every worker.
type Result struct {
	Outputs  []string         // names of the output files; none if the job has failed
	Counters map[string]int64 // sums over all tasks
}

// The largest numbers of reduce tasks and map tasks that a job may have.
const (
	maxReduces = 1 << 20
	maxInputs  = 1 << 24
)

// check returns an error if the reply has an invalid order. A worker must check, because it makes
// file names from the order, and allocates memory according to it.
func (r *AskReply) check() error {
	o := r.Order
	switch {
	case o.Action < tasks.Wait || o.Action > tasks.Exit:
		return fmt.Errorf("the coordinator sent the unknown action %d", o.Action)
	case o.Action != tasks.Run:
		return nil
	case !validID.MatchString(r.Job.ID):
		return fmt.Errorf("the coordinator sent the job id %.100q, not letters and digits",
			r.Job.ID)
	case r.Job.Reduces < 1 || r.Job.Reduces > maxReduces || r.Job.Heartbeat <= 0:
		return fmt.Errorf("the coordinator sent a job with %d reduce tasks, heartbeat interval %v",
			r.Job.Reduces, r.Job.Heartbeat)
	case o.ID.Phase != tasks.Map && o.ID.Phase != tasks.Reduce || o.ID.N < 0 || o.Attempt == 0:
		return errors.New("the coordinator sent an invalid task")
	case o.ID.Phase == tasks.Reduce && (o.ID.N >= r.Job.Reduces || len(o.Inputs) > maxInputs):
		return fmt.Errorf("the coordinator sent %v of %d, with %d inputs", o.ID, r.Job.Reduces,
			len(o.Inputs))
	}
	return nil
}

// HeartbeatArgs says that a worker is alive and running an attempt.
type HeartbeatArgs struct {
	Worker  string
	Job     string
	ID      tasks.ID
	Attempt tasks.Attempt
	tasks.Progress
}

// HeartbeatReply is the reply to [HeartbeatArgs].
type HeartbeatReply struct {
	Known bool
	Void  bool // the attempt can no longer be accepted
}

// ReportArgs reports the result of an attempt.
type ReportArgs struct {
	Worker   string
	Job      string
	ID       tasks.ID
	Attempt  tasks.Attempt
	OK       bool
	Failure  tasks.Failure // if not OK
	Counters map[string]int64
	Output   Checksum // of a reduce task

	// Fingerprints describe the files that a map task has read, one for each piece. It may be nil.
	Fingerprints []fingerprint.Fingerprint
}

// ReportReply is the reply to [ReportArgs].
type ReportReply struct {
	Known    bool
	Accepted bool // the attempt's output is the output of the task
}

// Checksum is the size (Bytes) and the CRC-32C (Sum) of an output file. Writing to it extends it.
type Checksum = verify.Checksum

// The names of all files but the final output contain the job and the attempt, so two attempts
// never write the same file (§3.3).

// MapFile returns the name of the output of an attempt at a map task.
func MapFile(job string, m int, a tasks.Attempt) string {
	return fmt.Sprintf("mr-%s-m%d-%v", job, m, a)
}

// ReduceFile returns the name of the output of an attempt at a reduce task. Once accepted, it is
// renamed to OutputFile.
func ReduceFile(job string, r int, a tasks.Attempt) string {
	return fmt.Sprintf("mr-%s-r%d-%v", job, r, a)
}

// attemptFile returns the MapFile or ReduceFile of an attempt.
func attemptFile(job string, id tasks.ID, a tasks.Attempt) string {
	if id.Phase == tasks.Reduce {
		return ReduceFile(job, id.N, a)
	}
	return MapFile(job, id.N, a)
}

// OutputFile returns the final name of the output of a reduce task.
func OutputFile(r int) string { return fmt.Sprintf("mr-out-%d", r) }
