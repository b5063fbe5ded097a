// Package quorum, for study, counts votes, and says how many are enough. This package is not a
// stable API.
package quorum

import (
	"iter"
	"math/bits"

	"6.824/main/agreement/step"
)

// Majority is the size of a quorum if replicas fail only by stopping: any two sets of this size
// have a member in common. It needs n > 2f.
func Majority(n int) int { return n/2 + 1 }

// CrashFaults is how many of n replicas may stop while a majority is left.
func CrashFaults(n int) int { return (n - 1) / 2 }

// Byzantine is the size of a quorum if [ByzantineFaults] of n replicas may lie: any two sets of
// this size have a correct member in common. It is 2f+1 if n is 3f+1.
func Byzantine(n int) int { return (n+ByzantineFaults(n))/2 + 1 }

// ByzantineFaults is how many of n replicas may lie in a protocol that needs n > 3f (Lamport,
// Shostak, Pease 1982, §2).
func ByzantineFaults(n int) int { return (n - 1) / 3 }

// Max is the largest number of replicas that a [Set] can hold.
const Max = step.MaxReplicas

// A Set is a set of replicas, such as those that have voted for something. A replica that votes
// twice counts once. The zero Set is empty.
type Set struct{ bits uint64 }

// Of returns the set of the given replicas.
func Of(ids ...step.ID) (s Set) {
	for _, id := range ids {
		s.Add(id)
	}
	return s
}

// Add adds a replica. It reports false if the replica was in the set already, or can't be in one:
// clients and forged IDs have no vote.
func (s *Set) Add(id step.ID) bool {
	if id < 0 || id >= Max || s.Has(id) {
		return false
	}
	s.bits |= 1 << id
	return true
}

// Has reports whether a replica is in the set.
func (s Set) Has(id step.ID) bool { return id >= 0 && id < Max && s.bits&(1<<id) != 0 }

// Len returns the number of replicas in the set.
func (s Set) Len() int { return bits.OnesCount64(s.bits) }

// All yields the replicas in order.
func (s Set) All() iter.Seq[step.ID] {
	return func(yield func(step.ID) bool) {
		for rest := s.bits; rest != 0; rest &= rest - 1 {
			if !yield(step.ID(bits.TrailingZeros64(rest))) {
				return
			}
		}
	}
}
