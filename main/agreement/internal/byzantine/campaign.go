// Package byzantine, for suites, draws campaigns of replicas that lie, for all protocols. A
// campaign is a fault schedule like any other, so that it can be replayed, edited and shrunk. It
// has three kinds of trouble:
//
//   - twins: two copies of a replica run with one identity, and each reaches only some of the
//     others. Contradictions, double votes and lost memories come by themselves (Bano et al.,
//     "Twins: BFT Systems Made Robust", OPODIS 2021).
//   - lies: a message is almost right: one number is off by one, or one field is what it was in an
//     earlier message (Winter et al., "Randomized Testing of Byzantine Fault Tolerant Algorithms",
//     OOPSLA 2023). Some hear the lie and others don't.
//   - silence: a replica says nothing to some, or says it late.
//
// A campaign touches only the liars and their links. Other faults can be added.
//
// Protocols that trust everybody break with a single liar. The tests of this package show that of
// Raft: the cases below testdata/regressions, of which one is two leaders in a term, must go on
// failing, and "lab replay" shows them.
package byzantine

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
)

// Campaign draws what some of the replicas do within a span. The same numbers from r make the same
// campaign. Each kind of trouble is left out of about half of the campaigns, since a constant mix
// hides what only shows without one of them.
func Campaign(r *rand.Rand, replicas, liars []string, span time.Duration) fault.Schedule {
	c := campaign{r: r, span: span, replicas: replicas, liars: liars}
	on := 1 + r.IntN(7)
	if on&1 != 0 {
		c.twins()
	}
	for _, liar := range liars {
		if on&2 != 0 {
			c.lies(liar)
		}
		if on&4 != 0 {
			c.silence(liar)
		}
	}
	return c.s.Sorted()
}

// Liars draws n of the replicas, in random order.
func Liars(r *rand.Rand, replicas []string, n int) []string {
	liars := slices.Clone(replicas)
	r.Shuffle(len(liars), func(i, j int) { liars[i], liars[j] = liars[j], liars[i] })
	return liars[:n:n]
}

type campaign struct {
	r        *rand.Rand
	span     time.Duration
	replicas []string
	liars    []string
	s        fault.Schedule
}

// add adds a fault that ends within the span.
func (c *campaign) add(at, long time.Duration, f fault.Fault) {
	f.At = at.Truncate(time.Millisecond)
	f.For = max(min(long, c.span-f.At).Truncate(time.Millisecond), time.Millisecond)
	c.s = append(c.s, f)
}

// again calls f for periods of all lengths between some milliseconds and a second, one after the
// other, with pauses or without.
func (c *campaign) again(pauses bool, f func(at, long time.Duration)) {
	period := func() time.Duration {
		return time.Duration(float64(4*time.Millisecond) * math.Pow(250, c.r.Float64()))
	}
	for at := time.Duration(0); at < c.span; {
		long := period()
		f(at, long)
		if at += long; pauses {
			at += period()
		}
	}
}

// some draws some of the other replicas, at least one.
func (c *campaign) some(than string) []string {
	others := slices.DeleteFunc(slices.Clone(c.replicas), func(n string) bool { return n == than })
	return Liars(c.r, others, 1+c.r.IntN(len(others)))
}

// twins gives all liars twins. Each honest replica hears the first ones, the second ones, or both,
// and at least one hears only one of the groups. So the liars work together.
func (c *campaign) twins() {
	at := time.Duration(0) // usually, so that the two know the same
	if c.r.IntN(4) == 0 {
		at = time.Duration(c.r.Int64N(int64(c.span)))
	}
	c.add(at, c.span, fault.Fault{Kind: fault.KindTwin, Nodes: c.liars})
	var second []string
	for _, name := range c.liars {
		second = append(second, fault.TwinOf(name))
	}
	divide := func(at, long time.Duration) {
		honest := slices.DeleteFunc(slices.Clone(c.replicas),
			func(name string) bool { return slices.Contains(c.liars, name) })
		deaf := [2][]string{slices.Clone(second)} // to the first ones, to the second ones
		for i, name := range Liars(c.r, honest, len(honest)) {
			if side := c.r.IntN(3); i < 2 {
				deaf[i] = append(deaf[i], name)
			} else if side < 2 {
				deaf[side] = append(deaf[side], name)
			}
		}
		for i, twins := range [][]string{c.liars, second} {
			if len(deaf[i]) > 0 {
				c.add(at, long,
					fault.Fault{Kind: fault.KindPartition, Groups: [][]string{twins, deaf[i]}})
			}
		}
	}
	if c.r.IntN(2) == 0 {
		divide(0, c.span)
	} else {
		c.again(false, divide)
	}
}

// mostLies is about three times the number of fields in a message.
const mostLies = 60

func (c *campaign) lies(liar string) {
	c.again(true, func(at, long time.Duration) {
		c.add(at, long, fault.Fault{Kind: fault.KindLie, From: []string{liar}, To: c.some(liar),
			N: 1 + c.r.IntN(mostLies)})
	})
}

func (c *campaign) silence(liar string) {
	c.again(true, func(at, long time.Duration) {
		f := fault.Fault{From: []string{liar}, To: c.some(liar)}
		switch c.r.IntN(3) {
		case 0:
			f.Kind = fault.KindCut
		case 1:
			f.Kind = fault.KindHold
		case 2:
			late := labrpc.Exponential(time.Duration(2+c.r.IntN(20)) * time.Millisecond)
			f.Kind, f.Link = fault.KindLink, &labrpc.Conditions{Delay: late}
		}
		c.add(at, long, f)
	})
}
