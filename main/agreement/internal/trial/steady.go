package trial

import (
	"math"
	"testing"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/protocol"
)

// Steady says what a decision costs while nothing fails and one client asks.
type Steady struct {
	Decisions float64       // or blocks, if that is what the protocol decides
	Latency   time.Duration // from the request to the answer, at the client
	Chain     int           // messages in the longest causal chain from the request to the answer
	// First and Last are how many δ pass from when a request reaches a replica until the first
	// one has executed it, and until all have. Both are NaN if replicas don't say.
	First, Last float64
	Messages    float64       // between replicas, per decision, without heartbeats
	Bytes       float64       // of these messages
	Heartbeats  float64       // messages per second between replicas that no request has caused
	Busiest     float64       // messages per decision that the busiest replica sends and receives
	Block       time.Duration // between two blocks; 0 if the protocol has none

	protocol.Work // per decision

	// Waits are the times until a payment has 1, 2 … confirmations. Only proof of work has them.
	Waits []time.Duration
}

// Delays returns the latency in multiples of δ.
func (s Steady) Delays() int { return int((s.Latency + protocol.Delta/2) / protocol.Delta) }

// Throughput returns the most decisions per second if a replica needs the time perMessage to send
// a message, and also to receive one.
func (s Steady) Throughput(perMessage time.Duration) float64 {
	return float64(time.Second) / (s.Busiest * float64(perMessage))
}

// settle is how long a new cluster has before the first request, to elect a leader.
const settle = 3 * time.Second

// phases is the time over which the pauses between requests vary. With equal pauses, all requests
// would come at the same point between two heartbeats, or of an epoch. It is the longest of those
// periods: an epoch of proof of stake.
const phases = 14 * protocol.Delta

// MeasureSteady measures n replicas over some decisions.
func MeasureSteady(t *testing.T, c protocol.Protocol, n, decisions int, seed int64) (
	s Steady, err error) {
	if c.DecideOnce != nil {
		outcome := unrecorded.play(t, c, seed, func(w *sim.World) { s = measureBattle(w, c, n) })
		return s, failure(outcome)
	}
	outcome := unrecorded.run(t, c, n, seed, func(w *sim.World, cluster protocol.Cluster) {
		count := watch(w, cluster)
		executed := observe(w, c)
		client := dial(cluster, 0)
		w.Sleep(settle)
		for range 3 { // the client finds the leader
			client.ask(w, c.Patience())
			w.Sleep(settle / 10)
		}
		blocks, from, before := nextBlock(w, c, cluster), w.Now(), cluster.Work()
		count.reset()
		for i := range decisions {
			w.Sleep(protocol.Delta + phases*time.Duration(i)/time.Duration(decisions))
			count.forget()
			executed.forget()
			began := w.Now()
			client.ask(w, c.Patience())
			answered := w.Now()
			w.Sleep(settle / 10) // until all know the decision
			s.Latency += answered - began
			s.Chain = max(s.Chain, count.chain(answered))
			first, last := executed.after(began+protocol.Delta, n)
			if math.IsNaN(last) && !c.Forks {
				w.FailCheck(sim.CheckLiveness, "only %d of %d replicas have executed a request",
					len(executed.at), n)
			}
			s.First += first / float64(decisions)
			s.Last += last / float64(decisions)
		}
		s.Latency /= time.Duration(decisions)
		s.Decisions = float64(decisions)
		if blocks = nextBlock(w, c, cluster) - blocks; blocks > 0 {
			s.Decisions, s.Block = float64(blocks), (w.Now()-from)/time.Duration(blocks)
		}
		if c, ok := cluster.(interface{ Waits() []time.Duration }); ok {
			s.Waits = c.Waits()
		}
		done := cluster.Work()
		s.Work = protocol.Work{Signed: (done.Signed - before.Signed) / s.Decisions,
			Verified: (done.Verified - before.Verified) / s.Decisions,
			Hashes:   (done.Hashes - before.Hashes) / s.Decisions}
		s.Messages = float64(count.Messages) / s.Decisions
		s.Bytes = float64(count.Bytes) / s.Decisions
		s.Heartbeats = float64(count.Heartbeats) / (w.Now() - from).Seconds()
		for _, messages := range count.PerNode {
			s.Busiest = max(s.Busiest, float64(messages)/s.Decisions)
		}
		undone(w, c, cluster, false)
	})
	return s, failure(outcome)
}

// nextBlock waits until a chain grows, so that costs are those of whole blocks, and returns its
// length. It returns 0 if the cluster is no chain.
func nextBlock(w *sim.World, c protocol.Protocol, cluster protocol.Cluster) int {
	chain, ok := cluster.(protocol.Chain)
	if !ok {
		return 0
	}
	before := chain.Blocks()
	protocol.Await(w, c.Patience(), "new block", func() bool { return chain.Blocks() > before })
	return chain.Blocks()
}
