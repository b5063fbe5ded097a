package rules

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest/names"
)

// DeclareRoutineCalls tells a world which of Raft's calls are routine, and so not worth quoting in
// the report of a failure. See [sim.World.DeclareRoutine].
func DeclareRoutineCalls(w *sim.World) {
	w.DeclareRoutine(isRoutine)
}

// isRoutine reports whether a call is a heartbeat that was not refused, a pre-vote, or a call to a
// Raft that can't be classified.
func isRoutine(request, reply *labrpc.Event) bool {
	if !names.IsRaftMethod(request.Method) {
		return false
	}
	r := readRequest(request.Method, request.Body())
	switch r.kind {
	case names.VoteRPC, names.SnapshotRPC:
		return false
	case names.UnknownRPC:
		return !fault.IsClient(request.From) // a clerk may call a service such as RaftKV
	case names.AppendRPC:
		return !r.hasEntries() && readReply(r.kind, reply.Body()).answer != answerNo
	}
	return true
}
