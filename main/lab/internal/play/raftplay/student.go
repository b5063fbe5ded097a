package raftplay

import (
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/raft/rafttest"
)

// NewStudentLab returns the start function of a playground for a student's Raft, to be passed to
// [NewStudentEngine]. makeRaft is the student's Make function, whose Persister, ApplyMsg and Raft
// types are P, M and R. roles lists the student's constants for follower, candidate and leader.
// The playground applies the same checks as [rafttest.RunCourse].
func NewStudentLab[P, M any, R rafttest.Raft](
	makeRaft func(peers []*labrpc.ClientEnd, me int, persister *P, applyCh chan M) R,
	roles Roles, opts ...labtest.Option,
) (play.StartFunc, error) {
	var current *monitor // reads the servers' state in the latest run

	makeAndRegister := func(peers []*labrpc.ClientEnd, me int, persister *P, applyCh chan M) R {
		runMonitor := current // if makeRaft blocks, another run may start before it returns
		rf := makeRaft(peers, me, persister, applyCh)
		runMonitor.register(sim.Calling(), rf)
		return rf
	}
	suite, err := rafttest.CourseSuite(makeAndRegister, opts...)

	start := func(world *play.Playground) play.Lab {
		current = newMonitor(world, roles)
		lab := Start(world, suite)
		lab.DescribeNode = current.describeNode
		lab.DescribeEvent = withGuessNotes(lab.DescribeEvent)
		lab.UncheckedProperties = current.listUnchecked
		lab.Warnings = current.listWarnings
		world.Go("progress", current.pollServers)
		return lab
	}
	return start, err
}

// withGuessNotes wraps a function that describes events. If part of a server's state was guessed
// from messages, the wrapper adds a note to the description.
func withGuessNotes(describe func(sim.Event) string) func(sim.Event) string {
	return func(event sim.Event) string {
		description := describe(event)
		if description != "" && strings.HasPrefix(event.Text, trace.Guessed) {
			description += " (" + event.Text + ")"
		}
		return description
	}
}
