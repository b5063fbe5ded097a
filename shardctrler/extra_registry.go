package shardctrler

import (
	"context"
	"maps"
	"slices"
)

// With the requests in this file, the controller keeps track of the servers behind each gid, which
// may be replaced.

// Replace names the new servers of a group, which keeps its shards. It returns the number of the
// new configuration.
func (c *Client) Replace(ctx context.Context, gid int, servers []string) (num int, err error) {
	return c.change(ctx, op{Kind: replace, Groups: map[int][]string{gid: servers}})
}

// Relocate is Replace for a group that may have left. Such a group must still be found, since
// shards may be on their way to it. Relocate makes a new configuration only if the latest
// configuration has the group, with other servers. The error is ErrNoGroup if the group has never
// joined.
func (c *Client) Relocate(ctx context.Context, gid int, servers []string) error {
	_, err := c.change(ctx, op{Kind: relocate, GID: gid, Groups: map[int][]string{gid: servers}})
	return err
}

// Locate returns the latest servers of a group, even if it has left, and nil if it has never
// joined.
func (c *Client) Locate(ctx context.Context, gid int) ([]string, error) {
	r, err := c.service.Read(ctx, op{Kind: locate, GID: gid})
	if err != nil || r.Config == nil {
		return nil, err
	}
	return r.Config.Groups[gid], nil
}

// replace makes a configuration in which groups have new servers. No shard changes its owner.
func (m *extended) replace(groups map[int][]string) result {
	if len(groups) == 0 {
		return result{Err: "ErrBadGroup"}
	}
	next := m.latest()
	next.Groups = maps.Clone(next.Groups)
	for _, gid := range slices.Sorted(maps.Keys(groups)) {
		switch {
		case next.Groups[gid] == nil:
			return result{Err: "ErrNoGroup", About: gid}
		case len(groups[gid]) == 0:
			return result{Err: "ErrBadGroup", About: gid}
		}
		next.Groups[gid] = groups[gid]
	}
	return result{Num: m.add(next)}
}

// relocate records the new servers of a group. If the group is in the latest configuration with
// other servers, relocate also makes a new configuration.
func (m *extended) relocate(gid int, servers []string) result {
	switch present := m.latest().Groups[gid]; {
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

// locate returns the latest servers of a group, even if the group has left.
func (m *extended) locate(gid int) result {
	return result{Config: &Config{Groups: map[int][]string{gid: m.servers[gid]}}}
}
