package shardtest

import "6.824/labrpc/labtest/figure"

// measure measures a store of two groups with one client, on a healthy network. The commands go to
// the first group, which then gives half of its shards to the second.
func measure(st *Store) {
	st.Join(0)
	ck := st.Clerk()
	keys := oneOfEach()
	ck.Put(keys[0], "first") // the client finds the leader
	n := 0
	figure.Commands(st.World, func(value string) {
		ck.Put(keys[n%len(keys)], value)
		n++
	})
	figure.Move.Time(st.World, func() {
		st.Join(1)
		st.moved()
	})
	ck.Get(keys[0]) // and the key's present group
	for _, g := range st.Groups {
		if g.Raft(0) == nil { // so nobody can tell who leads
			return
		}
		g.Crash(g.Leader(st.healthy()))
	}
	figure.Recover.Time(st.World, func() { ck.Put(keys[0], "last") })
}
