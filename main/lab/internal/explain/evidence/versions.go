package evidence

import (
	"reflect"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/raft/rafttest/names"
)

// Facts about the stores with versions, of the labs since 2025.
var (
	doubtHidden   = sign("resent-put-reported-as-refused")
	errorHidden   = sign("refused-put-reported-as-done")
	wrongVersion  = breach("put-against-the-version")
	wrongNoKey    = breach("missing-key-misreported")
	oldMoveObeyed = sign("version-fell-after-an-old-move")
)

var versionName = names.Of(`version`)

// reports compares a clerk's result with the replies to its requests. A slow refusal is no sign
// that the put was executed, since ErrWrongGroup also goes through the log.
func (r *run) reports(op operation, last *call) {
	told, heard := op.output.text(errName), last.reply.text(errName)
	accepted := func(c *call) bool { return !c.reads() && c.reply.text(errName) == "OK" }
	if told == "OK" && heard == "ErrVersion" && !slices.ContainsFunc(op.calls, accepted) {
		r.note(errorHidden, op.returned, "%s returned OK, though %s had answered ErrVersion",
			op.client, last.to)
	}
	for _, c := range op.calls {
		if told != "ErrVersion" || c == last || c.delivered == never || !samePut(c, last) {
			continue
		}
		switch {
		case accepted(c):
			r.note(doubtHidden, op.returned, "%s returned ErrVersion for a put, though %s had "+
				"accepted an earlier try", op.client, c.to)
		case c.returned == never && !c.repeated:
			r.note(doubtHidden, op.returned, "%s returned ErrVersion for a put, though %s had "+
				"received an earlier try, to which no reply came", op.client, c.to)
		case slices.ContainsFunc(r.calls, func(get *call) bool { return shows(get, c) }):
			r.note(doubtHidden, op.returned, "%s returned ErrVersion for a put, though %s had "+
				"received an earlier try, and a get returned the put's value", op.client, c.to)
		}
	}
}

// samePut reports whether two requests are for one put.
func samePut(a, b *call) bool {
	return !a.reads() && a.from == b.from && a.args.text(keyName) == b.args.text(keyName) &&
		a.args.text(valueName) == b.args.text(valueName) &&
		a.args.number(versionName) == b.args.number(versionName)
}

// shows reports whether a get has returned the value and version that a put makes.
func shows(get, put *call) bool {
	return get.reply.number(versionName) == put.args.number(versionName)+1 &&
		get.args.text(keyName) == put.args.text(keyName) &&
		get.reply.text(valueName) == put.args.text(valueName) && get.reads()
}

// A pair is the latest version and value of a key, according to the replies.
type pair struct {
	version int
	value   string
	put     *call
}

// versions follows the version of each key through the servers' replies.
func (r *run) versions() {
	var calls []*call
	for _, n := range r.nodes {
		for _, c := range n.in {
			if c.reply == nil || c.refused() || c.args.get(keyName) == nil ||
				!known(max(c.args.number(versionName), c.reply.number(versionName))) {
				continue
			}
			if c.readable() {
				calls = append(calls, c)
			} else if !c.reads() && !r.hasReplicas(c.to) {
				return // it may have made a version
			}
		}
	}
	slices.SortFunc(calls, func(a, b *call) int { return a.replied - b.replied })
	pairs := map[string]pair{}
	for _, c := range calls {
		key := c.args.text(keyName)
		p, made := pairs[key], c.args.number(versionName)+1
		if r.hasReplicas(c.to) {
			r.replicated(c, p)
		} else if len(c.to.delays) == 0 && len(c.to.crashes) == 0 && r.atOnce(c) {
			r.single(c, p)
		}
		if c.reads() || c.reply.text(errName) != "OK" {
			continue
		}
		if made > p.version { // otherwise its reply is late
			pairs[key] = pair{made, c.args.text(valueName), c}
		}
	}
	if r.Header.Suite == "lock" {
		r.locks(calls)
	}
}

// readable reports whether a get or put and its reply have the course's fields and errors.
func (c *call) readable() bool {
	carrier := c.args
	if c.reads() {
		carrier = c.reply
	}
	return slices.Contains(answerErrs, c.reply.text(errName)) &&
		known(carrier.number(versionName)) && carrier.get(valueName) != nil
}

// single examines a reply of an unreplicated server, which replies in the order of execution.
func (r *run) single(c *call, p pair) {
	err, version, key := c.reply.text(errName), c.args.number(versionName), c.args.text(keyName)
	switch {
	case !c.reads() && err == "OK" && version != p.version && r.resent(c):
	case !c.reads() && (err == "OK") != (version == p.version):
		r.note(wrongVersion, c.replied, "%s answered %s to a put at version %d, when %.40q had "+
			"version %d", c.to, err, version, key, p.version)
	case (err == "ErrNoKey") != (p.version == 0 && version != 0):
		r.note(wrongNoKey, c.replied,
			"%s answered %s, when %.40q had been put %d times", c.to, err, key, p.version)
	case c.reads() && err == "OK" &&
		(c.reply.number(versionName) != p.version || c.reply.text(valueName) != p.value):
		r.note(wrongVersion, c.replied,
			"%s returned %.40q of version %d, but the last put that it accepted made %.40q "+
				"of version %d",
			c.to, c.reply.text(valueName), c.reply.number(versionName), p.value, p.version)
	}
}

// resent reports whether a request has arrived before, so that servers may remember the reply.
func (r *run) resent(c *call) bool {
	return slices.ContainsFunc(c.from.out, func(x *call) bool {
		return x.delivered != never && x.delivered < c.delivered &&
			reflect.DeepEqual(x.args, c.args)
	})
}

// replicated examines a reply that shows an older version than an earlier put has created.
func (r *run) replicated(c *call, p pair) {
	saw := c.reply.number(versionName)
	switch err := c.reply.text(errName); {
	case err == "ErrNoKey":
		saw = 0
	case err == "OK" && !c.reads():
		saw = c.args.number(versionName)
	}
	if !known(saw) || p.put == nil || saw >= p.version {
		return
	}
	// A request that arrived before the put's reply may be earlier in the log, and a repeated put
	// may get a stored reply.
	if p.put.replied > c.delivered || !c.reads() && r.resent(c) ||
		c.to.group() != p.put.to.group() {
		return
	}
	if move := r.oldMove(c, p.put); !move.IsZero() {
		r.note(oldMoveObeyed, c.replied,
			"%s had version %d of %.40q %s, though %s had made version %d",
			c.to, saw, c.args.text(keyName), move, p.put.to, p.version)
	}
}

// oldMove describes a controller's request for a shard that the group has accepted between a put
// and a later call, though its configuration was no later than an earlier request's. It returns
// the zero message if there is none.
func (r *run) oldMove(c, put *call) (when contract.Message) {
	latest, first := map[string]int{}, map[string]int{} // number and event, by method and shard
	var moves []*call
	for _, n := range r.nodes {
		for _, m := range n.in {
			if n.group() == c.to.group() && m.args["Shard"] != nil && m.served() {
				moves = append(moves, m)
			}
		}
	}
	slices.SortFunc(moves, func(a, b *call) int { return a.replied - b.replied })
	for _, m := range moves {
		shard, num := m.method+asText(m.args["Shard"]), asNumber(m.args["Num"])
		if known(num) && first[shard] > 0 && num <= latest[shard] && first[shard] < put.replied &&
			m.replied > put.replied && m.replied < c.replied {
			format := "after its group accepted %s of shard %v and configuration %d again"
			if num < latest[shard] {
				format = "after its group accepted %s of shard %v and the older configuration %d"
			}
			return contract.Say(format, m.method, m.args["Shard"], num)
		}
		if num > latest[shard] {
			latest[shard], first[shard] = num, m.replied
		}
	}
	return when
}

// restoredBefore reports whether a server has restarted or got a snapshot before an event.
func (r *run) restoredBefore(n *node, event int) bool {
	return n.life(event) > 1 || slices.ContainsFunc(n.in, func(c *call) bool {
		return c.delivered < event && strings.Contains(strings.ToLower(c.method), "snapshot")
	})
}
