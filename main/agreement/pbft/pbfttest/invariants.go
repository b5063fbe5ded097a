package pbfttest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/pbft"
	"6.824/main/agreement/quorum"
)

var (
	onePreparePerNumber = checks.Add(sim.Check{
		Name:  "one request prepares with a number in a view",
		Kind:  contract.Safety,
		Paper: "PBFT §4.2",
	})
	oneCommitPerNumber = checks.Add(sim.Check{
		Name:  "one request commits with a number, in all views",
		Kind:  contract.Safety,
		Paper: "PBFT §4.5.1",
	})
	sameExecutionOrder = checks.Add(sim.Check{
		Name:  "all replicas execute the same requests in the same order",
		Kind:  contract.Safety,
		Paper: "PBFT §4.5.1",
	})
	watermarkNeedsQuorum = checks.Add(sim.Check{
		Name:  "the low watermark moves on 2f+1 equal checkpoints",
		Kind:  contract.Safety,
		Paper: "PBFT §4.3",
	})
	stableCheckpointsAreEqual = checks.Add(sim.Check{
		Name:  "stable checkpoints are equal",
		Kind:  contract.Safety,
		Paper: "PBFT §4.3",
	})
	newViewFollowsFromProofs = checks.Add(sim.Check{
		Name:  "the O of a new-view message is a function of its V",
		Kind:  contract.Safety,
		Paper: "PBFT §4.4",
	})
	newViewLeavesNoGaps = checks.Add(sim.Check{
		Name:  "a new view leaves no gaps",
		Kind:  contract.Safety,
		Paper: "PBFT §4.4",
	})
)

// checker checks what correct replicas report. Liars report nothing.
type checker struct {
	*agreetest.Cluster
	prepared  map[viewSeq]auth.Digest
	committed map[uint64]auth.Digest
	stable    map[uint64]auth.Digest
	views     map[auth.Digest]auth.Digest // O by V
	executed  map[string]uint64           // the last one, by replica; none after a restart
}

type viewSeq struct{ view, seq uint64 }

// watch checks the invariants after every event.
func watch(c *agreetest.Cluster) {
	k := &checker{c, map[viewSeq]auth.Digest{}, map[uint64]auth.Digest{},
		map[uint64]auth.Digest{}, map[auth.Digest]auth.Digest{}, map[string]uint64{}}
	for _, name := range c.Replicas {
		k.executed[name] = 0
	}
	c.OnEvent(k.see)
}

func (k *checker) see(e sim.Event) {
	if e.Kind == trace.KindRestart {
		delete(k.executed, e.Node)
	}
	switch s := e.State.(type) {
	case pbft.Prepared:
		once(k, k.prepared, viewSeq{s.View, s.Seq}, s.Digest,
			onePreparePerNumber, e.Node)
	case pbft.Committed:
		once(k, k.committed, s.Seq, s.Digest,
			oneCommitPerNumber, e.Node)
	case pbft.Executed:
		k.execute(e.Node, s)
	case pbft.Stable:
		k.checkpoint(e.Node, s.Certificate)
	case pbft.Entered:
		k.enter(e.Node, s.NewView)
	}
}

// once checks that a key always has the same value.
func once[K comparable](k *checker, seen map[K]auth.Digest, key K, d auth.Digest,
	check sim.Check, node string) {
	if was, ok := seen[key]; ok && was != d {
		k.FailCheck(check, "At %s, %v has %s, but it was %s elsewhere.", node, key, d, was)
	}
	seen[key] = d
}

// execute checks that replicas execute what has committed, in order. After a crash they begin
// again with the state that is on their disks.
func (k *checker) execute(node string, e pbft.Executed) {
	last, running := k.executed[node]
	if k.committed[e.Seq] != e.Digest || (running && e.Seq != last+1) {
		k.FailCheck(sameExecutionOrder,
			"%s has executed request %d, %s, after %d. %s has committed.",
			node, e.Seq, e.Digest, last, k.committed[e.Seq])
	}
	k.executed[node] = e.Seq
}

// checkpoint checks that a quorum has signed a checkpoint that a replica takes for stable.
func (k *checker) checkpoint(node string, c *pbft.Certificate) {
	var signers quorum.Set
	for _, m := range c.Proof {
		if m.Seq == c.Seq && m.Digest == c.Digest {
			signers.Add(m.From)
		}
	}
	if n := len(k.Replicas); signers.Len() < quorum.Byzantine(n) {
		k.FailCheck(watermarkNeedsQuorum,
			"%s takes checkpoint %d for stable, which %d of %d replicas have signed.",
			node, c.Seq, signers.Len(), n)
	}
	once(k, k.stable, c.Seq, c.Digest, stableCheckpointsAreEqual, node)
	k.Count(countStableCheckpoints)
	if last, running := k.executed[node]; running && c.Seq > last {
		k.Count(countStateTransfers)
		k.executed[node] = c.Seq
	}
}

// enter checks that replicas begin a view alike.
func (k *checker) enter(node string, m *pbft.NewView) {
	once(k, k.views, auth.DigestOf(&m.V), auth.DigestOf(&m.O),
		newViewFollowsFromProofs, node)
	for i, p := range m.O {
		if p.View != m.View || p.Seq != m.O[0].Seq+uint64(i) {
			k.FailCheck(newViewLeavesNoGaps, "%s begins view %d with %d at %d.", node, m.View,
				p.Seq, i)
		}
	}
	k.Count(countNewViews)
}
