package rafttest

import (
	"reflect"
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/raft/rafttest/adapt"
)

// RunCourse runs the whole suite against a Raft with the course's API, whose Persister and
// ApplyMsg are types of its own:
//
//	func TestRaft(t *testing.T) { rafttest.RunCourse(t, Make) }
//
// A server that crashes comes back with a copy of what its Persister had then, as in the course.
// The option [labtest.Learners] is set.
//
// Recorded runs show roles, terms and logs as far as the messages tell them. A Raft that has a
// method Status() any is shown with what that returns, too.
func RunCourse[P, M any, R Raft](t *testing.T,
	make func(peers []*labrpc.ClientEnd, me int, persister *P, applyCh chan M) R,
	opts ...labtest.Option) {
	t.Helper()
	s, err := CourseSuite(make, opts...)
	if err != nil {
		t.Fatal(err)
	}
	s.Run(t)
}

// CourseSuite returns the suite that [RunCourse] runs.
func CourseSuite[P, M any, R Raft](start func([]*labrpc.ClientEnd, int, *P, chan M) R,
	opts ...labtest.Option) (*labtest.Suite, error) {
	if err := adapt.CheckPersister[P](); err != nil {
		return nil, err
	}
	convert, err := adapt.Messages[M]()
	if err != nil {
		return nil, err
	}
	fixed := append(adapt.Options[P](Disk), labtest.Can(courseCode))
	if _, ok := reflect.TypeFor[M]().FieldByName("SnapshotValid"); !ok {
		// Before 2021, each student had an interface of their own for that.
		fixed = append(fixed, labtest.Cannot(Snapshots), labtest.Can(adapt.ReadsDuringMake))
	}
	s := Suite(Implementation[R]{Make: func(p Peer) R {
		applyCh := make(chan M)
		attach(p.service, applyCh, convert)
		if p.service.c.suite.Has(adapt.ReadsDuringMake) {
			defer readDuringMake(p.service, applyCh, convert)()
		}
		rf := start(p.Ends, p.Me, adapt.Persister[P](p.Process, p.Persister), applyCh)
		adapt.Tell(p.Process, rf)
		return rf
	}}, append(fixed, opts...)...)
	adapt.Watch(s)
	return s, nil
}
