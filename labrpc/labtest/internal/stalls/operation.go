package stalls

import (
	"os"
	"time"

	"6.824/labrpc/labtest/contract"
)

// An Operation is a call of the code under test by an actor, such as a clerk's Get.
type Operation struct {
	Func       string
	At         time.Duration
	Begin, End int32 // the Seq of the last step before it, and after it; End is 0 until then
}

// Overdue is how long an operation may take with [contract.Impatient]. The course's network delays
// a call by up to 7 s.
const Overdue = 8 * time.Second

// Operate records that an actor's goroutine begins an operation, unless it is within one. It
// returns the function that ends it.
func (o *Owner) Operate(name string) (end func()) {
	d := o.Director
	d.mu.Lock()
	j, t := d.journal, d.task(o)
	if j == nil || t.operation != nil {
		d.mu.Unlock()
		return func() {}
	}
	op := &Operation{Func: name, At: d.world.Now(), Begin: j.seq}
	t.operation = op
	d.mu.Unlock()
	if os.Getenv(contract.Impatient) != "" {
		d.world.At(op.At+Overdue, "overdue", func() {
			d.mu.Lock()
			open := op.End == 0
			if d.mu.Unlock(); open {
				d.world.Overdue()
			}
		})
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		op.End, t.operation = j.seq, nil
	}
}
