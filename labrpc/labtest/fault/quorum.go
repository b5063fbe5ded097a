package fault

import (
	"math/rand/v2"
	"slices"
)

// quorumKind is the liveness phase of TigerBeetle's simulator. Healing everything would hide bugs
// in which a broken minority keeps a healthy majority from making progress.
var quorumKind = &kind{
	doc: "these nodes, the links among them and all links of clients are healed, while other " +
		"faults outlast their time; at the end all faults end",
	fields: "nodes",
	begin: func(a *Active, f *Fault, node string) {
		a.stage.Count(HitCounter(f.Kind))
		for _, other := range a.all() {
			if end := kinds[other.Kind].end; end != nil && Among(other.Nodes, node) {
				end(a, other.Fault, node)
			}
		}
	},
}

// Quorum returns the names in the active faults of the kind "quorum", nil if there is none.
func (a *Active) Quorum() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.quorum()
}

// quorum is Quorum with a.mu held.
func (a *Active) quorum() (names []string) {
	for _, f := range a.faults {
		if f.Kind == KindQuorum {
			names = append(names, f.Nodes...)
		}
	}
	return names
}

// healed reports whether a quorum, which may be nil, shields a link from faults.
func healed(quorum []string, from, to string) bool {
	return quorum != nil &&
		(IsClient(from) || IsClient(to) || (Among(quorum, from) && Among(quorum, to)))
}

// OnlyQuorum draws a liveness phase, which begins at once and lasts until World.Heal. The machines
// of quorum are healed. Each other one of nodes keeps its faults, and most get one more: they are
// down, deaf, mute, or cut off from some machines in one direction or both.
func OnlyQuorum(r *rand.Rand, nodes, quorum []string) Schedule {
	s := Schedule{{Kind: KindQuorum, Nodes: slices.Clone(quorum)}}
	for _, node := range others(nodes, quorum...) {
		one := []string{node}
		peers := others(nodes, node)
		if r.IntN(3) == 0 && len(peers) > 0 {
			peers = some(r, peers, 1+r.IntN(len(peers)))
		}
		deaf := Fault{Kind: KindCut, From: peers, To: one}
		mute := Fault{Kind: KindCut, From: one, To: peers}
		choices := []Schedule{
			nil, {deaf}, {deaf}, {mute}, {deaf, mute}, {{Kind: KindCrash, Nodes: one}},
		}
		s = append(s, choices[r.IntN(len(choices))]...)
	}
	return s
}
