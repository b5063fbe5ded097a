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

// overdue is how long an operation may take with [contract.Impatient]. The course's network delays
// a call by up to 7 s.
const overdue = 8 * time.Second

// Operate records that an actor's goroutine begins an operation, unless it is within one. It
// returns the function that ends it.
func (o *Owner) Operate(name string) (end func()) {
	d := o.Director
	d.mu.Lock()
	j := d.journal
	t := d.task(o)
	if j == nil || t.operation != nil {
		d.mu.Unlock()
		return func() {}
	}
	op := &Operation{Func: name, At: d.world.Now(), Begin: j.seq}
	t.operation = op
	d.mu.Unlock()
	if os.Getenv(contract.Impatient) != "" {
		d.await(op, 0)
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		op.End, t.operation = j.seq, nil
	}
}

// await looks at an operation every second. It has already waited so long without a fault.
func (d *Director) await(op *Operation, waited time.Duration) {
	d.world.At(d.world.Now()+time.Second, "overdue", func() {
		d.mu.Lock()
		ended := op.End > 0
		d.mu.Unlock()
		waited += time.Second
		switch {
		case ended:
		case d.world.Faulty():
			d.await(op, 0)
		case waited < overdue:
			d.await(op, waited)
		default:
			d.world.Overdue(op)
		}
	})
}
