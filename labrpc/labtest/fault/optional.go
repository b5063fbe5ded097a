package fault

import (
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// OptionalGenerators lists the generators that [Swarm] uses only if they are named, since most
// code does not claim to survive their faults.
func OptionalGenerators() []Generator {
	return []Generator{
		{"stragglers", "some messages arrive seconds later, after several elections", stragglers},
		{"zeroed-tails", "the power fails when a file has grown without its data", zeroedTails},
		{"hung-disks", "disks stop answering, without an error", hungDisks},
		{"bit-rot", "a bit on a disk flips", bitRot},
		{"lost-disks", "a machine comes back with an empty disk, or an old backup", lostDisks},
		{"mix-ups", "disks, addresses and lists of peers are confused",
			func(r *rand.Rand, nodes []string, span time.Duration) Schedule {
				return MixUps(r, nodes, nil, span)
			}},
	}
}

// stragglers delays what a machine sends for seconds. Unlike a hold, it lets later messages pass.
func stragglers(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	if len(nodes) < 2 {
		return nil
	}
	d.again(time.Second, func(at time.Duration) {
		from := some(r, nodes, 1)
		least := d.ms(500, 4000)
		to := some(r, others(nodes, from...), 1+r.IntN(len(nodes)-1))
		d.add(at, d.ms(200, 3000), Fault{Kind: KindLink, From: from, To: to,
			Link: &labrpc.Conditions{Reorder: min(1, d.chance(0.1, 1.5)),
				ReorderBy: labrpc.Uniform(least, least+d.ms(1, 2000))}})
	})
	return d.s
}

func zeroedTails(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(time.Second, func(at time.Duration) {
		d.add(at, d.ms(200, 1500), Fault{Kind: KindCrashAtWrite, Nodes: some(r, nodes, 1),
			N: 1 + r.IntN(4), Mode: disk.Zeros})
	})
	return d.s.withinMinority(nodes)
}

func hungDisks(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(1500*time.Millisecond, func(at time.Duration) {
		d.add(at, d.ms(300, 5000), Fault{Kind: KindHangDisk, Nodes: some(r, nodes, 1)})
	})
	return d.s.withinMinority(nodes)
}

func bitRot(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(time.Second, func(at time.Duration) {
		d.add(at, d.ms(100, 1000),
			Fault{Kind: KindRot, Nodes: some(r, nodes, 1), N: 1 + r.IntN(1000)})
	})
	return d.s.withinMinority(nodes)
}

func lostDisks(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(time.Second, func(at time.Duration) {
		f := Fault{Kind: KindWipe, Nodes: some(r, nodes, 1)}
		if r.IntN(2) == 0 {
			f.Kind = KindOldDisk
			d.s = append(d.s,
				Fault{At: round(max(at/2, at-d.ms(50, 2000))), Kind: KindBackup, Nodes: f.Nodes})
		}
		d.add(at, d.ms(200, 2000), f)
	})
	return d.s.withinMinority(nodes)
}

// MixUps confuses machines with each other and with strangers, which are machines of another
// cluster of the same service, in the same order. A machine gets the disk of another, two swap
// their disks, an address leads to the wrong machine, or a list of peers is wrong.
func MixUps(r *rand.Rand, nodes, strangers []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	if len(nodes) < 2 {
		return nil
	}
	d.again(time.Second, func(at time.Duration) {
		i := r.IntN(len(nodes))
		long := d.ms(300, 3000)
		one := []string{nodes[i]}
		rest := others(nodes, nodes[i])
		other := some(r, rest, 1)
		if len(strangers) > 0 && r.IntN(2) == 0 {
			other = []string{strangers[i%len(strangers)]} // the same ID is the hardest to notice
		}
		switch r.IntN(6) {
		case 0:
			d.add(at, long, Fault{Kind: KindWrongDisk, Nodes: other, From: one})
			fallthrough
		case 1:
			d.add(at, long, Fault{Kind: KindWrongDisk, Nodes: one, From: other})
		case 2, 3, 4:
			from := some(r, rest, 1+r.IntN(len(rest)))
			d.add(at, long, Fault{Kind: KindMisroute, From: from, To: one, Nodes: other})
		case 5:
			peers := slices.Clone(nodes[:i+1+r.IntN(len(nodes)-i)])
			if len(peers) == len(nodes) {
				peers = some(r, nodes, len(nodes))
			}
			d.add(at, long, Fault{Kind: KindWrongPeers, Nodes: one, To: peers})
		}
	})
	return d.s.withinMinority(nodes)
}
