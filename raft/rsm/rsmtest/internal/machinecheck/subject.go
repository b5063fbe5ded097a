// Package machinecheck finds the method with which a state machine breaks the rules of
// replication, and a short list of calls that shows it. It needs no cluster: it treats two
// instances of the machine differently in one respect, and then compares their answers.
//
// rules.go has these experiments, search.go runs them on random operations, and shrink.go shortens
// one that has failed. invariant.go has the experiment for the author's own rules. Only instance.go
// calls the machine. For a test with a cluster, referee.go and replica.go compare the replicas, and
// ask the rules to explain a difference.
package machinecheck

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/service"
)

// A Subject is a machine under test, and the way to draw its operations.
type Subject struct {
	newInstance   func() *Instance
	draw          func(*rand.Rand) (op any, read bool)
	ops, results  codec
	hasInvariants bool

	// explained is the first mistake that was shrunk. All later failures report it too, since
	// shrinking is the costly part of a test, and most seeds find the same mistake.
	explained atomic.Pointer[Mistake]

	mu      sync.Mutex
	leftOut time.Duration // see [Subject.LeftOut]
}

// NewSubject returns the subject for the arguments of rsmtest.TestMachine.
func NewSubject[M service.Machine[Op, Result], Op, Result any](
	newMachine func() M, draw func(*rand.Rand) (op Op, read bool),
	all ...func(M, []Call[Op, Result]) error,
) *Subject {
	s := &Subject{ops: codecOf[Op]{}, results: codecOf[Result]{}, hasInvariants: len(all) > 0}
	s.draw = func(r *rand.Rand) (any, bool) { return draw(r) }
	s.newInstance = func() *Instance {
		m := newMachine()
		return &Instance{
			subject: s, machine: m, watcher: &invariants[M, Op, Result]{all: all, machine: m},
			apply: func(op any) any { return m.Apply(as[Op](op)) },
			read:  func(op any) any { return m.Read(as[Op](op)) },
		}
	}
	return s
}

// New returns a new instance of the machine.
func (s *Subject) New() *Instance { return s.newInstance() }

// A Mistake is a rule that the machine breaks.
type Mistake struct {
	Check sim.Check
	What  contract.Message // names the method at fault
	Calls []string         // show the mistake, in a notation like Go; may be nil

	rule int // the index in rules of the one that has found it, if there are Calls
}

func newMistake(check sim.Check, format string, args ...any) *Mistake {
	return &Mistake{Check: check, What: contract.Say(format, args...)}
}
