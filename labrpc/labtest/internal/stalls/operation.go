package stalls

import (
	"os"
	"time"

	"6.824/labrpc/labtest/contract"
)

// An Operation is one call from a test's client into the code under test, such as a key/value Get.
// BeginSeq and EndSeq locate the call in the journal, the run's log of executed lines.
type Operation struct {
	Func     string        // the name of the called method
	At       time.Duration // when the call began
	BeginSeq int32         // the journal's latest Step.Seq when the call began
	EndSeq   int32         // the journal's latest Step.Seq when the call returned; 0 until then
}

// operationTimeout is how long an operation may take while no fault is active. The timeout applies
// only if [contract.ImpatientVariable] is set. It exceeds the 7 s by which the course's network may
// delay an RPC.
const operationTimeout = 8 * time.Second

// BeginOperation records that the calling goroutine begins an operation, and returns the function
// that ends it. A nested call is a part of the outer operation, and is not recorded. If
// [contract.ImpatientVariable] is set, an operation that exceeds operationTimeout fails the run.
func (o *Owner) BeginOperation(name string) (end func()) {
	d := o.Director
	d.mu.Lock()
	journal := d.journal
	t := d.currentTask(o)
	if journal == nil || t.operation != nil {
		d.mu.Unlock()
		return func() {}
	}
	op := &Operation{Func: name, At: d.world.Now(), BeginSeq: journal.lastSeq}
	t.operation = op
	d.mu.Unlock()

	if os.Getenv(contract.ImpatientVariable) != "" {
		d.watchOperation(op, operationTimeout)
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		op.EndSeq = journal.lastSeq
		t.operation = nil
	}
}

// watchOperation fails the run unless op ends within the remaining time. It checks once a second,
// and restarts the timeout whenever it finds an active fault.
func (d *Director) watchOperation(op *Operation, remaining time.Duration) {
	d.world.At(d.world.Now()+time.Second, "overdue", func() {
		d.mu.Lock()
		ended := op.EndSeq > 0
		d.mu.Unlock()
		if ended {
			return
		}
		switch {
		case d.world.Faulty():
			d.watchOperation(op, operationTimeout)
		case remaining > time.Second:
			d.watchOperation(op, remaining-time.Second)
		default:
			d.world.Overdue(op)
		}
	})
}
