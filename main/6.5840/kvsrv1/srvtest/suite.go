// Package srvtest is the conformance suite of key/value stores on one server, as in the course's
// lab kvsrv1: the course's scenarios and more, over many seeds.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) { srvtest.RunCourse(t, StartKVServer, MakeClerk) }
package srvtest

import (
	"testing"

	kvtest "6.5840/kvtest1"
	tester "6.5840/tester1"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Implementation is the course's API.
type Implementation struct {
	Start tester.FstartServer // StartKVServer
	Clerk func(clnt *tester.Clnt, server string) kvtest.IKVClerk
}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("kvsrv", nil, opts...)
	s.Targets.Machines = []string{server}
	s.Excludes = versiontest.Excludes()
	s.Stages = []labtest.Stage{{Name: "reliable"},
		{Name: "unreliable", Adds: []contract.Part{versiontest.Retries}}}
	s.Narrate(versiontest.SayUnanswered)
	for _, sc := range append(course(s, im), versiontest.Scenarios(im.start)...) {
		s.Add(sc)
	}
	compete := func(c *versiontest.Clients) { c.Stalls([]string{"a", "b"}).Run(c.World) }
	s.Add(versiontest.Scenario(labtest.Scenario{
		Name: "TestStalls", Seeds: 8, Stalls: sim.LongStalls,
		Parts: []contract.Part{versiontest.Retries},
		Doc:   "goroutines stall while clients compete for two keys",
	}, im.start, compete))
	s.Add(versiontest.Scenario(labtest.Scenario{
		Name: "TestDataRaces", Seeds: 4, Stalls: sim.FreeRun,
		Doc: "goroutines run freely while clients compete for keys",
	}, im.start, compete))
	s.Add(versiontest.Scenario(labtest.Scenario{
		Name: "TestDataRacesUnreliable", Seeds: 4, Stalls: sim.FreeRun,
		Parts: []contract.Part{versiontest.Retries},
		Doc:   "goroutines run freely while clients compete for keys, and messages are lost",
	}, im.start, func(c *versiontest.Clients) { c.Unreliable(true); compete(c) }))
	s.LimitCourse()
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// RunCourse runs the whole suite for a learner's code: see [labtest.Learners].
func RunCourse(t *testing.T, start tester.FstartServer,
	clerk func(clnt *tester.Clnt, server string) kvtest.IKVClerk, opts ...labtest.Option) {
	t.Helper()
	Run(t, Implementation{start, clerk},
		append([]labtest.Option{labtest.Learners()}, opts...)...)
}

// server is the name of the only server.
const server = "kv/0"

// start starts the server in a world.
func (im Implementation) start(w *sim.World, _ int) func(client string) versiontest.Clerk {
	versiontest.StartSingle(w, server, im.Start)
	return func(client string) versiontest.Clerk {
		return im.Clerk(versiontest.Connect(w, client), server)
	}
}
