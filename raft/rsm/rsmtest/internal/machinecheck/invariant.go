package machinecheck

import "slices"

// A Call is an operation that a machine has executed, with its result.
type Call[Op, Result any] struct {
	Op     Op
	Read   bool // the operation went to Read, and not to Apply
	Result Result
}

// A watcher tries the author's invariants on one machine.
type watcher interface {
	// add notes a call that the machine has executed.
	add(Operation, Answer)
	// check returns the error of the first invariant that does not hold.
	check() error
}

// invariants is the watcher for a machine of type M.
type invariants[M, Op, Result any] struct {
	all     []func(M, []Call[Op, Result]) error
	machine M
	calls   []Call[Op, Result]
}

func (w *invariants[M, Op, Result]) add(op Operation, answer Answer) {
	w.calls = append(w.calls,
		Call[Op, Result]{as[Op](op.decoded()), op.Read, as[Result](answer.decoded())})
}

func (w *invariants[M, Op, Result]) check() error {
	for _, invariant := range w.all {
		// An invariant may sort or filter its list.
		if err := invariant(w.machine, slices.Clone(w.calls)); err != nil {
			return err
		}
	}
	return nil
}

// invariantsHold tries the author's invariants on a new machine, and after each operation.
func invariantsHold(e *experiment, t trial) {
	if !e.subject.hasInvariants {
		return
	}
	a := e.newMachine("a", nil)
	a.checkInvariants()
	for _, op := range t.ops(early, late, probe) {
		answer := a.do(op)
		if e.mistake != nil {
			return
		}
		a.instance.watcher.add(op, answer)
		a.checkInvariants()
	}
}

func (m machine) checkInvariants() {
	var broken error
	m.e.mistake = m.instance.call("invariant", func() error {
		broken = m.instance.watcher.check()
		return nil
	})
	if broken != nil {
		m.e.fail(InvariantsHold, "An invariant is broken: %v", broken)
	}
}
