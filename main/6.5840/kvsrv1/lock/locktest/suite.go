// Package locktest is the conformance suite of locks on a key/value store, as in the course's lab
// kvsrv1. The clerks that it gives to a lock are correct, and return ErrMaybe where they must.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) { locktest.RunCourse(t, MakeLock) }
//
// What the course's lock does not promise, the suite does not ask for: that the lock becomes free
// when its holder dies, and that clients get it in the order in which they came.
package locktest

import (
	"testing"

	"6.5840/kvsrv1/srvtest/tinysrv"
	kvtest "6.5840/kvtest1"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// Lock is a client's handle on a lock.
type Lock interface {
	Acquire()
	Release()
}

// Implementation makes handles. owner is different for each; a lock that uses other random names
// has another history in each run of a seed.
type Implementation struct {
	Make func(ck kvtest.IKVClerk, name, owner string) Lock
}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("lock", nil, opts...)
	s.Targets.Machines = []string{server}
	s.Excludes = versiontest.Excludes()
	s.Stages = []labtest.Stage{{Name: "reliable"}, {Name: "unreliable", Adds: aboutLosses}}
	s.Narrate(storyteller)
	labtest.Fixture[struct{}, *users]{
		Seeds: 5,
		Start: func(w *sim.World, _ struct{}) *users { return newUsers(w, s, im) },
		Load:  (*users).goOn,
		Recover: func(us *users) {
			u := us.user("a new lock")
			u.does(u.acquire, u.release)
		},
		Play: func(w *sim.World, _ struct{}, _ int) func(*sim.Actor, sim.Operation) {
			return newUsers(w, s, im).player()
		},
	}.Add(s, scenarios()...)
	s.LimitCourse()
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// RunCourse runs the whole suite for a learner's code: see [labtest.Learners].
func RunCourse[L Lock](t *testing.T, make func(ck kvtest.IKVClerk, name string) L,
	opts ...labtest.Option) {
	t.Helper()
	Run(t, Implementation{func(ck kvtest.IKVClerk, name, _ string) Lock { return make(ck, name) }},
		append([]labtest.Option{labtest.Learners()}, opts...)...)
}

const server = "kv/0"

// store starts a store, and returns a function that makes clerks.
func store(w *sim.World) (clerk func(client string) kvtest.IKVClerk) {
	versiontest.StartSingle(w, server, tinysrv.StartKVServer)
	return func(client string) kvtest.IKVClerk {
		return shownClerk{tinysrv.MakeClerk(versiontest.Connect(w, client), server), w, client}
	}
}
