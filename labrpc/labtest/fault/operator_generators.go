package fault

import (
	"math/rand/v2"
	"slices"
	"time"
)

// This file has the generators of an operator's mistakes and of damage to disks at rest. A
// generator uses r to draw a random schedule for nodes, with about one fault per second. All
// faults end within span.

// bitRot restarts machines after flipping a random bit on their disks.
func bitRot(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	const bitChoices = 1000 // the number of values of Fault.N, which seeds the choice of the bit
	b := builder{random: r, span: span}
	b.atRandomTimes(time.Second, func(at time.Duration) {
		duration := b.millis(100, 1000)
		victim := sample(r, nodes, 1)
		b.add(at, duration, Fault{Kind: KindRot, Nodes: victim, N: 1 + r.IntN(bitChoices)})
	})
	return b.schedule.withinMinority(nodes)
}

// lostDisks restarts machines on an outdated backup or on an empty disk.
func lostDisks(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.atRandomTimes(time.Second, func(at time.Duration) {
		victim := sample(r, nodes, 1)
		loss := Fault{Kind: oneOf(r, KindOldDisk, KindWipe), Nodes: victim}
		if loss.Kind == KindOldDisk {
			backupAge := b.millis(50, 2000)
			// The lower bound keeps the backup from preceding the start of the schedule.
			backupAt := truncateToMillis(max(at/2, at-backupAge))
			b.schedule = append(b.schedule, Fault{At: backupAt, Kind: KindBackup, Nodes: victim})
		}
		duration := b.millis(200, 2000)
		b.add(at, duration, loss)
	})
	return b.schedule.withinMinority(nodes)
}

// MixUps simulates an operator who confuses machines: a machine gets the disk of another, two
// machines swap their disks, an address leads to the wrong machine, or a list of peers is wrong.
//
// strangers, which may be empty, lists the machines of another cluster of the same service, in the
// same order as nodes. The wrong disk or destination may then also belong to that other cluster.
func MixUps(r *rand.Rand, nodes, strangers []string, span time.Duration) Schedule {
	type mixUp int
	const (
		swapDisks mixUp = iota
		copyDisk
		misroute
		wrongPeers
	)
	if len(nodes) < 2 {
		return nil
	}

	b := builder{random: r, span: span}
	b.atRandomTimes(time.Second, func(at time.Duration) {
		index := r.IntN(len(nodes))
		duration := b.millis(300, 3000)
		victim := []string{nodes[index]}
		peers := without(nodes, victim...)
		other := sample(r, peers, 1)
		if len(strangers) > 0 && r.IntN(2) == 0 {
			// A mix-up with the same index in the other cluster is the hardest to detect.
			other = []string{strangers[index%len(strangers)]}
		}

		switch oneOf(r, swapDisks, copyDisk, misroute, misroute, misroute, wrongPeers) {
		case swapDisks:
			b.add(at, duration, Fault{Kind: KindWrongDisk, Nodes: other, From: victim})
			b.add(at, duration, Fault{Kind: KindWrongDisk, Nodes: victim, From: other})
		case copyDisk:
			b.add(at, duration, Fault{Kind: KindWrongDisk, Nodes: victim, From: other})
		case misroute:
			senders := nonEmptySubset(r, peers)
			b.add(at, duration, Fault{Kind: KindMisroute, From: senders, To: victim, Nodes: other})
		case wrongPeers:
			list := wrongPeerList(r, nodes, index)
			b.add(at, duration, Fault{Kind: KindWrongPeers, Nodes: victim, To: list})
		}
	})
	return b.schedule.withinMinority(nodes)
}

// wrongPeerList returns a copy of nodes that is either shuffled, or cut off somewhere after
// nodes[self].
func wrongPeerList(r *rand.Rand, nodes []string, self int) []string {
	length := self + 1 + r.IntN(len(nodes)-self)
	if length == len(nodes) { // Nothing would be cut off, so shuffle instead.
		return sample(r, nodes, len(nodes))
	}
	return slices.Clone(nodes[:length])
}
