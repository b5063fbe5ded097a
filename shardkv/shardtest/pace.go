package shardtest

import (
	"slices"
	"sync"
	"time"
)

// The bounds on time are made for our own store. Others may have longer election timeouts, or take
// longer to commit, and still be right. So their bounds are longer, by how long their elections
// and operations take.

// pace is how fast a store is.
type pace struct {
	mu       sync.Mutex
	asked    time.Duration   // when the first operation began
	election time.Duration   // when the first operation was answered: all groups elected at once
	took     []time.Duration // by operation
}

// asks notes that an operation begins.
func (p *pace) asks(now time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.asked == 0 {
		p.asked = now
	}
}

// silence is how long a store may take to answer its first operation. One that is still to be
// written would otherwise run until the limit of the scenario.
const silence = time.Minute

// silent reports whether the store has answered nothing for too long.
func (p *pace) silent(now time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.election == 0 && p.asked > 0 && now-p.asked > silence
}

// answered adds an operation that was answered.
func (p *pace) answered(began, ended time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.election == 0 {
		p.election = min(ended, 2*time.Second)
	}
	p.took = append(p.took, ended-began)
}

// median returns the median duration of an operation, which the occasional fault does not affect.
func (p *pace) median() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.took) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(p.took))
	return sorted[len(sorted)/2]
}

// healthy returns how long any shard may take to be served again after the last change or fault.
func (st *Store) healthy() time.Duration {
	const bound = 8 * time.Second
	if !st.suite.Foreign {
		return bound
	}
	st.pace.mu.Lock()
	election := st.pace.election
	st.pace.mu.Unlock()
	// all changes may still be outstanding, and a change takes some commits
	changes := time.Duration(st.Counter(countChanges))
	return bound + 4*election + 10*changes*st.pace.median()
}

// within returns a bound on a few operations of a client, which is d for our own store.
func (st *Store) within(d time.Duration) time.Duration {
	if !st.suite.Foreign {
		return d
	}
	return d + 20*st.pace.median()
}
