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

// This file finds the requests that moved a shard between replica groups. Such a request, called a
// move, names a shard but no key. The parameter subject is the call whose shard is of interest.

// Shards describes a sharded store. It is zero for any other system.
type Shards struct {
	ShardOfKey func(key string) int // returns the shard of a key
	Prefix     string               // of a group's name: "g" for the replica "g100/0"
	Configs    map[int][]int        // for each configuration's number, the group of each shard
}

func (q *quoter) isSharded() bool { return q.Shards.ShardOfKey != nil }

// shardField matches field names such as Shard, ShardIDs and sid.
var shardField = regexp.MustCompile(`(?i)^(shard_?(id|idx|index|num|no|list)?|sid)s?$`)

// shardsOf returns the shard of a request's key or, for a move, the sorted shards that it names.
func (q *quoter) shardsOf(c *call) []int {
	isToGroup := strings.HasPrefix(c.To, q.Shards.Prefix) // and not to the controller
	if !q.isSharded() || !isToGroup {
		return nil
	}
	if key := q.keyOf(c); key != "" {
		return []int{q.Shards.ShardOfKey(key)}
	}
	for _, f := range fieldsOf(q.body(c.Event)) {
		if !shardField.MatchString(f.name) {
			continue
		}
		if shards := integersIn(f.value); shards != nil {
			return shards
		}
	}
	return nil
}

// integersIn returns an integer, a slice's integer elements or a map's integer keys, sorted.
func integersIn(v reflect.Value) []int {
	var items []reflect.Value
	switch v.Kind() {
	case reflect.Map:
		items = v.MapKeys()
	case reflect.Slice:
		for i := range v.Len() {
			items = append(items, v.Index(i))
		}
	default:
		items = append(items, v)
	}
	var integers []int
	for _, item := range items {
		if item.CanInt() {
			integers = append(integers, int(item.Int()))
		}
	}
	slices.Sort(integers)
	return integers
}

// movesShardOf reports whether c is a move of the shard that the call subject is about.
func (q *quoter) movesShardOf(c, subject *call) bool {
	shards := q.shardsOf(subject)
	return shards != nil && q.keyOf(c) == "" && slices.Contains(q.shardsOf(c), shards[0])
}

// movesOf returns the moves of subject's shard, in order of arrival. It ignores moves that arrived
// after the journal index until. Consecutive retries of one move are reduced to the retry whose
// handler made the most progress, or the latest of these in a tie.
func (q *quoter) movesOf(subject *call, until int) []*call {
	var moves []*call
	for _, c := range q.calls {
		if c.deliveredIndex > until || c.isBetweenPeers() || !q.movesShardOf(c, subject) {
			continue
		}
		last := len(moves) - 1
		if last < 0 || !isRetry(moves[last], c) {
			moves = append(moves, c)
		} else if q.progressOf(c) >= q.progressOf(moves[last]) {
			moves[last] = c
		}
	}
	return moves
}

// isRetry reports whether two calls bring the same request to the same group.
func isRetry(a, b *call) bool {
	return a.Method == b.Method && a.Sum == b.Sum && sameGroup(a.To, b.To)
}

// lastTransfer returns the move that last brought subject's shard to the group that received
// subject, or nil. It prefers a pull, which the group sent and whose reply carried the data, to a
// push, which the group received.
func (q *quoter) lastTransfer(subject *call) *call {
	moves := q.movesOf(subject, subject.repliedIndex)
	push := lastCall(moves, func(c *call) bool { return sameGroup(c.To, subject.To) })
	pull := lastCall(moves, func(c *call) bool {
		return sameGroup(c.From, subject.To) &&
			slices.ContainsFunc(fieldsOf(q.body(c.reply)), bodyField.isCollection)
	})
	return cmp.Or(pull, push)
}

func (f bodyField) isCollection() bool {
	return f.value.Kind() == reflect.Map || f.value.Kind() == reflect.Slice
}

// maxHistory is the number of owners, and of moves, in the history of a shard.
const maxHistory = 3

// shardHistory describes the last owners and moves of subject's shard, if any are known:
//
//	configurations up to #3 assign shard 1 to g2 in #1, g1 in #2
//	  4.200s  Install from g2/0 to g1/0: OK
func (q *quoter) shardHistory(subject *call) contract.Message {
	shards := q.shardsOf(subject)
	if shards == nil {
		return contract.Message{}
	}
	shard := shards[0]
	var owners []contract.Message
	owner := 0 // group 0 means that the shard is unassigned
	numbers := slices.Sorted(maps.Keys(q.Shards.Configs))
	for _, number := range numbers {
		groups := q.Shards.Configs[number]
		if 0 <= shard && shard < len(groups) && groups[shard] != owner {
			owner = groups[shard]
			owners = append(owners,
				contract.Say("%s%d in #%d", q.Shards.Prefix, owner, number))
		}
	}
	if owners == nil {
		return contract.Message{}
	}
	owners = owners[max(0, len(owners)-maxHistory):]
	summary := contract.Say("configurations up to #%d assign shard %d to %s", slices.Max(numbers),
		shard, contract.Join(", ", owners...))
	return contract.Join("\n", summary, q.describeLastMoves(subject))
}

// describeLastMoves returns one row for each of the last maxHistory groups that received a move of
// subject's shard. The row describes the last such move to the group.
func (q *quoter) describeLastMoves(subject *call) contract.Message {
	var rows []contract.Message
	seen := map[string]bool{}
	for _, c := range slices.Backward(q.movesOf(subject, q.end())) {
		if seen[groupOf(c.To)] || len(rows) == maxHistory {
			continue
		}
		seen[groupOf(c.To)] = true
		reply := q.summarizeReply(c)
		if c.failed && c.reply != nil {
			reply = contract.Say("%s (lost)", reply)
		}
		rows = append(rows, contract.Say("  %.3fs  %s from %s to %s: %s",
			q.steps[c.deliveredIndex].At.Seconds(), shortMethod(c.Method), c.From, c.To, reply))
	}
	slices.Reverse(rows)
	return contract.Join("\n", rows...)
}
