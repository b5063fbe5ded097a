package fault

import (
	"math/rand/v2"
	"slices"
)

// quorumKind defines the fault that heals only a quorum of the machines, and shields those
// machines from other faults. It imitates the liveness phase of TigerBeetle's simulator. Healing
// all machines would hide bugs in which a faulty minority keeps a healthy majority from making
// progress.
var quorumKind = &kind{
	doc: "these nodes, the links among them and all links of clients are healed, " +
		"and the faults elsewhere stay active; all faults stop at the end",
	fields: []fieldUse{required(fieldNodes)},
	begin:  (*Active).healQuorumMember,
}

// healQuorumMember undoes the effects of the active faults on one machine of a quorum.
func (a *Active) healQuorumMember(quorum *Fault, node string) {
	a.stage.Count(HitCounter(quorum.Kind))
	for _, f := range a.snapshot() {
		if f.spec.end != nil && Among(f.Nodes, node) {
			f.spec.end(a, f.Fault, node)
		}
	}
}

// Quorum returns the machines that active faults of [KindQuorum] shield, or nil if there are none.
func (a *Active) Quorum() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.quorumLocked()
}

// quorumLocked is like [Active.Quorum], but the caller must hold a.mu.
func (a *Active) quorumLocked() []string {
	var names []string
	for _, f := range a.faults {
		if f.Kind == KindQuorum {
			names = append(names, f.Nodes...)
		}
	}
	return names
}

// isShielded reports whether a link is exempt from faults. quorum lists the shielded machines, and
// is nil if no quorum fault is active. During such a fault, the links within the quorum and all
// clients' links are exempt.
func isShielded(quorum []string, from, to string) bool {
	if quorum == nil {
		return false
	}
	if IsClient(from) || IsClient(to) {
		return true
	}
	return Among(quorum, from) && Among(quorum, to)
}

// OnlyQuorum returns a random schedule for testing liveness. The schedule begins at once and lasts
// until World.Heal. It heals the machines in quorum. The other nodes keep their faults, and most
// of them also crash, or lose their links in one direction or both.
func OnlyQuorum(r *rand.Rand, nodes, quorum []string) Schedule {
	schedule := Schedule{{Kind: KindQuorum, Nodes: slices.Clone(quorum)}}
	for _, node := range without(nodes, quorum...) {
		victim := []string{node}
		peers := without(nodes, node)
		cutsOnlySomeLinks := r.IntN(3) == 0
		if cutsOnlySomeLinks && len(peers) > 0 {
			peers = nonEmptySubset(r, peers)
		}

		cutIncoming := Fault{Kind: KindCut, From: peers, To: victim}
		cutOutgoing := Fault{Kind: KindCut, From: victim, To: peers}
		crash := Fault{Kind: KindCrash, Nodes: victim}
		choices := []Schedule{
			{},
			{cutIncoming}, {cutIncoming}, // twice as likely as each other choice
			{cutOutgoing},
			{cutIncoming, cutOutgoing},
			{crash},
		}
		schedule = append(schedule, oneOf(r, choices...)...)
	}
	return schedule
}
