package shardkv

import (
	"slices"
	"sync"

	"6.824/labrpc"
	"6.824/raft/rsm/clerk"
)

// groups caches the connections to the servers of each group, along with what is known of them. It
// may be used concurrently.
type groups struct {
	makeEnd func(string) *labrpc.ClientEnd

	mu      sync.Mutex
	servers map[int]*listed // by gid
}

// listed are the servers of a group by one list of names.
type listed struct {
	names []string
	*clerk.Servers
}

func newGroups(makeEnd func(string) *labrpc.ClientEnd) *groups {
	return &groups{makeEnd: makeEnd, servers: map[int]*listed{}}
}

// of returns the servers of a group that has these names.
func (g *groups) of(gid int, names []string) *clerk.Servers {
	g.mu.Lock()
	defer g.mu.Unlock()
	if known := g.servers[gid]; known == nil || !slices.Equal(known.names, names) {
		var ends []*labrpc.ClientEnd
		for _, name := range names {
			ends = append(ends, g.makeEnd(name))
		}
		g.servers[gid] = &listed{names, clerk.New(ends)}
	}
	return g.servers[gid].Servers
}
