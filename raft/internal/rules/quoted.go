package rules

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
)

// Declare tells a world what the reports on Raft quote.
func Declare(w *sim.World) {
	w.DeclareRoutine(isRoutine)
}

// isRoutine reports whether a call is a heartbeat that was not refused, or one of Raft that the
// rules can't read.
func isRoutine(request, reply *labrpc.Event) bool {
	if !isRaft(request.Method) {
		return false
	}
	r := readRequest(request.Method, request.Body())
	return r.kind == otherRPC ||
		(r.kind == appendEntries && len(r.runs) == 0 && !readReply(r.kind, reply.Body()).no)
}
