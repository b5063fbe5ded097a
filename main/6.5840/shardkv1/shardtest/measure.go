package shardtest

import "6.824/labrpc/labtest/figure"

// measure measures a store of two groups with one client, on a healthy network. The commands go to
// the first group, which then gives half of its shards to the second.
func measure(st *Store) {
	k := st.Client()
	keys := oneOfEach()
	k.Overwrite(keys[0], k.Value()) // the client finds the leader
	n := 0
	figure.Commands(st.World, func(value string) {
		k.Overwrite(keys[n%len(keys)], value)
		n++
	})
	figure.Move.Time(st.World, func() {
		st.admin.Join(2)
		for _, key := range keys {
			k.Get(key)
		}
	})
	for _, g := range st.groups[1:] {
		g.Crash(g.Leader(patience))
	}
	figure.Recover.Time(st.World, func() { k.Overwrite(keys[0], k.Value()) })
}
