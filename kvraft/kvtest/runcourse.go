package kvtest

import (
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/raft/rafttest/adapt"
)

// RunCourse runs the whole suite against a store with the course's API, on a Raft of its own:
//
//	func TestKV(t *testing.T) { kvtest.RunCourse(t, StartKVServer, MakeClerk) }
//
// See rafttest.RunCourse for what holds for all code of the course.
func RunCourse[P any, S Server, C Clerk](t *testing.T,
	start func(servers []*labrpc.ClientEnd, me int, persister *P, maxraftstate int) S,
	clerk func(servers []*labrpc.ClientEnd) C, opts ...labtest.Option) {
	t.Helper()
	if err := adapt.CheckPersister[P](); err != nil {
		t.Fatal(err)
	}
	s := Suite(Implementation{
		Server: func(p Peer) Server {
			kv := start(p.Ends, p.Me, adapt.Persister[P](p.Process, p.Persister), p.MaxRaftState)
			p.Serve(adapt.Services(p.Process, kv)...)
			return kv
		},
		Clerk: func(d Dialer) Clerk { return clerk(d.Ends) },
	}, append(adapt.Options[P](Disk), opts...)...)
	adapt.Watch(s)
	s.Run(t)
}
