package fault

import (
	"math/rand/v2"
	"slices"
)

// A leaderFault is one of the ways in which [Strike] disrupts a leader.
type leaderFault int

const (
	leaderCrashes            leaderFault = iota
	leaderCrashesAtWrite                 // the leader crashes during one of its next writes
	leaderPauses                         // the leader is suspended
	leaderInMinority                     // the leader keeps too few followers to commit
	leaderReceivesNothing                // the leader can send to its followers, but not receive
	leaderReachesOneFollower             // new entries get to at most one follower
	leaderMessagesHeld                   // the leader's messages are delayed until the fault ends
	leaderLosesClients                   // the leader keeps its followers, but loses its clients
)

// leaderFaults lists the choices of [Strike]. A crash is twice as likely as each other choice.
var leaderFaults = []leaderFault{
	leaderCrashes, leaderCrashes, leaderCrashesAtWrite, leaderPauses, leaderInMinority,
	leaderReceivesNothing, leaderReachesOneFollower, leaderMessagesHeld, leaderLosesClients,
}

// Strike returns a random fault that disrupts the leader of nodes: a crash, a pause, or the loss
// of some of its links. The fault begins at once, and lasts from 0.1 to 1.5 seconds.
func Strike(r *rand.Rand, nodes []string, leader string) Fault {
	b := builder{random: r}
	duration := b.millis(100, 1500)
	victim := []string{leader}
	followers := without(nodes, leader)
	choice := leaderCrashes
	if len(followers) > 0 {
		choice = oneOf(r, leaderFaults...)
	}

	var f Fault
	switch choice {
	case leaderCrashes:
		f = Fault{Kind: KindCrash, Nodes: victim, Mode: b.crashMode()}
	case leaderCrashesAtWrite:
		const maxWritesUntilCrash = 3
		f = Fault{Kind: KindCrashAtWrite, Nodes: victim, Mode: b.crashMode()}
		f.N = 1 + r.IntN(maxWritesUntilCrash)
	case leaderPauses:
		f = Fault{Kind: KindPause, Nodes: victim}
	case leaderInMinority:
		reachable := sample(r, followers, r.IntN(minority(len(nodes))))
		groups := [][]string{slices.Concat(victim, reachable), without(followers, reachable...)}
		f = Fault{Kind: KindPartition, Groups: groups}
	case leaderReceivesNothing:
		f = Fault{Kind: KindCut, From: followers, To: victim}
	case leaderReachesOneFollower:
		unreachable := sample(r, followers, max(1, len(followers)-1))
		f = Fault{Kind: KindCut, From: victim, To: unreachable}
	case leaderMessagesHeld:
		f = Fault{Kind: KindHold, From: victim, To: followers}
	case leaderLosesClients:
		f = Fault{Kind: KindClients, Nodes: victim}
	}
	f.For = duration
	return f
}
