package shardctrler

import (
	"context"
	"slices"
)

// With the requests in this file, the controller remembers what a group can't, if it loses its
// disks or gets older ones: that it has existed, and how far it has come.

// Standing is what the controller knows of the servers behind a gid.
type Standing struct {
	Cluster uint64 // the ID of the only Raft cluster that may act as the group; 0 for none yet
	Steps   int64  // a count that grows with that cluster's log; 0 if it has never reported
	Done    int    // the group has sent and received all shards up to this configuration
	// Excused is the last configuration whose shards the cluster may lack, because it has taken
	// the place of another, or the operator has accepted their loss. The controller sets it, and
	// the group repeats it in its reports once it has logged it. Until then, Steps stays at 1.
	Excused int
}

// Standings returns the standing of all groups, by gid. It is zero for a group that is missing.
func (c *Client) Standings(ctx context.Context) (map[int]Standing, error) {
	r, err := c.service.Read(ctx, op{Kind: standings, GIDs: c.pin.encode()})
	if err == nil {
		err = refusalOf(r)
	}
	return r.standings(), err
}

// Report records how far a group has come, and returns its standing. The error is ErrClaimed if
// another cluster has acted as the group, and may still have shards.
func (c *Client) Report(ctx context.Context, gid int, s Standing) (Standing, error) {
	r, err := c.service.Write(ctx, op{Kind: report, GID: gid, Cluster: s.Cluster, Steps: s.Steps,
		Num: s.Done, Excused: s.Excused, GIDs: c.pin.encode()})
	if err == nil {
		err = refusalOf(r)
	}
	return r.standings()[gid], err
}

// Claim is Report without progress: it only records which Raft cluster acts as a group.
func (c *Client) Claim(ctx context.Context, gid int, cluster uint64) error {
	_, err := c.change(ctx, op{Kind: claim, GID: gid, Cluster: cluster})
	return err
}

// AcceptLoss makes a Raft cluster the group gid, with whatever data it has. Shards that only the
// group's earlier disks had go on empty, or as of the backup that the cluster was restored from.
// Shards that another group still has are not lost. shardkv's Client.Status returns the ID of a
// group's cluster.
func (c *Client) AcceptLoss(ctx context.Context, gid int, cluster uint64) error {
	_, err := c.change(ctx, op{Kind: acceptLoss, GID: gid, Cluster: cluster})
	return err
}

// Dispensable reports whether a group's disks may be deleted: the group has left, it has handed
// over all its shards, and no other group waits for its answer. The error is ErrNoGroup if the
// group has never joined.
func (c *Client) Dispensable(ctx context.Context, gid int) (bool, error) {
	r, err := c.service.Read(ctx, op{Kind: dispensable, GID: gid})
	if err == nil {
		err = refusalOf(r)
	}
	return err == nil && r.Dispensable, err
}

// standings returns r.Standings, or nil if there are none.
func (r result) standings() map[int]Standing {
	if r.Standings == nil {
		return nil
	}
	return *r.Standings
}

// report records a group's progress. A report by a second cluster means that the group has lost
// all its disks, or that two groups have one gid. The second cluster takes the place of the first
// only if the first can't have any shard.
func (m *extended) report(gid int, s Standing) result {
	now := m.standings[gid]
	if now.Cluster != s.Cluster {
		if now.Steps == 0 && m.dispensable(gid).Dispensable { // retired under an earlier release
			now.Done = m.latest().Num
			m.standings[gid] = now
		}
		if now.Cluster != 0 && m.mayHold(gid) {
			return result{Err: "ErrClaimed", About: gid}
		}
		now = Standing{Cluster: s.Cluster, Done: now.Done, Excused: max(now.Excused, now.Done)}
	}
	if s.Excused < now.Excused { // the report may be from the disks whose loss was accepted
		s.Steps = min(s.Steps, 1)
	}
	now.Steps, now.Done = max(now.Steps, s.Steps), max(now.Done, min(s.Done, m.latest().Num))
	m.standings[gid] = now
	return result{Standings: &map[int]Standing{gid: now}}
}

// acceptLoss gives a gid to a cluster, and excuses it from all configurations so far.
func (m *extended) acceptLoss(gid int, cluster uint64) result {
	if gid <= 0 || cluster == 0 {
		return result{Err: "ErrBadGroup", About: gid}
	}
	m.standings[gid] = Standing{cluster, 1, m.standings[gid].Done, m.latest().Num}
	return result{}
}

// holders calls yield for each configuration, with the group that has each shard before it, and
// after it. An unassigned shard stays with its last owner.
func (m *extended) holders(yield func(num int, before, after [NShards]int)) {
	var after [NShards]int
	for _, c := range m.configs {
		before := after
		for shard, gid := range c.Shards {
			if gid != 0 {
				after[shard] = gid
			}
		}
		yield(c.Num, before, after)
	}
}

// mayHold reports whether a group may have a shard, for all that the controller knows.
func (m *extended) mayHold(gid int) (may bool) {
	m.holders(func(num int, _, after [NShards]int) {
		may = may || num >= m.standings[gid].Done && slices.Contains(after[:], gid)
	})
	return may
}

// dispensable tells whether a group's disks may be deleted. A group that has sent it a shard needs
// its answer, even if the shard has moved on since.
func (m *extended) dispensable(gid int) result {
	if m.servers[gid] == nil {
		return result{Err: "ErrNoGroup", About: gid}
	}
	present := m.latest().Groups
	// A group that has left under an earlier release may be gone without any report.
	gone := func(gid int) bool { return m.standings[gid].Steps == 0 && present[gid] == nil }
	needed := present[gid] != nil || !gone(gid) && m.mayHold(gid)
	var untraced [NShards]bool // the group has had the shard, and no later owner has reported it
	m.holders(func(num int, before, after [NShards]int) {
		for shard, to := range after {
			from := before[shard]
			if to == gid && from != gid && !gone(from) {
				needed = needed || m.standings[from].Done < num
			}
			untraced[shard] = to == gid || untraced[shard] && m.standings[to].Done < num
		}
	})
	needed = needed || gone(gid) && slices.Contains(untraced[:], true)
	return result{Dispensable: !needed}
}
