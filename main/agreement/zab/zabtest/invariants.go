package zabtest

import (
	"reflect"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/service"
	"6.824/main/agreement/zab"
)

var (
	noEpochIsPromisedTwice = checks.Add(sim.Check{
		Name:  "no epoch is promised twice",
		Kind:  contract.Safety,
		Paper: "Zab, step f.1.2",
	})
	oneLeaderPerEpoch = checks.Add(sim.Check{
		Name:  "an epoch has one established leader",
		Kind:  contract.Safety,
		Paper: "Zab, step ℓ.1.2",
	})
	epochsAreMonotonic = checks.Add(sim.Check{
		Name:  "epochs never go back",
		Kind:  contract.Safety,
		Paper: "Zab, steps f.1.2 and f.2.1",
	})
	followsPromisedLeader = checks.Add(sim.Check{
		Name:  "a replica follows only whom it has promised to",
		Kind:  contract.Safety,
		Paper: "Zab, step f.2.1",
	})
	snapshotMatchesLog = checks.Add(sim.Check{
		Name:  "a snapshot is the effect of its transactions",
		Kind:  contract.Safety,
		Paper: "Junqueira et al. 2011, PO atomic broadcast: integrity",
	})
	onlyLeaderBroadcasts = checks.Add(sim.Check{
		Name:  "only the established leader broadcasts",
		Kind:  contract.Safety,
		Paper: "Zab, step ℓ.3.1",
	})
	primaryIntegrity = checks.Add(sim.Check{
		Name:  "primary integrity",
		Kind:  contract.Safety,
		Paper: "Junqueira et al. 2011, PO atomic broadcast: primary integrity",
	})
	deliveryIntegrity = checks.Add(sim.Check{
		Name:  "integrity",
		Kind:  contract.Safety,
		Paper: "Junqueira et al. 2011, PO atomic broadcast: integrity",
	})
	globalPrimaryOrder = checks.Add(sim.Check{
		Name:  "global primary order",
		Kind:  contract.Safety,
		Paper: "Junqueira et al. 2011, PO atomic broadcast: global primary order",
	})
	localPrimaryOrder = checks.Add(sim.Check{
		Name:  "local primary order",
		Kind:  contract.Safety,
		Paper: "Junqueira et al. 2011, PO atomic broadcast: local primary order",
	})
	totalOrderAndAgreement = checks.Add(sim.Check{
		Name:  "total order and agreement",
		Kind:  contract.Safety,
		Paper: "Junqueira et al. 2011, PO atomic broadcast: total order, agreement",
	})
)

// checker checks the paper's properties on what the replicas report.
type checker struct {
	*agreetest.Cluster
	order     []zab.Txn           // all that was delivered, in the one order that there should be
	primaries map[uint64]*primary // by epoch
	latest    uint64              // epoch in which something was broadcast
	replicas  map[string]*replica
}

// primary is the leader that was established in an epoch.
type primary struct {
	name      string
	broadcast []zab.Txn
	delivered int // how many transactions it had delivered when it began to broadcast
}

// replica is what is known about a replica, across its crashes.
type replica struct {
	acceptedEpoch, currentEpoch uint64
	delivered                   int // how many of order, in this incarnation
}

func watch(c *agreetest.Cluster) {
	k := &checker{Cluster: c, primaries: map[uint64]*primary{}, replicas: map[string]*replica{}}
	for _, name := range c.Replicas {
		k.replicas[name] = &replica{}
	}
	c.OnEvent(func(e sim.Event) {
		if r := k.replicas[e.Node]; r != nil && e.Kind == trace.KindReport {
			k.check(e.Node, r, e.State)
		}
	})
}

// violate counts which checks fail, for scenarios in which some must.
func (k *checker) violate(check sim.Check, format string, args ...any) {
	k.Count(countViolations(check))
	k.Cluster.FailCheck(check, format, args...)
}

func (k *checker) check(name string, r *replica, event any) {
	switch e := event.(type) {
	case zab.Recovered:
		k.epochs(name, r, e.AcceptedEpoch, e.CurrentEpoch)
		k.unreported(name, r, e.Txns)
		k.snapshot(name, r, e.Snapshot)
	case zab.Promised:
		if e.Epoch == r.acceptedEpoch {
			k.violate(noEpochIsPromisedTwice, "%s promises epoch %d again", name, e.Epoch)
		}
		k.epochs(name, r, e.Epoch, r.currentEpoch)
	case zab.Established:
		k.Count(countEstablishedLeaders)
		if p := k.primaries[e.Epoch]; p != nil {
			k.violate(oneLeaderPerEpoch, "epoch %d has %s and %s", e.Epoch, p.name, name)
		}
		k.primaries[e.Epoch] = &primary{name: name}
	case zab.Synchronized:
		k.Count(string(e.How))
		k.epochs(name, r, r.acceptedEpoch, e.Epoch)
	case zab.Installed:
		k.snapshot(name, r, e.Snapshot)
	case zab.Broadcast:
		k.broadcast(name, r, e.Txn)
	case zab.Delivered:
		k.deliver(name, r, e.Txn)
	}
}

// epochs checks that a replica's epochs never go back, whatever happens to it.
func (k *checker) epochs(name string, r *replica, accepted, current uint64) {
	if accepted < r.acceptedEpoch || current < r.currentEpoch {
		k.violate(epochsAreMonotonic,
			"%s had promised epoch %d and followed epoch %d; now these are %d and %d",
			name, r.acceptedEpoch, r.currentEpoch, accepted, current)
	}
	if current > accepted {
		k.violate(followsPromisedLeader,
			"%s follows epoch %d but has promised epoch %d", name, current, accepted)
	}
	r.acceptedEpoch, r.currentEpoch = accepted, current
}

// snapshot checks that a snapshot is the effect of the transactions that it stands for.
func (k *checker) snapshot(name string, r *replica, s zab.Snapshot) {
	registers := service.NewRegisters()
	r.delivered = 0
	for r.delivered < len(k.order) && k.order[r.delivered].Zxid.Compare(s.Last) <= 0 {
		registers.Apply(k.order[r.delivered].Request)
		r.delivered++
	}
	want := registers.State()
	if len(want.Values)+len(s.State.Values) > 0 && !reflect.DeepEqual(want, s.State) {
		k.violate(snapshotMatchesLog, "%s%s has at %v: %v; the transactions make %v",
			contract.Difference(s.State, want), name, s.Last, s.State, want)
	}
}

// unreported notes what a replica has broadcast in its former incarnation, if it crashed just when
// that was durable.
func (k *checker) unreported(name string, r *replica, written []zab.Txn) {
	for _, t := range written {
		p := k.primaries[t.Zxid.Epoch]
		if p != nil && p.name == name && t.Zxid.Counter == uint64(len(p.broadcast))+1 {
			k.broadcast(name, r, t)
		}
	}
}

func (k *checker) broadcast(name string, r *replica, t zab.Txn) {
	p := k.primaries[t.Zxid.Epoch]
	if p == nil || p.name != name {
		k.violate(onlyLeaderBroadcasts, "%s broadcasts %v", name, t)
		return
	}
	if len(p.broadcast) == 0 {
		p.delivered = r.delivered
		k.latest = max(k.latest, t.Zxid.Epoch)
		if n := r.delivered; n < len(k.order) && k.order[n].Zxid.Epoch < t.Zxid.Epoch {
			k.integrity(t.Zxid.Epoch, p, k.order[n])
		}
	}
	p.broadcast = append(p.broadcast, t)
}

// integrity reports that a primary has missed a transaction.
func (k *checker) integrity(epoch uint64, p *primary, missed zab.Txn) {
	k.violate(primaryIntegrity, "%s, the primary of epoch %d, "+
		"broadcasts without having delivered %v, which somebody delivers", p.name, epoch, missed)
}

func (k *checker) deliver(name string, r *replica, t zab.Txn) {
	p := k.primaries[t.Zxid.Epoch]
	i := int(t.Zxid.Counter) - 1
	if p == nil || i < 0 || i >= len(p.broadcast) || !p.broadcast[i].Request.Same(t.Request) {
		k.violate(deliveryIntegrity, "%s delivers %v, which nobody has broadcast", name, t)
		return
	}
	if n := r.delivered; n > 0 && k.order[n-1].Zxid.Epoch > t.Zxid.Epoch {
		k.violate(globalPrimaryOrder,
			"%s delivers %v after %v, of a later primary", name, t, k.order[n-1])
	}
	if i > 0 && (r.delivered == 0 || k.order[r.delivered-1].Zxid != p.broadcast[i-1].Zxid) {
		k.violate(localPrimaryOrder,
			"%s delivers %v, but not right after %v, as its primary has broadcast it",
			name, t, p.broadcast[i-1])
	}
	if r.delivered < len(k.order) {
		if other := k.order[r.delivered]; other.Zxid != t.Zxid {
			k.violate(totalOrderAndAgreement, "%s delivers %v as number %d, and others deliver %v",
				name, t, r.delivered+1, other)
		}
	} else {
		k.order = append(k.order, t)
		if p := k.primaries[k.latest]; t.Zxid.Epoch < k.latest && p.delivered <= r.delivered {
			k.integrity(k.latest, p, t)
		}
	}
	r.delivered++
}
