// Package kvrafttest is the conformance suite of replicated key/value stores whose values have
// versions, as in the course's lab kvraft1: the course's scenarios and more, over many seeds.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) { kvrafttest.RunCourse(t, StartKVServer, MakeClerk) }
package kvrafttest

import (
	"slices"
	"testing"

	kvtest "6.5840/kvtest1"
	"6.5840/labrpc"
	tester "6.5840/tester1"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/adapt"
	replicas "6.824/raft/rsm/rsmtest"
)

// Peer has what a server is made from.
type Peer struct {
	replicas.Peer
	MaxRaftState int
}

// Implementation is the course's API.
type Implementation struct {
	Start func(Peer) []tester.IService
	Clerk func(clnt *tester.Clnt, servers []string) kvtest.IKVClerk
}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("kvraft1", nil, opts...)
	s.HasLeaders = true
	s.Targets = rafttest.Targets(rafttest.MakeServers("kv", 7)...)
	s.Excludes = versiontest.Excludes()
	s.Stages = []labtest.Stage{
		{Name: "4B", Adds: []contract.Part{contract.Persistence, versiontest.Retries}},
		{Name: "4C", Adds: replicas.AboutSnapshots}}
	s.Narrate(func() func(sim.Event) contract.Message {
		leaders := rafttest.SayLeaders()
		unanswered := versiontest.SayUnanswered()
		return func(e sim.Event) contract.Message {
			return contract.Join("", leaders(e), unanswered(e))
		}
	})
	fixture(s, im).Add(s, slices.Concat(course(), further(), stalls())...)
	fixture(s, im).Measure(s, setup{MaxRaftState: 4000}, measure)
	for _, sc := range versiontest.Scenarios(func(w *sim.World, servers int) func(
		string) versiontest.Clerk {
		_, clerk := start(w, im, servers, 1000)
		return clerk
	}) {
		s.Add(sc)
	}
	s.LimitCourse()
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// RunCourse runs the whole suite for a learner's code: see [labtest.Learners].
func RunCourse(t *testing.T, start func(servers []*labrpc.ClientEnd, gid tester.Tgid, me int,
	persister *tester.Persister, maxraftstate int) []tester.IService,
	clerk func(clnt *tester.Clnt, servers []string) kvtest.IKVClerk, opts ...labtest.Option) {
	t.Helper()
	s := Suite(Implementation{Clerk: clerk, Start: func(p Peer) []tester.IService {
		return start(p.Ends, tester.GRP0, p.Me, p.Persister, p.MaxRaftState)
	}}, append([]labtest.Option{labtest.Learners()}, opts...)...)
	adapt.Watch(s)
	s.Run(t)
}
