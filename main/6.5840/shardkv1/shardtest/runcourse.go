package shardtest

import (
	"testing"

	kvtest "6.5840/kvtest1"
	"6.5840/labrpc"
	tester "6.5840/tester1"
	"6.5840/versiontest"
	"6.824/labrpc/labtest"
	"6.824/raft/rafttest/adapt"
)

// RunCourse runs the whole suite for a learner's code: see [labtest.Learners].
func RunCourse[C Ctrler](t *testing.T, ctrler func(*tester.Clnt) C,
	start func(servers []*labrpc.ClientEnd, gid tester.Tgid, me int, persister *tester.Persister,
		maxraftstate int) []tester.IService,
	clerk func(*tester.Clnt, C) kvtest.IKVClerk, opts ...labtest.Option) {
	t.Helper()
	im := Implementation[C]{
		Start: func(p Peer) []tester.IService {
			return start(p.Ends, p.GID, p.Me, p.Persister, p.MaxRaftState)
		},
		Ctrler: ctrler,
		Clerk:  func(clnt *tester.Clnt, sck C) versiontest.Clerk { return clerk(clnt, sck) },
	}
	s := Suite(im, append([]labtest.Option{labtest.Learners()}, opts...)...)
	adapt.Watch(s)
	s.Run(t)
}
