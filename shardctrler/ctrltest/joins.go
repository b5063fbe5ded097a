package ctrltest

import (
	"maps"
	"slices"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// joins follow the order of the joins, to tell one that was lost from an answer that is old. A
// configuration with some group must have all groups whose joins were answered before that group's
// join began, however old it is.
type joins struct {
	mu    sync.Mutex
	clock int           // counts beginnings and answers
	of    map[int]*join // by gid; deleted once any further request has named the group
	named map[int]bool  // the gids that any join or leave has named
}

// A join is the first request that names a group.
type join struct {
	gid             int
	began, answered int // by the clock; answered is 0 until then
	client          string
	by              rsmtest.Answer
}

// begin notes that a client begins a join, and returns a function to call with the answer.
func (js *joins) begin(client string, servers map[int][]string) (answered func(rsmtest.Answer)) {
	js.mu.Lock()
	defer js.mu.Unlock()
	js.clock++
	valid := true
	for gid, names := range servers {
		valid = valid && !js.named[gid] && gid > 0 && len(names) > 0
	}
	var begun []*join
	for gid := range servers {
		js.name(gid)
		if valid {
			js.of[gid] = &join{gid: gid, began: js.clock, client: client}
			begun = append(begun, js.of[gid])
		}
	}
	return func(by rsmtest.Answer) {
		js.mu.Lock()
		defer js.mu.Unlock()
		js.clock++
		for _, j := range begun {
			j.answered, j.by = js.clock, by
		}
	}
}

// forget notes that a leave of some groups begins.
func (js *joins) forget(gids []int) {
	js.mu.Lock()
	defer js.mu.Unlock()
	for _, gid := range gids {
		js.name(gid)
	}
}

// name notes that a request names a group, and forgets the group's join. js.mu is held.
func (js *joins) name(gid int) {
	if js.of == nil {
		js.of, js.named = map[int]*join{}, map[int]bool{}
	}
	js.named[gid] = true
	delete(js.of, gid)
}

// lost returns a join that a configuration lacks, and a later one that it has.
func (js *joins) lost(config Config) (lost, later join, found bool) {
	js.mu.Lock()
	defer js.mu.Unlock()
	for _, gid := range config.GIDs() {
		if j := js.of[gid]; j != nil && j.began > later.began {
			later = *j
		}
	}
	for _, gid := range slices.Sorted(maps.Keys(js.of)) {
		j := js.of[gid]
		if _, has := config.Groups[gid]; !has && j.answered > 0 && j.answered < later.began {
			return *j, later, true
		}
	}
	return lost, later, false
}

// complete checks that no join is missing from a configuration that has a later one.
func (c *Controller) complete(config Config) {
	if lost, later, found := c.joins.lost(config); found {
		c.FailWith(answeredIsCarriedOut, sim.Breach{Server: lost.by.Server,
			Method: lost.by.Method, Fields: noFields,
			What: contract.Say("%v told %s that group %d had joined. But configuration %d lacks "+
				"that group, and has group %d, which joined later.", lost.by, lost.client,
				lost.gid, config.Num, later.gid)})
	}
}
