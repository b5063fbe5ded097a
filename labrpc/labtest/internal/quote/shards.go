package quote

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// Shards describes a sharded store. It is zero for any other system.
type Shards struct {
	Of      func(key string) int
	Configs map[int][]int // the group of each shard, by the number of the configuration
}

var shardField = regexp.MustCompile(`(?i)^(shard_?(id|idx|index|num|no|list)?|sid)s?$`)

// shardsOf returns the shard of a request's key, or else the shards that the request names.
func (q *quoter) shardsOf(c *call) (all []int) {
	if q.Shards.Of == nil || !strings.HasPrefix(c.To, "g") {
		return nil
	} else if key := q.key(c); key != "" {
		return []int{q.Shards.Of(key)}
	}
	anyField(q.body(c.Event), func(name string, v reflect.Value) bool {
		items := []reflect.Value{v}
		switch {
		case !shardField.MatchString(name):
			return false
		case v.Kind() == reflect.Map:
			items = v.MapKeys()
		case v.Kind() == reflect.Slice:
			for _, item := range v.Seq2() {
				items = append(items, item)
			}
		}
		for _, item := range items {
			if item.CanInt() {
				all = append(all, int(item.Int()))
			}
		}
		return all != nil
	})
	slices.Sort(all)
	return all
}

// moves returns the requests that name the shard of a call, in the order of their arrival. Of the
// tries of one request, it has the last of those that have got furthest.
func (q *quoter) moves(of *call, before int) (all []*call) {
	for _, c := range q.calls {
		if c.delivered > before || sameGroup(c) || !q.isMoveOf(c, of) {
			continue
		}
		if n := len(all) - 1; n < 0 || !isRetry(all[n], c) {
			all = append(all, c)
		} else if q.reach(c) >= q.reach(all[n]) {
			all[n] = c
		}
	}
	return all
}

// isMoveOf reports whether a request has no key, and names the shard of another.
func (q *quoter) isMoveOf(c, of *call) bool {
	shards := q.shardsOf(of)
	return shards != nil && q.key(c) == "" && slices.Contains(q.shardsOf(c), shards[0])
}

// isRetry reports whether two calls bring one request to one group.
func isRetry(a, b *call) bool {
	return a.Method == b.Method && a.Sum == b.Sum && group(a.To) == group(b.To)
}

// shardHistory says which groups have had the shard of a request, and gives the last message that
// each group has got about it.
func (q *quoter) shardHistory(of *call) contract.Message {
	const most = 3 // owners, and messages
	shards := q.shardsOf(of)
	if shards == nil {
		return contract.Message{}
	}
	var owners, messages []contract.Message
	shard := shards[0]
	owner := 0
	latest := 0
	for _, latest = range slices.Sorted(maps.Keys(q.Shards.Configs)) {
		if groups := q.Shards.Configs[latest]; uint(shard) < uint(len(groups)) &&
			groups[shard] != owner {
			owner = groups[shard]
			owners = append(owners, contract.Say("g%d in #%d", owner, latest))
		}
	}
	told := map[string]bool{}
	for _, c := range slices.Backward(q.moves(of, q.end())) {
		if !told[group(c.To)] && len(told) < most {
			told[group(c.To)] = true
			reply := q.replyOf(c)
			if c.failed && c.reply != nil {
				reply = contract.Say("%s (lost)", reply)
			}
			messages = append(messages, contract.Say("  %.3fs  %s from %s to %s: %s",
				q.steps[c.delivered].At.Seconds(), short(c.Method), c.From, c.To, reply))
		}
	}
	slices.Reverse(messages)
	if owners == nil {
		return contract.Message{}
	}
	return contract.Join("\n",
		contract.Say("configurations up to #%d assign shard %d to %s", latest, shard,
			contract.Join(", ", owners[max(0, len(owners)-most):]...)),
		contract.Join("\n", messages...))
}

// handOver returns the last request about a call's shard that the call's group has got before a
// write, which may be none. If the group pulls its shards, it returns the last pull instead.
func (q *quoter) handOver(of *call, write step) *call {
	moves := q.moves(of, cmp.Or(write.index, of.replied))
	got := lastOf(moves, func(c *call) bool { return group(c.To) == group(of.To) })
	pull := lastOf(moves, func(c *call) bool {
		return group(c.From) == group(of.To) && anyField(q.body(c.reply), isCollection)
	})
	if pull == nil || (got != nil && got.delivered > pull.delivered && !write.none()) {
		return got
	}
	return pull
}

func isCollection(_ string, v reflect.Value) bool {
	return v.Kind() == reflect.Map || v.Kind() == reflect.Slice
}

// lastMoves returns how a call's group has executed its last two kinds of requests about the
// call's shard.
func (q *quoter) lastMoves(of *call) []act {
	moves := slices.DeleteFunc(q.moves(of, q.end()),
		func(c *call) bool { return group(c.To) != group(of.To) || c.reply == nil })
	last := lastOf(moves, func(*call) bool { return true })
	return []act{q.answered(last),
		q.answered(lastOf(moves, func(c *call) bool { return c.Method != last.Method }))}
}
