package shardtest

import (
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/raft/rafttest/adapt"
	"6.824/shardctrler/ctrltest"
)

// RunCourse runs the whole suite against a sharded store with the course's API, and its
// controller:
//
//	func TestShardKV(t *testing.T) {
//		shardtest.RunCourse(t, StartServer, MakeClerk,
//			shardctrler.StartServer, shardctrler.MakeClerk)
//	}
//
// See rafttest.RunCourse for what holds for all code of the course.
func RunCourse[P any, S, CS Server, K Clerk, C any, CK ctrltest.Clerk[C]](t *testing.T,
	start func(servers []*labrpc.ClientEnd, me int, persister *P, maxraftstate int, gid int,
		ctrlers []*labrpc.ClientEnd, makeEnd func(string) *labrpc.ClientEnd) S,
	clerk func(ctrlers []*labrpc.ClientEnd, makeEnd func(string) *labrpc.ClientEnd) K,
	startCtrler ctrltest.CourseServer[P, CS], admin func(servers []*labrpc.ClientEnd) CK,
	opts ...labtest.Option) {
	t.Helper()
	RunCourseMixed(t, start, clerk, startCtrler, admin, opts...)
}

// RunCourseMixed is [RunCourse] for a store and a controller that may run on different Rafts.
func RunCourseMixed[P, CP any, S, CS Server, K Clerk, C any, CK ctrltest.Clerk[C]](t *testing.T,
	start func(servers []*labrpc.ClientEnd, me int, persister *P, maxraftstate int, gid int,
		ctrlers []*labrpc.ClientEnd, makeEnd func(string) *labrpc.ClientEnd) S,
	clerk func(ctrlers []*labrpc.ClientEnd, makeEnd func(string) *labrpc.ClientEnd) K,
	startCtrler ctrltest.CourseServer[CP, CS], admin func(servers []*labrpc.ClientEnd) CK,
	opts ...labtest.Option) {
	t.Helper()
	im := Implementation{
		Server: func(p Peer) Server {
			kv := start(p.Ends, p.Me, adapt.Persister[P](p.Process, p.Persister), p.MaxRaftState,
				p.GID, p.Ctrlers, p.Dial)
			p.Serve(adapt.Services(p.Process, kv)...)
			return kv
		},
		Clerk: func(d Dialer) Clerk { return clerk(d.Ends, d.Dial) },
	}
	var err error
	if im.Ctrler, im.Admin, err = ctrltest.FromCourse(startCtrler, admin); err != nil {
		t.Fatal(err)
	}
	if err := adapt.CheckPersister[P](); err != nil {
		t.Fatal(err)
	}
	s := Suite(im, append(adapt.Options[P](), opts...)...)
	adapt.Watch(s)
	s.Run(t)
}
