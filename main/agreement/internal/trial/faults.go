package trial

import (
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/protocol"
)

// Crashes says what crashes do to a cluster.
type Crashes struct {
	Survived int // how many replicas can be down while the others go on deciding
	// Failover is how much longer than usual a client waits when the replica that it asks crashes.
	Failover time.Duration
}

var (
	// othersGoOn is the check that one crash too many violates.
	othersGoOn = sim.Check{Name: "the others go on", Kind: contract.Safety}

	halfIsNoQuorum = sim.Check{Name: "half is no quorum", Kind: contract.Safety}
	onlyForksUndo  = sim.Check{Name: "only a fork undoes decisions", Kind: contract.Safety}
)

// MeasureCrashes crashes one replica after the other, each time the one that the client asks,
// until there are no more decisions. The lack of decisions is the violation that ends the run.
func MeasureCrashes(t *testing.T, c protocol.Protocol, n int, seed int64, show *Recorder) (
	result Crashes, err error) {
	outcome := show.run(t, c, n, seed, func(w *sim.World, cluster protocol.Cluster) {
		count := watch(w, cluster)
		client := dial(cluster, 0)
		const warmUp, samples = 2, 3
		var usual time.Duration
		for i := range warmUp + samples {
			if latency := client.ask(w, c.Patience()); i >= warmUp {
				usual += latency / samples
			}
			w.Sleep(protocol.Delta)
		}
		asked, patience := w.Now(), client.patience()
		client.keepAsking(w)
		w.Sleep(protocol.Delta / 2) // the request is on its way to the first replica to crash
		for down := 1; down < n; down++ {
			w.Machine(count.next(w)).Crash(disk.Keep)
			crashed, limit := w.Now(), patience
			if c.Forks { // fewer nodes make fewer blocks
				limit = patience * time.Duration(n) / time.Duration(n-down)
			}
			// The first answer may have been on its way.
			if !protocol.Eventually(w, limit, func() bool { return client.since(crashed) >= 2 }) {
				w.FailCheck(othersGoOn, "%d of %d replicas are down, and for %v no new request "+
					"has been decided.", down, n, limit.Round(time.Second))
				return
			}
			result = Crashes{Survived: down, Failover: max(0, client.wait(asked)-usual)}
		}
	})
	return result, failure(outcome, othersGoOn.Name)
}

// Split is what an even partition does.
type Split struct {
	Left, Right int // decisions on both sides
	// Undone is how many decisions were taken back when the halves met again: how deep the deepest
	// reorganization went.
	Undone int
}

// MeasureSplit cuts an even number of replicas into two halves with a client each, and joins them
// again.
func MeasureSplit(t *testing.T, c protocol.Protocol, n int, seed int64) (s Split, err error) {
	outcome := unrecorded.run(t, c, n+n%2, seed, func(w *sim.World, cluster protocol.Cluster) {
		all := cluster.Replicas()
		half := len(all) / 2
		left, right := dial(cluster, 0).keepAsking(w), dial(cluster, half).keepAsking(w)
		both := func(since time.Duration, least int) func() bool {
			return func() bool { return min(left.since(since), right.since(since)) >= least }
		}
		protocol.Await(w, c.Patience(), "decision", both(0, 2))
		patience, span := max(left.patience(), right.patience()), max(left.span(), right.span())
		w.Inject(fault.Schedule{{Kind: fault.KindPartition, Groups: [][]string{
			append([]string{left.name}, all[:half]...),
			append([]string{right.name}, all[half:]...)}}})
		w.Sleep(time.Second) // let the messages in flight arrive
		cut := w.Now()
		w.Sleep(span)
		if c.Forks { // each half confirms a request that was made after the cut
			protocol.Await(w, c.Patience(), "decision in both halves", both(cut, 2))
		}
		s.Left, s.Right = left.since(cut), right.since(cut)
		if !c.Forks && s.Left+s.Right > 0 {
			w.FailCheck(halfIsNoQuorum, "the halves made %d and %d decisions",
				s.Left, s.Right)
		}
		w.Heal()
		patience = max(patience, c.Patience())
		protocol.Await(w, patience, "decision after the partition", both(w.Now(), 1))
		protocol.Await(w, patience, "last answer",
			func() bool { return left.end() && right.end() })
		s.Undone = undone(w, c, cluster, c.Forks)
	})
	return s, failure(outcome)
}

// undone returns how many decisions were taken back, once the replicas agree. The number must be
// positive after a fork, and 0 otherwise.
func undone(w *sim.World, c protocol.Protocol, cluster protocol.Cluster, forked bool) int {
	if chain, ok := cluster.(protocol.LongestChain); ok {
		protocol.Await(w, c.Patience(), "common chain", chain.Converged)
	}
	k := cluster.Undone()
	if (k > 0) != forked {
		w.FailCheck(onlyForksUndo, "%d decisions were taken back", k)
	}
	return k
}
