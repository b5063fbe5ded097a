package fault

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// Generator draws schedules of one kind of trouble.
type Generator struct {
	Name string
	Doc  string // the real-world trouble that it imitates, in a line
	// Draw draws a schedule for these machines; the same numbers from r make the same schedule.
	// Every fault ends within span, and a majority always stays up.
	Draw func(r *rand.Rand, nodes []string, span time.Duration) Schedule
}

// Generators lists the generators that [Swarm] uses by default. See also [OptionalGenerators].
func Generators() []Generator {
	return []Generator{
		{"churn",
			"machines crash at random and come back, with their last writes kept, lost or torn",
			Churn},
		{"rolling-restarts", "one machine after the other is restarted, as in an upgrade",
			RollingRestarts},
		{"random-partitions",
			"the network splits into groups that don't hear each other, as when a switch fails",
			randomPartitions},
		{"bridge",
			"two halves of the network don't hear each other, and one machine hears both",
			bridge},
		{"majority-ring", "every machine hears a majority, each a different one", majorityRing},
		{"one-way-cuts",
			"messages get through in one direction only, as with a wrong firewall rule",
			OneWayCuts},
		{"flaky-links",
			"some links lose messages and are slow, as with a bad cable or an overloaded network",
			flakyLinks},
		{"swizzle-clog",
			"links clog one by one and clear in another order, with everything sent meanwhile",
			swizzleClog},
		{"slow-node",
			"one machine hears and answers late, as if it was about to die", slowNode},
		{"disk-faults", "disks are slow, fail writes, or lose power in the middle of one",
			DiskFaults},
		{"clock-skew", "clocks run fast or slow", clockSkew},
		{"pauses",
			"machines stop for a while without noticing, as in a long garbage collection", pauses},
		{"duplicates", "messages arrive twice, as when a sender retries too early", duplicates},
		{"reorder", "messages overtake each other, as when routes change", reorder},
	}
}

// draw collects a schedule.
type draw struct {
	r    *rand.Rand
	span time.Duration
	s    Schedule
}

// again calls f at random times within the span, every mean on average and at least once.
func (d *draw) again(mean time.Duration, f func(at time.Duration)) {
	at := d.exp(min(mean, d.span/2))
	for {
		f(min(at, d.span*9/10))
		at += d.exp(mean)
		if at >= d.span {
			return
		}
	}
}

// inTurn is again for faults that must not overlap: f returns how long its fault lasts.
func (d *draw) inTurn(mean time.Duration, f func(at time.Duration) time.Duration) {
	free := time.Duration(0)
	d.again(mean, func(at time.Duration) {
		if at >= free {
			free = at + f(at)
		}
	})
}

// add adds faults that begin at at and last for long, but end within the span.
func (d *draw) add(at, long time.Duration, faults ...Fault) {
	for _, f := range faults {
		f.At = round(at)
		f.For = max(round(min(long, d.span-f.At)), time.Millisecond)
		d.s = append(d.s, f)
	}
}

// round keeps schedules readable.
func round(t time.Duration) time.Duration { return t.Truncate(time.Millisecond) }

func (d *draw) exp(mean time.Duration) time.Duration {
	return time.Millisecond + time.Duration(d.r.ExpFloat64()*float64(mean))
}

// ms draws a time between lo and hi milliseconds.
func (d *draw) ms(lo, hi int) time.Duration {
	return time.Duration(lo+d.r.IntN(hi-lo+1)) * time.Millisecond
}

// chance draws a number between lo and hi, in hundredths.
func (d *draw) chance(lo, hi float64) float64 {
	return math.Round(100*(lo+(hi-lo)*d.r.Float64())) / 100
}

func (d *draw) mode() disk.CrashMode {
	return []disk.CrashMode{disk.Keep, disk.Lose, disk.Torn}[d.r.IntN(3)]
}

// some draws n names, in random order.
func some(r *rand.Rand, from []string, n int) []string {
	names := slices.Clone(from)
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names[:n:n]
}

// others returns the names without some.
func others(names []string, not ...string) []string {
	return slices.DeleteFunc(slices.Clone(names),
		func(n string) bool { return slices.Contains(not, n) })
}

// minority is how many of n machines may be down at a time. Of one or two it is one, though the
// rest is no majority.
func minority(n int) int { return max(1, (n-1)/2) }

// withinMinority removes faults that would leave more than a minority of the machines down, paused
// or without a disk at a time.
func (s Schedule) withinMinority(nodes []string) Schedule {
	until := map[string]time.Duration{}
	return slices.DeleteFunc(s.Sorted(), func(f Fault) bool {
		switch f.Kind {
		case KindCrash, KindRestart, KindPause, KindCrashAtWrite, KindFailWrites, KindHangDisk,
			KindWipe, KindOldDisk, KindRot, KindWrongDisk, KindWrongPeers:
		default:
			return false
		}
		down := 0
		for _, n := range nodes {
			if Among(f.Nodes, n) || until[n] > f.At {
				down++
			}
		}
		if down > minority(len(nodes)) {
			return true
		}
		for _, n := range nodes {
			if Among(f.Nodes, n) {
				end := f.At + f.For
				if f.For == 0 && f.Kind != KindRestart {
					end = math.MaxInt64
				}
				until[n] = max(until[n], end)
			}
		}
		return false
	})
}

// Churn crashes machines at random and restarts them, a minority at a time, as always happens in a
// large fleet. Their disks keep, lose or tear unsynced writes.
func Churn(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(1200*time.Millisecond, func(at time.Duration) {
		d.add(at, d.ms(50, 2000), Fault{Kind: KindCrash, Nodes: some(r, nodes, 1), Mode: d.mode()})
	})
	return d.s.withinMinority(nodes)
}

// RollingRestarts restarts the machines one after the other, each once: an upgrade.
func RollingRestarts(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	turn := span / time.Duration(len(nodes)+1)
	for i, n := range some(r, nodes, len(nodes)) {
		at := turn * time.Duration(i+1)
		d.add(at, min(d.ms(50, 1000), turn*3/4),
			Fault{Kind: KindCrash, Nodes: []string{n}, Mode: disk.Keep})
	}
	return d.s.withinMinority(nodes)
}

// randomPartitions splits the network into two or three groups, or isolates every machine, heals
// it, and splits it elsewhere: failing switches.
func randomPartitions(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.inTurn(1500*time.Millisecond, func(at time.Duration) time.Duration {
		count := []int{2, 2, 2, 2, 2, 3, 3, len(nodes)}[r.IntN(8)]
		count = min(max(count, 2), len(nodes))
		groups := make([][]string, count)
		for i, n := range some(r, nodes, len(nodes)) {
			g := i // one for each
			if i >= count {
				g = r.IntN(count)
			}
			groups[g] = append(groups[g], n)
		}
		long := d.ms(200, 3000)
		if count > 1 {
			d.add(at, long, Fault{Kind: KindPartition, Groups: groups})
		}
		return long + d.ms(0, 1000)
	})
	return d.s
}

// bridge cuts the machines into two halves and one machine that hears both (Jepsen's "bridge"). So
// one half learns of the other's leader but can't follow it.
func bridge(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.inTurn(1500*time.Millisecond, func(at time.Duration) time.Duration {
		long := d.ms(300, 4000)
		all := some(r, nodes, len(nodes))
		if bridge, rest := all[0], all[1:]; len(rest) >= 2 {
			half := len(rest) / 2
			d.add(at, long, Fault{Kind: KindPartition, Groups: [][]string{
				append([]string{bridge}, rest[:half]...),
				append([]string{bridge}, rest[half:]...)}})
		}
		return long + d.ms(0, 1000)
	})
	return d.s
}

// majorityRing puts the machines on a ring where each hears just enough neighbours for a majority,
// a different one for each (Jepsen's "majorities-ring"). Fewer than four machines get a bridge.
func majorityRing(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	if len(nodes) < 4 {
		return bridge(r, nodes, span)
	}
	d := draw{r: r, span: span}
	reach := (len(nodes)/2 + 1) / 2 // on either side; with the node itself 2·reach+1, a majority
	d.inTurn(1500*time.Millisecond, func(at time.Duration) time.Duration {
		long := d.ms(300, 4000)
		ring := some(r, nodes, len(nodes))
		groups := make([][]string, len(ring))
		for i := range ring {
			for j := range reach + 1 {
				groups[i] = append(groups[i], ring[(i+j)%len(ring)])
			}
		}
		d.add(at, long, Fault{Kind: KindPartition, Groups: groups})
		return long + d.ms(0, 1000)
	})
	return d.s
}

// OneWayCuts cuts links in one direction, or makes a machine mute or deaf: a wrong firewall rule,
// half a cable.
func OneWayCuts(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	if len(nodes) < 2 {
		return nil
	}
	d.again(900*time.Millisecond, func(at time.Duration) {
		two := some(r, nodes, 2)
		long := d.ms(100, 3000)
		one := two[:1]
		rest := others(nodes, two[0])
		switch r.IntN(4) {
		case 0:
			d.add(at, long, Fault{Kind: KindCut, From: one, To: rest})
		case 1:
			d.add(at, long, Fault{Kind: KindCut, From: rest, To: one})
		default:
			d.add(at, long, Fault{Kind: KindCut, From: one, To: two[1:]})
		}
	})
	return d.s
}

// flakyLinks makes some links lose messages and delay them with a long tail, each direction on its
// own: a bad cable, an overloaded network.
func flakyLinks(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	if len(nodes) < 2 {
		return nil
	}
	d.again(1500*time.Millisecond, func(at time.Duration) {
		long := d.ms(300, 4000)
		for _, from := range some(r, nodes, 1+r.IntN(len(nodes))) {
			to := some(r, others(nodes, from), 1+r.IntN(len(nodes)-1))
			d.add(at, long, Fault{Kind: KindLink, From: []string{from}, To: to,
				Link: &labrpc.Conditions{
					DropRequest: d.chance(0.02, 0.4), DropReply: d.chance(0.02, 0.4),
					Delay: labrpc.Exponential(d.ms(1, 60)),
				}})
		}
	})
	return d.s
}

// swizzleClog clogs the links of random machines one after the other and releases them in another
// order, with everything that was sent meanwhile (FoundationDB's "swizzle", which found more bugs
// there than any other network fault).
func swizzleClog(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.inTurn(time.Second, func(at time.Duration) time.Duration {
		set := some(r, nodes, 1+r.IntN(len(nodes)))
		var last time.Duration
		begins := make([]time.Duration, len(set))
		ends := make([]time.Duration, len(set))
		for i := range set {
			begins[i], last = at+last, last+d.ms(10, 300)
		}
		for _, i := range r.Perm(len(set)) {
			last += d.ms(10, 300)
			ends[i] = at + last
		}
		for i, n := range set {
			if begins[i] < span {
				d.add(begins[i], ends[i]-begins[i], Fault{Kind: KindHold, Nodes: []string{n}})
			}
		}
		return last + d.ms(200, 1500)
	})
	return d.s
}

// slowNode gives one machine's links a long tail of delays and little bandwidth: a machine that is
// about to die, which is worse than a dead one.
func slowNode(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.inTurn(1500*time.Millisecond, func(at time.Duration) time.Duration {
		long := d.ms(500, 5000)
		tail := labrpc.Bimodal(labrpc.Exponential(d.ms(5, 30)), labrpc.Exponential(d.ms(100, 500)),
			d.chance(0.05, 0.3))
		d.add(at, long, Fault{Kind: KindLink, Nodes: some(r, nodes, 1),
			Link: &labrpc.Conditions{Delay: tail, Bandwidth: 1000 * (20 + r.IntN(200)),
				Queue: 200}})
		return long + d.ms(0, 500)
	})
	return d.s
}

// DiskFaults makes disks slow, fails writes, and cuts the power in the middle of one, at a
// minority of the machines at a time.
func DiskFaults(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(800*time.Millisecond, func(at time.Duration) {
		one := some(r, nodes, 1)
		long := d.ms(200, 2500)
		switch r.IntN(4) {
		case 0:
			d.add(at, long, Fault{Kind: KindSlowDisk, Nodes: one,
				Latency: labrpc.Exponential(d.ms(1, 100))})
		case 1:
			d.add(at, long, Fault{Kind: KindFailWrites, Nodes: one, N: 1 + r.IntN(3)})
		default:
			d.add(at, long, Fault{Kind: KindCrashAtWrite, Nodes: one, N: 1 + r.IntN(8),
				Mode: d.mode()})
		}
	})
	return d.s.withinMinority(nodes)
}

// clockSkew makes clocks run between 0.7 and 1.4 times as fast as they should, sometimes between
// half and twice. Real clocks are better, but they drift for years, and a run takes seconds.
func clockSkew(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(1200*time.Millisecond, func(at time.Duration) {
		widest := 1.4
		if r.IntN(4) == 0 {
			widest = 2
		}
		pace := math.Pow(widest, 2*r.Float64()-1)
		d.add(at, d.ms(500, 6000),
			Fault{Kind: KindSkew, Nodes: some(r, nodes, 1), Pace: math.Round(100*pace) / 100})
	})
	return d.s
}

// pauses stops machines for a while, a minority at a time, often for longer than an election
// timeout: garbage collection, live migration of a virtual machine, a closed laptop.
func pauses(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.again(1200*time.Millisecond, func(at time.Duration) {
		d.add(at, d.ms(20, 2500), Fault{Kind: KindPause, Nodes: some(r, nodes, 1)})
	})
	return d.s.withinMinority(nodes)
}

// duplicates delivers some messages of all links twice: senders that retry too early.
func duplicates(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.inTurn(1500*time.Millisecond, func(at time.Duration) time.Duration {
		long := d.ms(500, 5000)
		d.add(at, long, Fault{Kind: KindLink, From: []string{"*"}, To: []string{"*"},
			Link: &labrpc.Conditions{Duplicate: d.chance(0.05, 0.5)}})
		return long + d.ms(0, 1000)
	})
	return d.s
}

// reorder holds back some messages of all links, so that later ones overtake them: changing
// routes.
func reorder(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	d := draw{r: r, span: span}
	d.inTurn(1500*time.Millisecond, func(at time.Duration) time.Duration {
		long := d.ms(500, 5000)
		d.add(at, long, Fault{Kind: KindLink, From: []string{"*"}, To: []string{"*"},
			Link: &labrpc.Conditions{Reorder: d.chance(0.05, 0.6),
				ReorderBy: labrpc.Uniform(0, d.ms(5, 800))}})
		return long + d.ms(0, 1000)
	})
	return d.s
}

// GeneratorNames lists the names of the built-in generators.
func GeneratorNames() []string {
	var names []string
	for _, g := range Generators() {
		names = append(names, g.Name)
	}
	return names
}

// generatorOf returns the generator of that name.
func generatorOf(name string) (Generator, error) {
	var names []string
	for _, g := range append(Generators(), OptionalGenerators()...) {
		if g.Name == name {
			return g, nil
		}
		names = append(names, g.Name)
	}
	return Generator{}, fmt.Errorf("fault: there is no generator %q, only %q", name, names)
}
