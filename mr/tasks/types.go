package tasks

import (
	"fmt"
	"time"
)

// Phase is one of the two halves of a job.
type Phase int8

// The phases. Reduce tasks are handed out once all map tasks are done.
const (
	Map Phase = iota
	Reduce
)

func (p Phase) String() string { return [...]string{"map", "reduce"}[p&1] }

// ID identifies a task: the N-th of its phase, from 0.
type ID struct {
	Phase Phase
	N     int
}

func (id ID) String() string { return fmt.Sprintf("%v task %d", id.Phase, id.N) }

// Attempt identifies one execution of a task. It is unique within a job, even across crashes of
// the coordinator: it combines the coordinator's incarnation, from 1, with a counter. The zero
// Attempt means none.
type Attempt uint64

func newAttempt(incarnation uint32, count uint32) Attempt {
	return Attempt(incarnation)<<32 | Attempt(count)
}

// Incarnation is the incarnation of the coordinator that started the attempt.
func (a Attempt) Incarnation() uint32 { return uint32(a >> 32) }

func (a Attempt) String() string { return fmt.Sprintf("%d.%d", a>>32, uint32(a)) }

// Action is what an order tells a worker to do.
type Action int8

// The actions.
const (
	Wait Action = iota // ask again a little later
	Run                // execute the attempt
	Exit               // the job is over
)

// Order is the answer to a worker that asks for work.
type Order struct {
	Action  Action
	ID      ID
	Attempt Attempt
	Skip    []int64   // records to leave out, by the numbers that workers have given them
	Inputs  []Attempt // of a reduce task: for each map task, the attempt whose output to read
	Backup  bool      // another worker is running the task, too
	Careful bool      // the task may have killed a worker: send a heartbeat before each record
}

// FailureKind classifies the cause of a failed attempt.
type FailureKind int8

// The kinds of failure.
const (
	Function FailureKind = iota // the job's fault: a function panicked or an input is unreadable
	Storage                     // the worker's fault: it could not write
	Lost                        // nobody's fault: the output of a map task is gone or torn
	Fatal                       // the job's fault, which no further attempt can repair
)

// Failure describes why an attempt failed.
type Failure struct {
	Kind     FailureKind
	Reason   string
	Record   int64   // for Function: the record at which a function panicked, or -1
	Lost     []Input // for Lost: the unreadable outputs
	TooLarge bool    // for Function: the input can never fit in this worker's memory
}

// Input identifies the output of an attempt at a map task.
type Input struct {
	Map     int
	Attempt Attempt
}

// Config configures a table. Zero numbers and durations select the defaults.
type Config struct {
	Maps, Reduces int // numbers of tasks

	Incarnation  uint32        // the coordinator's, from 1
	Lease        time.Duration // a worker silent for this long is presumed dead; default 10 s
	BackupFactor float64       // back up a task that runs this many times the median; default 3
	BackupAfter  time.Duration // but never before the task has run this long; default 1 s
	NoBackups    bool          // disables backups, except of tasks that seem to hang
	MaxFailures  int           // failures of one task that fail the job; default 4
	Patience     time.Duration // fail the job if nobody can write for this long; default 3 leases

	// Skip leaves out records at which a function panicked twice, or two careful attempts died
	// (§4.6). It takes MaxFailures deaths if some attempt has got past the record. A record's
	// panics count toward MaxFailures until it is skipped, so that must be at least 2.
	Skip bool
	// InRecord reports whether a careful attempt, whose worker is presumed dead, has begun its
	// last announced record and has not returned from it. With nil, the table assumes so.
	InRecord func(id ID, a Attempt) bool
	// Hosts returns the hosts that have the input of a map task (§3.4). Nil means unknown.
	Hosts func(m int) []string
	// Name describes a task in errors. The default is its ID.
	Name func(id ID) string
	// CountFrom is where the numbering of attempts starts: the first attempt gets CountFrom+1.
	CountFrom uint32
}

func (c *Config) setDefaults() {
	if c.Incarnation == 0 {
		c.Incarnation = 1
	}
	if c.Lease == 0 {
		c.Lease = 10 * time.Second
	}
	if c.BackupFactor == 0 {
		c.BackupFactor = 3
	}
	if c.BackupAfter == 0 {
		c.BackupAfter = time.Second
	}
	if c.MaxFailures == 0 {
		c.MaxFailures = 4
	}
	if c.Patience == 0 {
		c.Patience = 3 * c.Lease
	}
	if c.Name == nil {
		c.Name = ID.String
	}
}
