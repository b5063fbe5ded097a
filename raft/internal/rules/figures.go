package rules

import (
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest/names"
)

// CountElections adds the elections among these servers to the figures of a run with added faults.
// It counts the terms in which a server has asked for votes and then sent a leader's request. The
// figure is unknown if it finds none, as when the RPCs have unusual names.
func CountElections(w *sim.World, servers []string) {
	if !w.HasAddedFaults() {
		return
	}
	terms := map[int]bool{}
	hasAskedForVotes := map[string]bool{} // Only such a server's requests are worth decoding.
	w.OnMessage(func(e *labrpc.Event) {
		if e.Kind != labrpc.Sent || !slices.Contains(servers, e.From) {
			return
		}
		kind := GuessByMethod(e.Method)
		if kind == names.VoteRPC {
			hasAskedForVotes[e.From] = true
		}
		if kind != names.AppendRPC || !hasAskedForVotes[e.From] {
			return
		}
		term := FieldOf(e.Body(), names.Term)
		if term.IsValid() && !terms[term.Number()] {
			terms[term.Number()] = true
			hasAskedForVotes[e.From] = false
		}
	})
	w.DeclareFigure("elections", func() (int, bool) { return len(terms), len(terms) > 0 })
}
