package shardctrler

import (
	"maps"
	"reflect"
	"slices"

	"6.824/labgob"
	"6.824/raft/rsm"
)

// kind is the kind of a request.
type kind uint8

const (
	join kind = iota + 1
	leave
	move
	query // read-only
	replace
	relocate
	locate // read-only
	claim
)

// op is a request, as it is sent and as it is logged.
type op struct {
	Kind   kind
	Groups map[int][]string // the groups that join, or whose servers are replaced
	GIDs   []int            // the groups that leave
	Shard  int              // the shard that moves
	GID    int              // the group that it moves to, or that is located, relocated or claimed
	Num    int              // the configuration that is queried

	Cluster uint64 // that claims the group; version 1 lacks only this field
}

// result is the result of a request.
type result struct {
	Num    int     // the number of the new configuration
	Err    string  // a key of refusals, or "" if the request succeeded
	About  int     // the gid or shard that Err is about
	Config *Config // the result of a query; of locate, it has only that group
}

// machine is the controller's state machine. Its state is the list of all configurations.
type machine struct {
	configs []Config // configs[i].Num == i; configurations and their maps are immutable
	// servers has the latest servers of each group that has ever joined.
	servers map[int][]string
	claims  map[int]uint64 // by gid: see Client.Claim
}

func newMachine() *machine {
	return &machine{[]Config{{Groups: map[int][]string{}}}, map[int][]string{}, map[int]uint64{}}
}

// at returns the configuration numbered num, or the latest if there is none.
func (m *machine) at(num int) Config {
	if num < 0 || num >= len(m.configs) {
		num = len(m.configs) - 1
	}
	return m.configs[num]
}

// Read executes a query.
func (m *machine) Read(o op) result {
	if o.Kind == locate {
		return result{Config: &Config{Groups: map[int][]string{o.GID: m.servers[o.GID]}}}
	}
	if o.Kind != query {
		return result{Err: "ErrBadOp"}
	}
	config := m.at(o.Num)
	return result{Config: &config}
}

// Apply executes a request that makes a configuration.
func (m *machine) Apply(o op) result {
	next := m.at(-1)
	next.Num++
	var r result
	switch o.Kind {
	case join:
		r = next.join(o.Groups)
	case leave:
		r = next.leave(o.GIDs)
	case move:
		r = next.move(o.Shard, o.GID)
	case replace:
		r = next.replace(o.Groups)
	case relocate:
		return m.relocate(o.GID, o.Groups[o.GID])
	case claim:
		return m.claim(o.GID, o.Cluster)
	default:
		r = result{Err: "ErrBadOp"}
	}
	if r.Err == "" {
		m.configs = append(m.configs, next)
		r.Num = next.Num
		maps.Copy(m.servers, next.Groups)
	}
	return r
}

func (m *machine) relocate(gid int, servers []string) result {
	switch present := m.at(-1).Groups[gid]; {
	case m.servers[gid] == nil:
		return result{Err: "ErrNoGroup", About: gid}
	case len(servers) == 0:
		return result{Err: "ErrBadGroup", About: gid}
	case present != nil && !slices.Equal(present, servers):
		return m.Apply(op{Kind: replace, Groups: map[int][]string{gid: servers}})
	}
	m.servers[gid] = servers
	return result{}
}

func (m *machine) claim(gid int, cluster uint64) result {
	if first := m.claims[gid]; first != 0 && first != cluster {
		for shard := range NShards {
			elsewhere := func(c Config) bool { return c.Shards[shard] != gid }
			if !slices.ContainsFunc(m.configs[1:], elsewhere) {
				return result{Err: "ErrClaimed", About: gid}
			}
		}
	}
	m.claims[gid] = cluster
	return result{}
}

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

func (c *Config) replace(groups map[int][]string) result {
	if len(groups) == 0 {
		return result{Err: "ErrBadGroup"}
	}
	c.Groups = maps.Clone(c.Groups)
	for _, gid := range slices.Sorted(maps.Keys(groups)) {
		switch {
		case c.Groups[gid] == nil:
			return result{Err: "ErrNoGroup", About: gid}
		case len(groups[gid]) == 0:
			return result{Err: "ErrBadGroup", About: gid}
		}
		c.Groups[gid] = groups[gid]
	}
	return result{}
}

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

func (c *Config) rebalance() { copy(c.Shards[:], balance(c.Shards[:], c.GIDs())) }

// stored is the snapshot format of a machine. That of version 1 is []Config.
type stored struct {
	Configs []Config
	Servers map[int][]string
	Claims  map[int]uint64
}

var (
	storedCodec, _   = labgob.CodecFor(reflect.TypeFor[stored]())
	storedCodecV1, _ = labgob.CodecFor(reflect.TypeFor[[]Config]())
)

// Formats implements rsm.Versioned.
func (m *machine) Formats() (int, map[int]rsm.Format[result]) {
	return 2, map[int]rsm.Format[result]{1: rsm.NewFormat[op, result](m.Apply, m.restoreV1)}
}

// Capture implements rsm.Machine.
func (m *machine) Capture() func() ([]byte, error) {
	s := stored{slices.Clip(m.configs), maps.Clone(m.servers), maps.Clone(m.claims)}
	return func() ([]byte, error) { return storedCodec.Append(nil, s) }
}

// Restore implements rsm.Machine.
func (m *machine) Restore(b []byte) error {
	var s stored
	if err := storedCodec.Decode(b, &s); err != nil {
		return err
	}
	m.load(s)
	return nil
}

func (m *machine) restoreV1(b []byte) error {
	var s stored
	if err := storedCodecV1.Decode(b, &s.Configs); err != nil {
		return err
	}
	m.load(s)
	return nil
}

func (m *machine) load(s stored) {
	m.configs, m.servers = s.Configs, map[int][]string{}
	for i := range m.configs {
		if m.configs[i].Groups == nil { // gob decodes an empty map as nil
			m.configs[i].Groups = map[int][]string{}
		}
		maps.Copy(m.servers, m.configs[i].Groups)
	}
	maps.Copy(m.servers, s.Servers)
	m.claims = map[int]uint64{}
	maps.Copy(m.claims, s.Claims)
}
