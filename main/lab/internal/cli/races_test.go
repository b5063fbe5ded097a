package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// The applier and the handlers never run in the same step of a simulation.
func TestRaceBetweenApplierAndHandlers(t *testing.T) {
	tier.Long(t, "it builds the seeded runtime with the race detector")
	const limit = "Most data races show only in scenarios such as"
	dir := repository(t, "interleavings", "")
	out, _ := onCode(t, command.Success, dir, "run", "kvraft/DataRaces3A", "-seeds=1", "-race")
	require.Contains(t, out, "ok: 1 seed")
	require.NotContains(t, out, limit)
	out, _ = onCode(t, command.Success, dir, "run", "kvraft/Basic3A", "-seeds=1", "-race")
	require.Contains(t, out, limit)

	const handler, applier = "do(args *Op, reply *Reply) {", "case m := <-kv.applyCh:"
	dir = repository(t, "interleavings", "kvraft/server.go",
		"type KVServer struct {", "type KVServer struct { applied int",
		handler, handler+"kv.mu.RLock(); reply.OK = kv.applied < 0; kv.mu.RUnlock()",
		applier, applier+"kv.mu.RLock(); kv.applied++; kv.mu.RUnlock()",
		"sync.Mutex", "sync.RWMutex")
	out, _ = onCode(t, command.Failure, dir, "run", "kvraft/DataRaces3A", "-race")
	require.Regexp(t, `server.go:\d+ +kvraft.\(\*KVServer\).do\n`, out)
	require.Regexp(t, `server.go:\d+ +kvraft.\(\*KVServer\).applier\n`, out)
	require.Contains(t, out, "no seed is sure to repeat this")
	require.Contains(t, out, "has a data race, so the course's tests can fail")
	require.NotRegexp(t, `created at|  also  |process died|rsmtest`, out)
}

func TestRacesInRareBranchesOfRaft(t *testing.T) {
	tier.Long(t, "it builds the seeded runtime with the race detector")
	const voted = "&args, &reply) {\n\t\t\t\treturn\n\t\t\t}"
	const appended = "\"Raft.AppendEntries\", &args, &reply) {\n\t\treturn\n\t}"
	for part, changes := range map[string][]string{
		"2A": {voted, voted + "; if reply.Term > args.Term { rf.resetTimer() }"},
		"2B": {"ConflictIndex int", "ConflictIndex, ConflictTerm int",
			"reply.ConflictIndex = i", "reply.ConflictIndex, reply.ConflictTerm = i, 1",
			appended, appended + "; if reply.ConflictTerm > 0 { reply.ConflictTerm = rf.last() }"},
	} {
		dir := repository(t, "interleavings", "raft/raft.go", changes...)
		out, _ := onCode(t, command.Failure, dir, "run", "raft/DataRaces"+part, "-race",
			"-seeds=40", "-failfast", "-v") // Only -v lists the failures beyond the course.
		require.Contains(t, out, "has a data race, so the course's tests can fail")
		require.Regexp(t, `raft\.\(\*Raft\)\.(resetTimer|last)\(\)\n`, out)
		require.NotContains(t, out, "the course has no such check")
	}
	onCode(t, command.Success, repository(t, "interleavings", ""), "run", "raft/DataRaces*",
		"-race")
}
