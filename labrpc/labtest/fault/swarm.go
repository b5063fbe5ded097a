package fault

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"
)

// minKeptShare is the lowest probability with which [Swarm] keeps each fault of an enabled
// generator.
const minKeptShare = 0.2

// Swarm returns a random mix of faults from the named generators, or from all default [Generators]
// if none is named. It panics on an unknown name. A majority stays up if there are at least three
// machines.
//
// Each call disables about half of the generators, and drops a random share of the faults from the
// remaining generators. This is swarm testing (Groce et al., ISSTA 2012): a constant mix of
// everything would hide the bugs that appear only when some kind of fault is absent.
func Swarm(r *rand.Rand, nodes []string, span time.Duration, generators ...string) Schedule {
	candidates := mustFindGenerators(generators)

	// Each generator has its own random stream, so that it draws the same faults in any mix.
	seed := r.Uint64()
	streams := make([]*rand.Rand, len(candidates))
	enabled := make([]bool, len(candidates))
	for i, generator := range candidates {
		streams[i] = rand.New(rand.NewPCG(seed, stableHash(generator.Name)))
		enabled[i] = streams[i].IntN(2) == 0
	}
	if !slices.Contains(enabled, true) {
		enabled[r.IntN(len(candidates))] = true
	}

	var schedule Schedule
	for i, generator := range candidates {
		if !enabled[i] {
			continue
		}
		keptShare := minKeptShare + (1-minKeptShare)*streams[i].Float64()
		for _, f := range generator.Draw(streams[i], nodes, span) {
			keep := streams[i].Float64() < keptShare
			if keep || len(schedule) == 0 { // The first fault is always kept.
				schedule = append(schedule, f)
			}
		}
	}
	return schedule.withinMinority(nodes)
}

// mustFindGenerators returns the named generators, or the default ones if names is empty. It
// panics on an unknown name.
func mustFindGenerators(names []string) []Generator {
	if len(names) == 0 {
		return Generators()
	}
	var generators []Generator
	for _, name := range names {
		generator, err := findGenerator(name)
		if err != nil {
			panic(err)
		}
		generators = append(generators, generator)
	}
	return generators
}

// VariedSwarm is like [Swarm], but also varies how the faults are spread. It draws a schedule for
// a longer period, which is span times a random factor from 1 to maxStretch. It then keeps only
// the faults that begin within span.
func VariedSwarm(r *rand.Rand, nodes []string, span time.Duration, maxStretch int,
	generators ...string) Schedule {
	longerSpan := time.Duration(1+r.IntN(maxStretch)) * span
	schedule := Swarm(r, nodes, longerSpan, generators...)
	return slices.DeleteFunc(schedule, func(f Fault) bool { return f.At >= span })
}

// stableHash returns a hash of s that is the same in every process.
func stableHash(s string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(s))
	return h.Sum64()
}
