package mr

import (
	"errors"
	"fmt"
	"time"

	"6.824/mr/tasks"
)

// Version is the version of the messages and of the intermediate files. Workers of another version
// get no work.
const Version = 5

// Job is what a worker must know about a job.
type Job struct {
	ID        string // part of the names of its files
	App       string // "" accepts workers with any app
	Reduces   int
	Heartbeat time.Duration // the interval at which busy workers say that they are alive
	Durable   bool          // map output must survive a power failure: there is a journal
	Spec      string        // a hash of input files and Reduces; unlike ID, it survives restarts
}

// AskArgs is a worker's request for work.
type AskArgs struct {
	Version int
	Worker  string // unique among all workers that ever lived
	Host    string
	App     string
	N       uint64 // numbers the requests, from 1; a retransmission keeps its number
	Spec    string // of the job that the worker serves; "" until a coordinator has answered it
}

// AskReply answers it. If not Known, the coordinator is shutting down.
type AskReply struct {
	Known  bool
	Job    Job
	Order  tasks.Order
	Input  Split   // of a map task
	Err    string  // why the job has failed, or why this worker gets no work
	Result *Result // of the job; nil until it is over
}

// Result is the result of a job. The coordinator sends it to every worker.
type Result struct {
	Outputs  []string         // names of the output files; none if the job has failed
	Counters map[string]int64 // sums over all tasks
}

// Limits on what a worker accepts from a coordinator, since it allocates memory accordingly.
const (
	maxReduces = 1 << 20
	maxInputs  = 1 << 24
)

// check returns an error for an order that is invalid. File names are made from it.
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
	Record  int64 // in a careful attempt, the record that it will use next, from 1; 0 if unknown
	Blocked bool  // it has waited for one file operation since its last heartbeat
}

// HeartbeatReply answers it. If not Known, the coordinator is shutting down.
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
}

// ReportReply answers it. If not Known, the coordinator is shutting down.
type ReportReply struct {
	Known    bool
	Accepted bool
}

// Checksum is the size and checksum of an output file.
type Checksum struct {
	Bytes int64  `json:"bytes"`
	Sum   uint32 `json:"sum"` // CRC-32C
}

// The names of all files but the output contain the job and the attempt, so attempts never
// interfere.

// MapFile returns the name of the output of an attempt at a map task.
func MapFile(job string, m int, a tasks.Attempt) string {
	return fmt.Sprintf("mr-%s-m%d-%v", job, m, a)
}

// ReduceFile returns the name of the output of an attempt at a reduce task. Once accepted, it is
// renamed to OutputFile.
func ReduceFile(job string, r int, a tasks.Attempt) string {
	return fmt.Sprintf("mr-%s-r%d-%v", job, r, a)
}

// OutputFile returns the final name of the output of a reduce task.
func OutputFile(r int) string { return fmt.Sprintf("mr-out-%d", r) }
