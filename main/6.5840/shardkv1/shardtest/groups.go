package shardtest

import (
	"fmt"
	"slices"
	"time"

	tester "6.5840/tester1"
	"6.5840/versiontest"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// The course's tests start a group just before it joins, so it has no leader yet. They shut it
// down as soon as it has left, so clients and controllers must not wait for it.

// betweenChanges is how long the course's tests pause after a group has joined or left.
const betweenChanges = 200 * time.Millisecond

// add adds a group that has not started yet, and returns its number.
func (st *Store) add(servers int) int {
	st.mu.Lock()
	defer st.mu.Unlock()
	gid := tester.Tgid(len(st.groups))
	limit := st.setup.MaxRaftState
	st.groups = append(st.groups, rsmtest.NewReplicas(st.world, fmt.Sprint("g", gid), servers,
		func(p rsmtest.Peer) rsmtest.Server {
			return versiontest.Serve(p,
				st.im.start(Peer{p, gid, rsmtest.MaxRaftState(st.world, limit)}))
		}))
	st.expose(st.groups[gid].Servers)
	return int(gid)
}

// replicas returns the servers of a group, while other actors may add groups.
func (st *Store) replicas(group int) *rsmtest.Replicas {
	st.mu.Lock()
	defer st.mu.Unlock()
	return st.groups[group]
}

// launch starts a group, which may be the next new one. Only the scenario itself may call it.
func (st *Store) launch(group int) {
	if group == len(st.groups) {
		st.add(perGroup)
	}
	if st.suite.AsCourse(st.World) {
		// Our pauses are round numbers. Without an offset, the heartbeats of all groups would
		// coincide, and each request that waits for one would just miss it.
		st.Sleep(time.Duration(1000+st.Rand("launch").IntN(8000)) * time.Microsecond)
	}
	st.start(group)
}

// retire shuts down a group that has left.
func (st *Store) retire(group int) {
	st.mu.Lock()
	st.retired = append(st.retired, group)
	st.mu.Unlock()
	st.crash(group)
}

// reconnect ends all faults. That starts the retired groups, so it crashes them again at once.
func (st *Store) reconnect() {
	st.Heal()
	st.mu.Lock()
	retired := slices.Clone(st.retired)
	st.mu.Unlock()
	st.crash(retired...)
}

// joins has groups start and join, one by one.
func (st *Store) joins(groups ...int) {
	for _, g := range groups {
		st.launch(g)
		st.decide(st.admin, (*Controller).Join, g)
		st.Sleep(betweenChanges)
	}
}

// leaves has groups leave and shut down, one by one.
func (st *Store) leaves(by *Controller, groups ...int) {
	for _, g := range groups {
		st.decide(by, (*Controller).Leave, g)
		st.retire(g)
		st.Sleep(betweenChanges)
	}
}

// churn tries one change: a group of the controller's own joins, or leaves and is retired. A new
// group then takes its place.
func (c *Controller) churn(a *sim.Actor) {
	if c.own == 0 {
		c.own = c.st.add(perGroup)
		c.st.start(c.own)
	}
	if c.Join(c.own) == nil && c.Leave(c.own) != nil && !c.Query().IsMember(tester.Tgid(c.own)) {
		c.st.retire(c.own)
		c.own = 0
	}
	a.Sleep(betweenChanges)
}
