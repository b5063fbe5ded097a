package clerk

import "time"

// maxLeaderless is how long a request looks for a leader among the voters only. After that, it
// also tries the servers that were removed from the cluster.
const maxLeaderless = 2 * time.Second

// leaderSearch decides which server one request calls next. It goes through the servers in rounds,
// each with as many attempts as there are candidates.
type leaderSearch struct {
	servers    *Servers
	known      int // the number of servers when the request began
	began      time.Time
	target     int  // the server to call, or whose reply is due
	rotation   int  // the last server that was chosen in turn, and not because a reply named it
	attempts   int  // in this round
	answered   bool // some server has answered in this round
	candidates candidates
}

func newLeaderSearch(s *Servers, known, first int) leaderSearch {
	first = min(first, known-1)
	return leaderSearch{servers: s, known: known, began: time.Now(),
		target: first, rotation: first}
}

// skip moves on to the next server after a call has failed. The late failure of a call to an
// earlier target changes nothing.
func (ls *leaderSearch) skip(failed int) {
	if failed == ls.target {
		ls.rotation = ls.servers.next(ls.rotation, ls.known, ls.candidates)
		ls.target = ls.rotation
	}
}

// roundOver reports whether this round has had all its attempts.
func (ls *leaderSearch) roundOver() bool {
	return ls.attempts >= ls.servers.roundSize(ls.known, ls.candidates)
}

// beginRound begins the next round. The client's list of voters may be out of date, and former
// servers may be members again. So the round includes them if no server has answered in the last
// round, or if the servers that answer have had no leader for a long time.
func (ls *leaderSearch) beginRound() {
	ls.candidates = votersOnly
	if !ls.answered || time.Since(ls.began) > maxLeaderless {
		ls.candidates = formerServersToo
	}
	ls.attempts, ls.answered = 0, false
}
