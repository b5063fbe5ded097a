package shardctrler

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// NShards is the number of shards.
const NShards = 10

// Config is a configuration: an assignment of shards to groups.
type Config struct {
	Num    int              // the configuration's number
	Shards [NShards]int     // by shard: the gid of its group, or 0 if it is unassigned
	Groups map[int][]string // by gid: the names of the group's servers
}

// GIDs returns the gids of all groups in ascending order.
func (c Config) GIDs() []int { return slices.Sorted(maps.Keys(c.Groups)) }

// Balanced returns c with the shards divided among c.Groups, as a Join or a Leave divides them.
func (c Config) Balanced() Config {
	c.rebalance()
	return c
}

// String formats a configuration on one line, as in "config 2 | 100: 0-4 on a b | 101: 5-9 on c".
func (c Config) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "config %d", c.Num)
	for _, gid := range c.GIDs() {
		fmt.Fprintf(&b, " | %d: %s on %s", gid, c.shardsOf(gid), strings.Join(c.Groups[gid], " "))
	}
	if unassigned := c.shardsOf(0); unassigned != none {
		fmt.Fprintf(&b, " | unassigned: %s", unassigned)
	}
	return b.String()
}

const none = "none"

// shardsOf lists the shards of a group, as in "0-3,7".
func (c Config) shardsOf(gid int) string {
	var ranges []string
	for from := 0; from < NShards; from++ {
		if c.Shards[from] != gid {
			continue
		}
		to := from
		for to+1 < NShards && c.Shards[to+1] == gid {
			to++
		}
		if to == from {
			ranges = append(ranges, fmt.Sprint(from))
		} else {
			ranges = append(ranges, fmt.Sprintf("%d-%d", from, to))
		}
		from = to
	}
	if ranges == nil {
		return none
	}
	return strings.Join(ranges, ",")
}
