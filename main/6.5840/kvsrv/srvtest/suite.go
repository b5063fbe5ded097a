// Package srvtest is the conformance suite of the key/value store of 2024: one server, whose
// Append returns the old value. It has the course's scenarios and more, over many seeds.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) { srvtest.RunCourse(t, StartKVServer, MakeClerk) }
package srvtest

import (
	"testing"

	"6.5840/labrpc"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Clerk is the course's client.
type Clerk interface {
	Get(key string) string
	Put(key, value string)
	Append(key, value string) (old string)
}

// Implementation is the code under test.
type Implementation struct {
	Start func() any // returns a server, whose methods are RPC handlers
	// Clerk returns a client of a server. id is different for each; a clerk that uses other random
	// numbers has another history in each run of a seed.
	Clerk func(server *labrpc.ClientEnd, id int64) Clerk
}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("kvsrv2024", nil, opts...)
	s.Targets.Machines = []string{server}
	s.Excludes = map[string]string{"duplicates": "the lab lets a server forget a request once " +
		"its client has sent the next one"}
	s.Stages = []labtest.Stage{{Name: "reliable"}, {Name: "unreliable", Adds: retries}}
	s.Narrate(versiontest.SayUnanswered)
	labtest.Fixture[struct{}, *clients]{
		Seeds: 5,
		Start: func(w *sim.World, _ struct{}) *clients { return newClients(w, s, im) },
		Load:  (*clients).goOn,
		Recover: func(c *clients) {
			k := c.client()
			c.expect(func() { k.put("progress", k.value()) })
		},
		Play: func(w *sim.World, _ struct{}, _ int) func(*sim.Actor, sim.Operation) {
			return newClients(w, s, im).player()
		},
	}.Add(s, append(scenarios(), memory()...)...)
	s.LimitCourse()
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// RunCourse runs the whole suite for a learner's code: see [labtest.Learners].
func RunCourse[S any, C Clerk](t *testing.T, start func() S, clerk func(*labrpc.ClientEnd) C,
	opts ...labtest.Option) {
	t.Helper()
	Run(t, Implementation{
		Start: func() any { return start() },
		Clerk: func(server *labrpc.ClientEnd, _ int64) Clerk { return clerk(server) },
	}, append([]labtest.Option{labtest.Learners()}, opts...)...)
}

// The parts that scenarios declare. No stage adds the second.
var retries, frugality = []contract.Part{versiontest.Retries}, []contract.Part{"frugality"}
