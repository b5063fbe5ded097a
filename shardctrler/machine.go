package shardctrler

import (
	"maps"
	"slices"
)

// kind is the kind of a request.
type kind uint8

// The kinds. Their values are stored.
const (
	join kind = iota + 1
	leave
	move
	query // read-only
)

// op is a request, as it is sent and as it is logged. Each field names the kinds that use it.
type op struct {
	Kind   kind
	Groups map[int][]string // join: the names of the servers, by gid
	GIDs   []int            // leave: the groups that leave; otherwise see extra_pin.go
	Shard  int              // move: the shard that moves
	GID    int              // move: the shard's new owner
	Num    int              // query: the configuration's number

	// For extra_machine.go.
	Cluster uint64
	Steps   int64
	Excused int
}

// result is the result of a request.
type result struct {
	Num    int     // the number of the new configuration
	Err    string  // a key of refusals, or "" if the request succeeded
	About  int     // the gid or shard that Err is about
	Config *Config // query

	// For extra_machine.go.
	Standings   *map[int]Standing // the pointer keeps [ChangeReply] comparable
	Dispensable bool
}

// machine is the controller's state machine. Package rsm replicates it, and filters out retries.
type machine struct {
	configs []Config // configs[i].Num == i; configurations and their maps are immutable
}

func newMachine() *machine { return &machine{[]Config{{Groups: map[int][]string{}}}} }

// Apply executes a committed request. It copies the latest configuration, changes the copy, and
// appends the copy to the list, unless the request is invalid.
func (m *machine) Apply(o op) result {
	next := m.latest() // shares the map Groups, which must be cloned before it is changed
	var r result
	switch o.Kind {
	case join:
		r = next.join(o.Groups)
	case leave:
		r = next.leave(o.GIDs)
	case move:
		r = next.move(o.Shard, o.GID)
	default:
		r = result{Err: "ErrBadOp"}
	}
	if r.Err == "" {
		r.Num = m.add(next)
	}
	return r
}

// add appends a changed copy of the latest configuration to the list, and returns its number.
func (m *machine) add(next Config) int {
	next.Num++
	m.configs = append(m.configs, next)
	return next.Num
}

// join adds groups, and rebalances the shards.
func (c *Config) join(groups map[int][]string) result {
	if len(groups) == 0 {
		return result{Err: "ErrBadGroup"}
	}
	for _, gid := range slices.Sorted(maps.Keys(groups)) {
		switch {
		case gid <= 0 || len(groups[gid]) == 0:
			return result{Err: "ErrBadGroup", About: gid}
		case c.Groups[gid] != nil:
			return result{Err: "ErrGroupExists", About: gid}
		}
	}
	c.Groups = maps.Clone(c.Groups)
	maps.Copy(c.Groups, groups)
	c.rebalance()
	return result{}
}

// leave removes groups, and rebalances the shards.
func (c *Config) leave(gids []int) result {
	if len(gids) == 0 {
		return result{Err: "ErrBadGroup"}
	}
	for _, gid := range gids {
		if c.Groups[gid] == nil {
			return result{Err: "ErrNoGroup", About: gid}
		}
	}
	c.Groups = maps.Clone(c.Groups)
	for _, gid := range gids {
		delete(c.Groups, gid)
	}
	c.rebalance()
	return result{}
}

// move assigns one shard to a group. It does not rebalance, which could undo the move.
func (c *Config) move(shard, gid int) result {
	switch {
	case shard < 0 || shard >= NShards:
		return result{Err: "ErrBadShard", About: shard}
	case c.Groups[gid] == nil:
		return result{Err: "ErrNoGroup", About: gid}
	}
	c.Shards[shard] = gid
	return result{}
}

// rebalance divides the shards evenly among the groups of c.
func (c *Config) rebalance() { copy(c.Shards[:], balance(c.Shards[:], c.GIDs())) }

// Read executes a query. Package rsm calls it once the machine has all committed requests.
func (m *machine) Read(o op) result {
	if o.Kind != query {
		return result{Err: "ErrBadOp"}
	}
	return result{Config: new(m.at(o.Num))}
}

// at returns the configuration numbered num, or the latest if there is none.
func (m *machine) at(num int) Config {
	if num < 0 || num >= len(m.configs) {
		num = len(m.configs) - 1
	}
	return m.configs[num]
}

// latest returns the configuration with the highest number.
func (m *machine) latest() Config { return m.configs[len(m.configs)-1] }
