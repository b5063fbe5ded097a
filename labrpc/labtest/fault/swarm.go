package fault

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"
)

// Swarm mixes generators by name (see [Generators]; all of them if none is named). Each draw turns
// about half of them off and drops a random share of the others' faults. A constant mix of
// everything hides bugs that only show where some trouble is absent: this is swarm testing (Groce
// et al., ISSTA 2012). A majority of the machines always stays up. An unknown name is a panic.
func Swarm(r *rand.Rand, nodes []string, span time.Duration, generators ...string) Schedule {
	all := Generators()
	if len(generators) > 0 {
		all = all[:0]
		for _, name := range generators {
			g, err := generatorOf(name)
			if err != nil {
				panic(err)
			}
			all = append(all, g)
		}
	}
	// each generator has a stream of its own, so that it draws the same in any mix
	key := r.Uint64()
	streams := make([]*rand.Rand, len(all))
	on := make([]bool, len(all))
	for i, g := range all {
		streams[i] = rand.New(rand.NewPCG(key, hash(g.Name)))
		on[i] = streams[i].IntN(2) == 0
	}
	if len(all) > 0 && !slices.Contains(on, true) {
		on[r.IntN(len(all))] = true
	}
	var s Schedule
	for i, g := range all {
		if !on[i] {
			continue
		}
		share := 0.2 + 0.8*streams[i].Float64()
		for _, f := range g.Draw(streams[i], nodes, span) {
			if stays := streams[i].Float64() < share; stays || len(s) == 0 {
				s = append(s, f)
			}
		}
	}
	return s.withinMinority(nodes)
}

// VariedSwarm is [Swarm] with a density that is drawn, too: between all of the faults and one in
// sparsest. The generators spread a number of faults over a span, so this draws them for a longer
// one, and keeps those that begin within span.
func VariedSwarm(r *rand.Rand, nodes []string, span time.Duration, sparsest int,
	generators ...string) Schedule {
	s := Swarm(r, nodes, time.Duration(1+r.IntN(sparsest))*span, generators...)
	return slices.DeleteFunc(s, func(f Fault) bool { return f.At >= span })
}

// hash returns a hash of s that is the same in every process.
func hash(s string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(s))
	return h.Sum64()
}
