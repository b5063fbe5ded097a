package rules

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest/names"
)

// CountElections adds the elections among these servers to the figures of a run with added faults.
// The figure is unknown if it finds none, as when the RPCs have unusual names.
func CountElections(w *sim.World, servers []string) {
	terms := TimeElections(w, servers)
	w.DeclareFigure("elections", func() (int, bool) { return len(terms), len(terms) > 0 })
}

// TimeElections adds the slowest change of leader to those figures. It lasts from the time at
// which a majority has last heard a leader until the first request of the next one. The result
// collects the terms in which a server has asked for votes and then sent a leader's request.
func TimeElections(w *sim.World, servers []string) (terms map[int]bool) {
	if !w.HasAddedFaults() {
		return nil
	}
	terms = map[int]bool{}
	hasAskedForVotes := map[string]bool{} // Only such a server's requests are worth decoding.
	heard := make([]time.Duration, len(servers))
	w.OnMessage(func(e *labrpc.Event) {
		from, to := slices.Index(servers, e.From), slices.Index(servers, e.To)
		if from < 0 || to < 0 || e.Kind != labrpc.Sent && e.Kind != labrpc.Delivered {
			return
		}
		switch kind := GuessByMethod(e.Method); {
		case kind == names.VoteRPC && e.Kind == labrpc.Sent:
			hasAskedForVotes[e.From] = true
		case kind == names.AppendRPC && e.Kind == labrpc.Delivered:
			heard[from], heard[to] = w.Now(), w.Now()
		case kind == names.AppendRPC && hasAskedForVotes[e.From]:
			term := FieldOf(e.Body(), names.Term)
			if !term.IsValid() || terms[term.Number()] {
				return
			}
			terms[term.Number()], hasAskedForVotes[e.From] = true, false
			byMajority := slices.Sorted(slices.Values(heard))[(len(heard)-1)/2]
			if byMajority > 0 {
				w.RaisePeak("slowest change of leader in ms",
					int((w.Now() - byMajority).Milliseconds()))
			}
		}
	})
	return terms
}
