package ctrltest

import (
	"maps"
	"slices"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// progress knows a number that the latest configuration has reached for certain: because a client
// has seen it, or because so many changes have finished. It counts only the first join of a group
// and the leave after it, since the course does not say whether other requests make a
// configuration.
type progress struct {
	mu       sync.Mutex
	reached  int
	finished int // changes that count
	// By gid: how often a join or leave that names the group has begun or finished. It is negative
	// once the group has had another request than those that count.
	steps map[int]int
}

// known returns the number.
func (p *progress) known() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.reached
}

// join notes that a join begins, and returns a function to call when it has finished.
func (p *progress) join(servers map[int][]string) (finished func()) {
	gids := slices.Collect(maps.Keys(servers))
	invalid := func(gid int) bool { return gid <= 0 || len(servers[gid]) == 0 }
	return p.change(gids, 0, !slices.ContainsFunc(gids, invalid))
}

// leave is join for a leave.
func (p *progress) leave(gids []int) (finished func()) {
	return p.change(slices.Clone(gids), 2, true)
}

// change begins a change, which counts if it is valid, its groups have taken this many steps, and
// no other request names them before it has finished.
func (p *progress) change(gids []int, steps int, valid bool) (finished func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	valid = p.step(gids, steps, valid && len(gids) > 0)
	before := p.reached
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.step(gids, steps+1, valid) {
			p.finished++
			p.reached = max(p.reached, before+1, p.finished)
		}
	}
}

// step has groups take a step, and reports whether all had taken this many, and valid is true.
func (p *progress) step(gids []int, steps int, valid bool) bool {
	if p.steps == nil {
		p.steps = map[int]int{}
	}
	for _, gid := range gids {
		valid = valid && p.steps[gid] == steps
	}
	for _, gid := range gids {
		p.steps[gid] = steps + 1
		if !valid {
			p.steps[gid] = -1
		}
	}
	return valid
}

// fresh checks the answer to a query for num. Configuration known existed when the query began.
func (r *recorded) fresh(num int, config Config, known int, by rsmtest.Answer) {
	least := known
	if num >= 0 {
		least = min(num, known)
	}
	if config.Num < least {
		r.c.FailWith(querySeesEarlierChanges, sim.Breach{Server: by.Server, Method: by.Method,
			What: contract.Say("%s asked for configuration %d when number %d had been made, and "+
				"got number %d from %v.", r.name, num, known, config.Num, by)})
	}
	p := &r.c.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reached = max(p.reached, config.Num)
}
