package evidence

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Facts about a store whose groups hand shards to each other.
var (
	servedUnowned = sign("served-without-the-shard")
	servedLate    = sign("served-across-a-hand-over")
	overwritten   = sign("write-undone-by-a-hand-over")
	twiceInOne    = sign("executed-twice-in-one-group")
	twiceInTwo    = sign("executed-in-two-groups")
	configSkipped = sign("configuration-skipped")
	shardGone     = sign("hand-over-not-repeatable")
)

// A handOver is a message that carries a key from one group to another.
type handOver struct {
	from, to      string
	left, arrived int
	value         string
}

// shards follows each key from group to group.
func (r *run) shards() {
	if r.Header.Suite != "shardkv" {
		return
	}
	byKey := map[string][]*call{}
	var between []*call
	for _, c := range r.calls {
		if key := c.args.text(keyName); c.from.isClient() && key != "" {
			byKey[key] = append(byKey[key], c)
		} else if c.from.inShardGroup() && c.to.inShardGroup() && c.from.group() != c.to.group() {
			between = append(between, c)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		r.follow(key, byKey[key], between)
	}
	r.unrepeatable(between)
	r.configurations()
}

func (n *node) inShardGroup() bool { return strings.HasPrefix(n.name, "g") }

// The kinds of a client's write.
const (
	putKind    = "put"
	appendKind = "append"
)

// kind returns putKind, appendKind, or anything else if the request does not tell.
func (c *call) kind() string {
	_, method, _ := strings.Cut(c.method, ".")
	return strings.ToLower(cmp.Or(c.args.text(kindName), method))
}

// follow explains the first read of a key that lacks a write, or contains one twice.
func (r *run) follow(key string, calls, between []*call) {
	var writes []*call // since the last put
	for _, c := range calls {
		value := c.reply.text(valueName)
		switch {
		case !c.reads() && c.kind() != putKind && c.kind() != appendKind:
			return
		case !c.served():
		case c.kind() == putKind:
			writes = []*call{c}
		case !c.reads():
			writes = append(writes, c)
		// The trace may lack a part of the value, or have it under another name.
		case !strings.Contains(value, "…") && c.reply.get(valueName) != nil:
			for _, w := range writes {
				if w.replied < c.sent && !strings.Contains(value, w.args.text(valueName)) &&
					!mayBeReplaced(w, c, calls) {
					r.lostWrite(w, c, between)
					return
				}
			}
			if r.doubled(writes, c, calls) {
				return
			}
		}
	}
}

// mayBeReplaced reports whether a put may have been executed between a write and a read: one that
// was sent before the read's reply, and not confirmed before the write's first try.
func mayBeReplaced(w, read *call, calls []*call) bool {
	same := func(a *call) func(*call) bool {
		return func(b *call) bool { return reflect.DeepEqual(a.args, b.args) }
	}
	first := calls[slices.IndexFunc(calls, same(w))]
	return slices.ContainsFunc(calls, func(put *call) bool {
		return put.kind() == putKind && put.sent < read.replied && !same(w)(put) &&
			!slices.ContainsFunc(calls, func(c *call) bool {
				return c.served() && c.replied < first.sent && same(put)(c)
			})
	})
}

func handOvers(key string, between []*call) (all []handOver) {
	valueIn := func(o object) string {
		for _, v := range within(map[string]any(o), map[string]bool{key: true}) {
			if s, ok := v.(string); ok && s != key {
				return s
			}
		}
		return ""
	}
	for _, c := range between {
		if v := valueIn(c.args); v != "" {
			all = append(all, handOver{c.from.group(), c.to.group(), c.sent, c.delivered, v})
		} else if v := valueIn(c.reply); v != "" {
			all = append(all, handOver{c.to.group(), c.from.group(), c.replied, c.returned, v})
		}
	}
	return all
}

func (r *run) lostWrite(w, read *call, between []*call) {
	key, group := w.args.text(keyName), w.to.group()
	moves := handOvers(key, between)
	gone, back, came := never, never, false
	for _, m := range moves {
		arrives := m.arrived > w.replied && m.arrived < read.replied
		came = came || arrives && m.to == read.to.group()
		switch {
		case m.from == group && m.left < w.replied:
			gone = m.left
		case m.to == group && m.arrived != never && m.arrived < w.replied:
			gone = never
		case m.to == group && arrives && back == never:
			back = m.arrived
		}
	}
	switch {
	case gone > w.delivered:
		r.note(servedLate, read.replied, "%s got a write of %.40q, and confirmed it after its "+
			"group had handed the key over; a later read lacked the write", w.to, key)
	case slices.ContainsFunc(moves, func(m handOver) bool {
		return m.from == group && m.left > w.replied && (back == never || m.left < back) &&
			!strings.Contains(m.value, w.args.text(valueName))
	}):
		r.note(servedUnowned, read.replied,
			"%s confirmed a write of %.40q that was not in the copy which its group handed over",
			w.to, key)
	case gone != never: // the suite reports a group that serves a shard after handing it over
	// If no move of the key is known, any message may have carried it in a form that can't be
	// read.
	case read.to.group() != group && !came && (len(moves) > 0 || !mayHaveMoved(w, read, between)):
		r.note(servedUnowned, read.replied,
			"%s answered a read of %.40q before the key was seen to reach its group",
			read.to, key)
	case back != never && !slices.ContainsFunc(moves, func(m handOver) bool {
		return m.from == group && m.left > w.replied && m.left < back
	}):
		r.note(overwritten, read.replied,
			"a read lacked a write of %.40q at %s, after which a copy of the shard had arrived",
			key, w.to)
	}
}

// mayHaveMoved reports whether a request or an answer of another group has reached the group of a
// read, after a write.
func mayHaveMoved(w, read *call, between []*call) bool {
	return slices.ContainsFunc(between, func(c *call) bool {
		arrived := never
		if c.to.group() == read.to.group() {
			arrived = c.delivered
		} else if c.from.group() == read.to.group() && !c.refused() {
			arrived = c.returned
		}
		return arrived > w.replied && arrived < read.replied
	})
}

// doubled reports whether a read contains an append twice. Its finding says whether one group or
// several had received that append.
func (r *run) doubled(writes []*call, read *call, calls []*call) bool {
	var values []string
	requests := map[string]bool{}
	for _, w := range writes {
		if request := asText(w.args); !requests[request] {
			requests[request], values = true, append(values, w.args.text(valueName))
		}
	}
	written, moved := strings.Join(values, ""), ""
	for _, v := range values {
		if v == "" || strings.Count(read.reply.text(valueName), v) <= strings.Count(written, v) {
			continue
		}
		groups := map[string]bool{}
		for _, c := range calls {
			if c.args.text(valueName) == v && c.delivered != never {
				groups[c.to.group()] = true
			}
		}
		if moved = v; len(groups) == 1 {
			r.note(twiceInOne, read.replied, "%.40q was appended twice, by one group", v)
			return true
		}
	}
	if moved != "" {
		r.note(twiceInTwo, read.replied,
			"%.40q was appended twice, and more than one group had received it", moved)
	}
	return moved != ""
}

// manyRepeats is how often a request between groups must be repeated in vain for a finding.
const manyRepeats = 100

// unrepeatable looks for a request between groups whose reply was lost, and that then kept
// failing.
func (r *run) unrepeatable(between []*call) {
	lost, tries := map[string]*call{}, map[string]int{}
	for _, c := range between {
		switch request := c.to.group() + c.method + asText(c.args); {
		case c.served() && c.returned == never:
			lost[request], tries[request] = c, 0
		case c.served():
			delete(lost, request)
		case lost[request] != nil && c.reply != nil:
			if tries[request]++; tries[request] == manyRepeats {
				r.note(shardGone, c.sent,
					"a reply of %s to %s was lost, and its group then served none of %d "+
						"repeats of the request", lost[request].to, c.method, manyRepeats)
			}
		}
	}
}

// configurations looks for a configuration that no server of a group ever had.
func (r *run) configurations() {
	if r.sampled < len(r.Events) {
		return
	}
	had := map[string]map[int]int{} // the first event, by group and number
	for _, n := range r.nodes {
		if !n.inShardGroup() {
			continue
		}
		if had[n.group()] == nil {
			had[n.group()] = map[int]int{}
		}
		for _, s := range n.states {
			for _, v := range within(map[string]any(s.fields), map[string]bool{"Num": true}) {
				if num := asNumber(v); num > 0 && had[n.group()][num] == 0 {
					had[n.group()][num] = s.event
				}
			}
		}
	}
	for group, nums := range had {
		for _, num := range slices.Sorted(maps.Keys(nums)) {
			if num > 1 && nums[num-1] == 0 {
				r.note(configSkipped, nums[num],
					"a server of %s had configuration %d, and none was seen with %d",
					strings.TrimSuffix(group, "/"), num, num-1)
			}
		}
	}
}
