package trial

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/protocol"
)

// Lies says how many liars a protocol tolerates.
type Lies struct {
	Stood int // the most liars that fail to give clients contradictory answers
}

// MeasureLies looks for the largest number of liars that does no harm.
func MeasureLies(t *testing.T, c protocol.Protocol, n int, seed int64) (l Lies, err error) {
	l.Stood = border(c.Lies(n), n, func(liars int) (harm bool) {
		if err == nil {
			harm, err = Deceived(t, c, n, liars, seed, nil)
		}
		return harm
	})
	return l, err
}

// border returns the largest number of liars among n that does no harm. It begins with a guess,
// and tries one fewer or one more until it knows both sides of the border.
func border(guess, n int, harm func(liars int) bool) int {
	if guess == 0 || !harm(guess) {
		for guess+1 < n && !harm(guess+1) {
			guess++
		}
		return guess
	}
	for guess--; guess > 0 && harm(guess); {
		guess--
	}
	return guess
}

// Deceived reports whether this many liars succeed with one of the protocol's own attacks or, if
// it has none, with [twoStories] or [falseAnswers]. If they do, show has the run.
func Deceived(t *testing.T, c protocol.Protocol, n, liars int, seed int64, show *Recorder) (
	bool, error) {
	attacks := c.Attacks
	if attacks == nil {
		attacks = []protocol.Attack{
			func(w *sim.World, n, liars int) { twoStories(w, c.Boot(w, n), liars) },
			func(w *sim.World, n, liars int) { falseAnswers(w, c.Boot(w, n), liars) },
		}
	}
	attempts := int64(1)
	if c.Forks && 2*liars == n { // equal sides win every other race, however long it is
		attempts = 20
	}
	for attempt := range attempts {
		for _, attack := range attacks {
			outcome := show.play(t, c, (seed-1)*attempts+attempt+1,
				func(w *sim.World) { attack(w, n, liars) })
			if err := failure(outcome, protocol.Safety...); err != nil {
				return false, err
			}
			if outcome.Violation != nil {
				return true, nil
			}
		}
	}
	return false, nil
}

// enough is how long liars try.
const enough = 5 * time.Second

// twoStories gives the first replicas twins with the same identity (Bano et al. 2020). Half of the
// honest replicas and one client hear only the originals, and the others hear only the twins. Each
// copy follows the protocol, but together they vote twice.
func twoStories(w *sim.World, cluster protocol.Cluster, liars int) {
	all := cluster.Replicas()
	sides := [2][]string{slices.Clone(all[:liars])}
	for _, name := range all[:liars] {
		sides[1] = append(sides[1], fault.TwinOf(name))
	}
	for i, name := range all[liars:] {
		sides[i%2] = append(sides[i%2], name)
	}
	for i := range sides {
		sides[i] = append(sides[i], clientName(i))
	}
	w.Inject(fault.Schedule{{Kind: fault.KindTwin, Nodes: all[:liars]},
		{Kind: fault.KindPartition, Groups: sides[:]}})
	w.Sleep(time.Millisecond)
	for i := range sides {
		dial(cluster, i).keepAsking(w)
	}
	w.Sleep(enough)
}

// falseAnswers makes the replica that the client asks lie, and others with it. What they tell the
// client is wrong in one place, and later in another one.
func falseAnswers(w *sim.World, cluster protocol.Cluster, liars int) {
	const places = 24 // more than three for each field of an answer
	count := watch(w, cluster)
	decided := dial(cluster, 0).keepAsking(w)
	protocol.Await(w, enough, "decision", func() bool { return decided.since(0) >= 5 })
	each := max(enough/places, 2*decided.average()) // time for an answer, however slow
	all := cluster.Replicas()
	first := max(0, slices.Index(all, count.asked))
	all = slices.Concat(all[first:], all[:first])
	names := all[:liars]
	// A client believes the first answers that agree, so the honest ones are delayed.
	lies := fault.Schedule{{Kind: fault.KindLink, From: all[liars:], To: []string{decided.name},
		Link: &labrpc.Conditions{Delay: labrpc.Constant(3 * protocol.Delta)}}}
	for i := range places {
		lies = append(lies, fault.Fault{Kind: fault.KindLie, At: time.Duration(i) * each,
			For: each, From: names, To: []string{decided.name}, N: i + 1})
	}
	w.Inject(lies)
	w.AtLeast(fault.HitCounter(fault.KindLie), 1)
	w.Sleep(places * each)
}
