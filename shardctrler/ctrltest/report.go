package ctrltest

import (
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// brief describes a configuration without its servers, whose names say nothing new. An example is
// "configuration 2 (group 1: shards 0-8; group 2: shard 9)".
func brief(c Config) contract.Message {
	shardsOf := map[int][]int{}
	for shard, gid := range c.Shards {
		shardsOf[gid] = append(shardsOf[gid], shard)
	}
	var owners []contract.Message
	gids := c.GIDs()
	for _, gid := range c.Shards { // A faulty controller may leave shards to a group that is gone.
		if gid != 0 && !slices.Contains(gids, gid) {
			gids = append(gids, gid)
		}
	}
	for _, gid := range gids {
		owners = append(owners, contract.Say("group %d: %s", gid, DescribeShards(shardsOf[gid])))
	}
	if unassigned := shardsOf[0]; len(unassigned) > 0 {
		owners = append(owners, contract.Say("no group: %s", DescribeShards(unassigned)))
	}
	return contract.Say("configuration %d (%s)", c.Num, contract.Join("; ", owners...))
}

// DescribeShards names shards for a report, as in "shards 0-3,7". They must be in ascending order.
func DescribeShards(shards []int) contract.Message {
	switch len(shards) {
	case 0:
		return contract.Say("no shards")
	case 1:
		return contract.Say("shard %d", shards[0])
	}
	var text strings.Builder
	for i, shard := range shards {
		followsPrevious := i > 0 && shards[i-1] == shard-1
		precedesNext := i+1 < len(shards) && shards[i+1] == shard+1
		switch {
		case followsPrevious && precedesNext:
			continue
		case followsPrevious:
			text.WriteString("-")
		case i > 0:
			text.WriteString(",")
		}
		text.WriteString(strconv.Itoa(shard))
	}
	return contract.Say("shards %s", text.String())
}

// difference returns a line on the first way in which a configuration is not as it was. It is
// empty if they are equal.
func difference(is, was Config) contract.Message {
	if is.Num != was.Num {
		return contract.Say("Num was %d, and is now %d.\n", was.Num, is.Num)
	}
	if !slices.Equal(is.GIDs(), was.GIDs()) {
		return contract.Say("Groups had the gids %v, and now has %v.\n", was.GIDs(), is.GIDs())
	}
	for shard, gid := range is.Shards {
		if gid != was.Shards[shard] {
			return contract.Say("Shard %d was at group %d, and is now at group %d.\n", shard,
				was.Shards[shard], gid)
		}
	}
	for _, gid := range is.GIDs() {
		if !slices.Equal(is.Groups[gid], was.Groups[gid]) {
			return contract.Say("Group %d had the servers %v, and now has %v.\n", gid,
				was.Groups[gid], is.Groups[gid])
		}
	}
	return contract.Message{}
}

// The fields of a configuration, whose last writes a report quotes.
var (
	shardsField = []*regexp.Regexp{regexp.MustCompile(`^Shards$`)}
	groupsField = []*regexp.Regexp{regexp.MustCompile(`^Groups$`)}
	noFields    = []*regexp.Regexp{} // a report quotes only the handler
)

// about returns a reporter for a check of some fields of the configuration that a client has
// received last. The report quotes where the server that sent it has written these fields, since
// the query itself is rarely at fault. If course is true, the course's test makes this check, and
// the reporter does not return.
func (c *Controller) about(fields []*regexp.Regexp, course bool) reporter {
	return func(check sim.Check, format string, args ...any) {
		b := sim.Breach{Course: course, What: contract.Say(format, args...)}
		if by := c.lastAnswer.Load(); by != nil && by.Server != "" {
			b.Server, b.Fields = by.Server, fields
		}
		c.FailWith(check, b)
		if course {
			runtime.Goexit()
		}
	}
}

// changed returns the field to quote for a configuration that is not as it was. It is nil if the
// groups are the same: a report then looks for a loop over a map by itself.
func changed(is, was Config) []*regexp.Regexp {
	if is.Num == was.Num && !slices.Equal(is.GIDs(), was.GIDs()) {
		return groupsField
	}
	return nil
}
