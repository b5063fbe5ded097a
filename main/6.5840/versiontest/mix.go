package versiontest

import (
	"fmt"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// Mix returns the episodes of a swarm, for a store of these groups. Its clients usually choose
// from keys.
func (c *Clients) Mix(keys []string, maxRaftState int, groups ...*rsmtest.Replicas) *rsmtest.Mix {
	name := func(key int) string {
		if key < len(keys) {
			return keys[key]
		}
		return fmt.Sprint("further", key)
	}
	return &rsmtest.Mix{World: c.World, Groups: groups, Keys: len(keys), Election: time.Second,
		MaxRaftState: maxRaftState,
		Await: func(clients *sim.Workload) {
			c.await(Patience, "a majority is up, and the network is healthy", clients.Ended)
		},
		NewUser: func() rsmtest.User {
			k := c.Client()
			return rsmtest.User{Name: k.Name,
				Read: func(key int) { k.Get(name(key)) },
				Write: func(number int) { // a client that is new does not know the version
					if key := name(number); k.Put(key, k.Value(), k.Known(key)) != rpc.OK {
						k.Get(key)
						k.Put(key, k.Value(), k.Known(key))
					}
				}}
		}}
}
