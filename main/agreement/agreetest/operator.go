package agreetest

import (
	"errors"
	"slices"
	"time"

	"6.824/labgob/wal"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/step"
)

// Named is the ability to run in a named cluster: see [step.Config].
const Named labtest.Ability = "named cluster"

var operatorSwarm = Scenario{Name: "TestOperatorSwarm", Seeds: 2, Needs: []labtest.Ability{Named},
	Doc: "disks rot or are wiped, and the disks and addresses of two clusters are confused",
	Run: func(c *Cluster) {
		const span = 2 * time.Second
		l := c.Load(Load{Clients: 2, Reads: 0.3})
		theirs := c.other.Load(Load{Clients: 1})
		c.Inject(fault.Swarm(c.Rand, c.Replicas, span, "bit-rot", "lost-disks", "zeroed-tails",
			"random-partitions", "stragglers"))
		c.Inject(fault.MixUps(c.Rand, c.Replicas, c.other.Replicas, span))
		i := c.Rand.IntN(len(c.Replicas))
		c.Inject(fault.Schedule{{Kind: fault.KindMisroute, At: span / 4, For: span / 2,
			From: c.other.Replicas, To: c.other.Replicas[i : i+1],
			Nodes: c.Replicas[i : i+1]}})
		c.AtLeastInTen(fault.HitCounter(fault.KindMisroute), 1)
		c.Sleep(span)
		theirs.Stop()
		c.Recover(l)
	}}

// startOtherCluster names the cluster, and starts another one that is not checked. It even has the
// same keys.
func (c *Cluster) startOtherCluster() {
	c.cluster = "ours"
	c.other = &Cluster{World: c.World, im: c.im, cluster: "theirs", clients: firstOtherClient}
	for _, name := range c.Replicas {
		c.other.Replicas = append(c.other.Replicas, "other-"+name)
	}
	c.other.start(func(p *Peer) { p.Observe = nil })
	// An outdated disk is noticed only if a witness speaks first.
	c.Permit(func(f fault.Fault, _ string) bool { return f.Kind != fault.KindOldDisk })
}

// firstOtherClient is the number of the other cluster's first client.
const firstOtherClient = 50

// mayRefuse reports whether an operator's mistake explains why a replica does not start.
func (c *Cluster) mayRefuse(name string, err error) bool {
	var corrupt *wal.CorruptError
	return slices.ContainsFunc(c.Injected(), func(f fault.Fault) bool {
		if !fault.Among(f.Nodes, name) {
			return false
		}
		switch f.Kind {
		case fault.KindWrongPeers, fault.KindWrongDisk:
			return true
		case fault.KindRot:
			return errors.As(err, &corrupt)
		case fault.KindWipe:
			return errors.Is(err, step.ErrLostState)
		}
		return false
	})
}

// serveNothing drops the envelopes for a replica that has refused to start.
func serveNothing(p *sim.Process) {
	type Replica struct{ sink } // the name of the service
	p.Serve(Replica{})
}

type sink struct{}

func (sink) Envelope(*step.Envelope) {}

// peer returns what a replica is started with. A fault may give it a wrong list of peers.
func (c *Cluster) peer(p *sim.Process, id step.ID) Peer {
	view := &Cluster{World: c.World, Replicas: p.Peers(c.Replicas), cluster: c.cluster}
	return Peer{Config: view.machine(p, id), Replicas: len(view.Replicas), Process: p,
		tally: &c.Tally}
}
