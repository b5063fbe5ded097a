package rsmtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// Forgotten makes a client write while the servers drop its session. write performs the client's
// nth write, counted from 0; each round has two. The second request may arrive twice, and between
// its copies others write so much that the session is dropped. The answer to the first copy is
// later than that to the second, which says that the session is unknown. So the client can't know
// that its request was executed.
func Forgotten(w *sim.World, rounds int, client string, servers []string, write func(n int),
	others func()) {
	const between = 300 * time.Millisecond
	me := []string{client}
	copies := labrpc.Bimodal(labrpc.Constant(2*time.Millisecond), labrpc.Constant(between), 0.5)
	doubled := fault.Schedule{
		{Kind: fault.KindLink, For: 4 * time.Millisecond, From: me, To: servers,
			Link: &labrpc.Conditions{Duplicate: 1, Delay: copies}},
		{Kind: fault.KindLink, For: between / 2, From: servers, To: me,
			Link: &labrpc.Conditions{Delay: labrpc.Constant(3 * between)}},
	}
	for round := range rounds {
		write(2 * round) // now the client has a session
		w.Inject(doubled)
		w.Sleep(time.Millisecond)
		ended := w.Go(client, func(*sim.Actor) { write(2*round + 1) })
		w.Sleep(between / 10)
		others()
		w.Eventually(time.Minute, ended)
	}
}

// Late returns a fault that delays a share of the clients' requests to some servers by the times
// that late draws, and duplicates another share.
func Late(servers []string, late labrpc.Dist, share, twice float64) fault.Schedule {
	delay := labrpc.Bimodal(labrpc.Uniform(0, 3*time.Millisecond), late, share)
	return fault.Schedule{{Kind: fault.KindLink, From: []string{"client*"}, To: servers,
		Link: &labrpc.Conditions{Duplicate: twice, Delay: delay}}}
}
