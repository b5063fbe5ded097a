package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Facts about a store whose groups hand shards to each other.
var (
	twiceInOne = sign("executed-twice-in-one-group")
	twiceInTwo = sign("executed-in-two-groups")
)

// shards follows each key from group to group.
func (r *run) shards() {
	if r.Header.Suite != "shardkv" {
		return
	}
	byKey := map[string][]*call{}
	for _, c := range r.calls {
		if key := c.args.text(keyName); c.from.isClient() && key != "" {
			byKey[key] = append(byKey[key], c)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		r.follow(byKey[key])
	}
}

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

// follow explains the first read of a key that contains a write twice.
func (r *run) follow(calls []*call) {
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
			if r.doubled(writes, c, calls) {
				return
			}
		}
	}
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
