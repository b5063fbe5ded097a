package fault

import (
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
)

// This file has the generators of network faults. A generator uses r to draw a random schedule for
// nodes, in which all faults end within span. In each generator, the first argument of
// atRandomTimes or withoutOverlap is the mean time between faults, and millis draws a duration
// from a range of milliseconds.

// meanFaultInterval is the mean time between faults for most of these generators.
const meanFaultInterval = 1500 * time.Millisecond

// recoveryTime returns a random pause of up to a second between one fault and the next.
func (b *builder) recoveryTime() time.Duration { return b.millis(0, 1000) }

// randomPartitions repeatedly splits and heals the network, as failing switches do. Most
// partitions have two groups, some have three, and a few isolate every machine.
func randomPartitions(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.withoutOverlap(meanFaultInterval, func(at time.Duration) time.Duration {
		groupCount := min(oneOf(r, 2, 2, 2, 2, 2, 3, 3, len(nodes)), len(nodes))
		groups := make([][]string, groupCount)
		for i, node := range sample(r, nodes, len(nodes)) {
			group := i // The first machines go to different groups, so that none is empty.
			if i >= groupCount {
				group = r.IntN(groupCount)
			}
			groups[group] = append(groups[group], node)
		}

		duration := b.millis(200, 3000)
		if groupCount > 1 {
			b.add(at, duration, Fault{Kind: KindPartition, Groups: groups})
		}
		return duration + b.recoveryTime()
	})
	return b.schedule
}

// bridge splits the machines into two halves, plus one machine that can reach both (Jepsen's
// "bridge"). One half can then learn of a leader in the other half, but can't receive that
// leader's messages.
func bridge(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.withoutOverlap(meanFaultInterval, func(at time.Duration) time.Duration {
		duration := b.millis(300, 4000)
		shuffled := sample(r, nodes, len(nodes))
		middle, rest := shuffled[:1], shuffled[1:]
		if len(rest) >= 2 {
			left := slices.Concat(middle, rest[:len(rest)/2])
			right := slices.Concat(middle, rest[len(rest)/2:])
			b.add(at, duration, Fault{Kind: KindPartition, Groups: [][]string{left, right}})
		}
		return duration + b.recoveryTime()
	})
	return b.schedule
}

// majorityRing arranges the machines in a ring, in which each can reach just enough neighbors to
// form its own majority (Jepsen's "majorities-ring"). Fewer than four machines get a [bridge].
func majorityRing(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	if len(nodes) < 4 {
		return bridge(r, nodes, span)
	}
	majority := len(nodes)/2 + 1
	neighborsPerSide := majority / 2

	b := builder{random: r, span: span}
	b.withoutOverlap(meanFaultInterval, func(at time.Duration) time.Duration {
		duration := b.millis(300, 4000)
		ring := sample(r, nodes, len(nodes))
		groups := make([][]string, len(ring)) // each machine with its neighbors on one side
		for i := range ring {
			for j := range neighborsPerSide + 1 {
				groups[i] = append(groups[i], ring[(i+j)%len(ring)])
			}
		}
		b.add(at, duration, Fault{Kind: KindPartition, Groups: groups})
		return duration + b.recoveryTime()
	})
	return b.schedule
}

// OneWayCuts cuts one direction of a single link, or of all links between one machine and the
// others, as a wrong firewall rule does.
func OneWayCuts(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	if len(nodes) < 2 {
		return nil
	}
	b := builder{random: r, span: span}
	b.atRandomTimes(900*time.Millisecond, func(at time.Duration) {
		pair := sample(r, nodes, 2)
		duration := b.millis(100, 3000)
		victim, peer := pair[:1], pair[1:]
		allPeers := without(nodes, victim...)

		outgoing := Fault{Kind: KindCut, From: victim, To: allPeers}
		incoming := Fault{Kind: KindCut, From: allPeers, To: victim}
		singleLink := Fault{Kind: KindCut, From: victim, To: peer}
		b.add(at, duration, oneOf(r, outgoing, incoming, singleLink, singleLink))
	})
	return b.schedule
}

// flakyLinks makes some links lose and delay messages, independently in each direction. It
// imitates a bad cable or an overloaded network.
func flakyLinks(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	if len(nodes) < 2 {
		return nil
	}
	b := builder{random: r, span: span}
	b.atRandomTimes(meanFaultInterval, func(at time.Duration) {
		duration := b.millis(300, 4000)
		for _, from := range nonEmptySubset(r, nodes) {
			to := nonEmptySubset(r, without(nodes, from))
			link := &labrpc.Conditions{
				DropRequest: b.probability(0.02, 0.4),
				DropReply:   b.probability(0.02, 0.4),
				Delay:       labrpc.Exponential(b.millis(1, 60)),
			}
			b.add(at, duration, Fault{Kind: KindLink, From: []string{from}, To: to, Link: link})
		}
	})
	return b.schedule
}

// swizzleClog blocks the links of several machines, one machine after the other, and then unblocks
// them in random order. The messages that were sent in the meantime are then delivered. This is
// FoundationDB's "swizzle", which found more bugs there than any other network fault.
func swizzleClog(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.withoutOverlap(time.Second, func(at time.Duration) time.Duration {
		victims := nonEmptySubset(r, nodes)
		begins := make([]time.Duration, len(victims))
		ends := make([]time.Duration, len(victims))
		var elapsed time.Duration
		for i := range victims {
			begins[i] = at + elapsed
			elapsed += b.millis(10, 300)
		}
		for _, i := range r.Perm(len(victims)) {
			elapsed += b.millis(10, 300)
			ends[i] = at + elapsed
		}

		for i, node := range victims {
			if begins[i] < span {
				b.add(begins[i], ends[i]-begins[i], Fault{Kind: KindHold, Nodes: []string{node}})
			}
		}
		recovery := b.millis(200, 1500)
		return elapsed + recovery
	})
	return b.schedule
}

// slowNode gives one machine's links little bandwidth and occasional long delays. It imitates a
// failing machine, which is harder to handle than a dead one.
func slowNode(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.withoutOverlap(meanFaultInterval, func(at time.Duration) time.Duration {
		duration := b.millis(500, 5000)
		usualDelay := labrpc.Exponential(b.millis(5, 30))
		longDelay := labrpc.Exponential(b.millis(100, 500))
		delay := labrpc.Bimodal(usualDelay, longDelay, b.probability(0.05, 0.3))
		victim := sample(r, nodes, 1)
		kilobytesPerSecond := 20 + r.IntN(200)
		link := &labrpc.Conditions{Delay: delay, Bandwidth: 1000 * kilobytesPerSecond, Queue: 200}
		b.add(at, duration, Fault{Kind: KindLink, Nodes: victim, Link: link})

		recovery := b.millis(0, 500)
		return duration + recovery
	})
	return b.schedule
}

// duplicates delivers some messages on all links twice, as if senders retried too early.
func duplicates(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.withoutOverlap(meanFaultInterval, func(at time.Duration) time.Duration {
		duration := b.millis(500, 5000)
		b.add(at, duration, onAllLinks(labrpc.Conditions{Duplicate: b.probability(0.05, 0.5)}))
		return duration + b.recoveryTime()
	})
	return b.schedule
}

// reorder delays some messages on all links so that later ones overtake them, as if routes
// changed.
func reorder(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	b := builder{random: r, span: span}
	b.withoutOverlap(meanFaultInterval, func(at time.Duration) time.Duration {
		duration := b.millis(500, 5000)
		b.add(at, duration, onAllLinks(labrpc.Conditions{
			Reorder:   b.probability(0.05, 0.6),
			ReorderBy: labrpc.Uniform(0, b.millis(5, 800)),
		}))
		return duration + b.recoveryTime()
	})
	return b.schedule
}

// onAllLinks returns a fault that adds the conditions c to every link.
func onAllLinks(c labrpc.Conditions) Fault {
	return Fault{Kind: KindLink, From: []string{"*"}, To: []string{"*"}, Link: &c}
}

// stragglers delays messages from one machine by seconds, and lets later messages overtake them.
func stragglers(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	if len(nodes) < 2 {
		return nil
	}
	b := builder{random: r, span: span}
	b.atRandomTimes(time.Second, func(at time.Duration) {
		from := sample(r, nodes, 1)
		minDelay := b.millis(500, 4000)
		to := nonEmptySubset(r, without(nodes, from...))
		duration := b.millis(200, 3000)
		link := &labrpc.Conditions{
			// The range exceeds 1, so that about a third of the faults delay every message.
			Reorder:   min(1, b.probability(0.1, 1.5)),
			ReorderBy: labrpc.Uniform(minDelay, minDelay+b.millis(1, 2000)),
		}
		b.add(at, duration, Fault{Kind: KindLink, From: from, To: to, Link: link})
	})
	return b.schedule
}
