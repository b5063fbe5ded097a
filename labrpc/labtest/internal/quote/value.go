package quote

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file follows a wrong value back to the write or the restore that has made it.

// wrongAnswer returns the acts behind the wrong reply to a call, the likeliest origin first. write
// is the call that the check blames, or nil.
func (q *quoter) wrongAnswer(c, write *call) []act {
	q.findRoles()
	if len(q.appliers) == 0 { // the handler does it all
		q.roles = roles{}
		return []act{q.handled(c), q.handled(write)}
	}
	key := q.key(c)
	handOff := q.handOff(c)
	suspect := q.suspect(c)
	write = cmp.Or(write, suspect)
	answer := q.answered(c)
	executed := q.answered(write)
	submit := first(q.handling(c),
		func(s step) bool { return s.Indices.Of(stalls.Request) != nil })
	switch {
	case !sameRequest(handOff, submit): // it has got the result of another request
		return []act{q.awaited(c), answer.briefly()}
	case key != "" && !answer.uses(key): // no stored value has a part in it
		return []act{answer, q.awaited(c), q.took(c).briefly()}
	case write != nil && !executed.uses(key) && q.firstTry(write) == write: // it never ran
		return []act{executed, q.awaited(write), q.requested(write), answer.briefly()}
	}
	made := q.maker(answer, executed.step)
	acts := []act{made, executed, answer.briefly()}
	switch {
	case write == nil:
		acts = []act{made, answer, q.took(c).briefly()}
	case strings.Contains(q.text(c.reply, valueField), q.text(write.Event, valueField)):
		// It has run twice, so what matters is the state that its last execution has found.
		made = q.maker(executed, executed.step)
		acts = []act{executed}
		if write == suspect { // and is not only blamed
			q.tell(q.betweenTries(write, made))
		}
		c = write
		if q.firstTry(write).Sum != write.Sum { // the client has changed its request
			acts = append(acts, q.requested(write))
		}
		if !made.sameFunc(executed.step) || q.Shards.Of != nil {
			acts = append(acts, made)
		}
	case !executed.uses(key):
		acts = []act{executed, q.awaited(write), q.requested(write), made}
	case made.none():
		acts = []act{answer, executed.briefly(), q.awaited(c)}
		if leads := q.restored(answer.step, executed.step); leads != nil {
			// A later restore has not brought the write.
			acts = slices.Insert(acts, 0, act{step: cmp.Or(leads[0].step, leads[1].step),
				leads: leads, heading: contract.Say("%s ran", c.To)})
		}
	case group(c.To) == group(write.To):
		acts[1].brief = true
		if q.isRestoreSince(made, write) {
			q.tell(contract.Say("%s has restarted or got a snapshot since the missing write",
				c.To))
		}
	}
	if move := q.handOver(c, made.step); move != nil && (write == nil ||
		move.delivered > q.firstTry(write).sent || group(c.To) != group(write.To)) {
		q.tell(q.shardHistory(c))
		if write != nil && made.none() && executed.uses(key) && group(c.To) != group(write.To) {
			acts = []act{executed, answer.briefly()} // the value has not arrived
		}
		if group(move.From) == group(c.To) {
			return append(acts, q.answered(move))
		}
		return append(acts, q.requested(move))
	}
	return acts
}

// betweenTries says what has changed since the first try of a write that has run twice. made is
// the maker of what its last execution has found.
func (q *quoter) betweenTries(write *call, made act) (change contract.Message) {
	other := lastOf(q.requests, func(o *call) bool {
		if o.From != write.From || o.sent > write.sent || !q.isOf(o, write.caller.Op) ||
			group(o.To) == group(write.To) {
			return false
		}
		a := q.answered(o)
		return a.writes() && a.uses(q.key(write))
	})
	switch first := q.firstTry(write); {
	case other != nil:
		return contract.Say("%s, of another group, had executed an earlier try", other.To)
	case group(first.To) != group(write.To): // then its request may rightly differ
	case first.Sum != write.Sum:
		return contract.Say("%s has changed its request between two tries", write.From)
	case q.isRestoreSince(made, first):
		return contract.Say("%s has restarted or got a snapshot after the first try", write.To)
	}
	return change
}

// isRestoreSince reports whether a maker belongs to a restart or an InstallSnapshot after a call.
func (j *journal) isRestoreSince(made act, c *call) bool {
	return made.leads != nil && made.index > c.delivered &&
		(made.Boot || slices.ContainsFunc(j.calls, func(o *call) bool {
			return o.To == made.node() && strings.Contains(o.Method, "Snap") &&
				c.delivered < o.delivered && o.delivered < made.index
		}))
}

// firstTry returns the first call with a client's write that a server may have logged, or else c.
func (q *quoter) firstTry(c *call) *call {
	for _, o := range q.requests {
		if o.From == c.From && o.sent < c.sent && q.isOf(o, c.caller.Op) &&
			o.Method == c.Method && ((o.returned == 0 && o.delivered > 0) || q.hasWaited(o)) {
			return o
		}
	}
	return c
}

// hasWaited reports whether a handler has taken time for its reply.
func (j *journal) hasWaited(c *call) bool {
	return c.replied > 0 && j.steps[c.replied].At > j.steps[c.delivered].At
}

// suspect returns the last try of the last write to a call's key that the reply lacks, or has
// twice. It returns nil if there is none.
func (q *quoter) suspect(c *call) *call {
	key := q.key(c)
	got := q.text(c.reply, valueField)
	seen := map[string]bool{"": true, q.text(c.Event, valueField): true}
	for _, w := range slices.Backward(q.requests) {
		value := q.text(w.Event, valueField)
		err := q.text(w.reply, errField)
		if q.key(w) != key || seen[value] {
			continue
		}
		n := strings.Count(got, value)
		seen[value] = n < 2
		switch {
		case n > 1 && w.reply != nil && q.answered(w).writes() && q.firstTry(w) != w:
			return w
		case n == 0 && err != "ErrVersion" && err != "ErrNoKey" && w.caller.index < c.replied &&
			q.isFinal(w):
			return w
		case n == 1 && strings.HasPrefix(got, value) && !q.isAppend(w):
			return nil // it has replaced the earlier writes
		}
	}
	return nil
}

// isAppend reports whether a request says that it is an append.
func (j *journal) isAppend(c *call) bool {
	return short(c.Method) == "Append" || anyField(j.body(c.Event),
		func(_ string, v reflect.Value) bool { return strings.EqualFold(v.String(), "Append") })
}

// isOf reports whether a client has sent a request since it began an operation, which may be nil.
func (j *journal) isOf(c *call, op *stalls.Operation) bool {
	return op != nil && j.steps[c.sent].Seq > op.Begin
}

// isOver reports whether an operation had returned when the check failed.
func (j *journal) isOver(op *stalls.Operation) bool {
	return op.End > 0 && op.End <= j.steps[j.end()-1].Seq
}

// isFinal reports whether a call is the last try of an operation that has returned.
func (j *journal) isFinal(c *call) bool {
	op := c.caller.Op
	return op != nil && j.isOver(op) && c == lastOf(j.requests,
		func(o *call) bool { return o.caller.Op == op && o.Method == c.Method })
}

// maker returns the write or the restore that has made the value which an execution has found.
// Given the execution of a suspect, it skips the ordinary writes at that line. Only a restore has
// leads.
func (j *journal) maker(of act, suspect step) act {
	var w step
	if of.none() {
		return act{}
	}
	for field := range strings.FieldsSeq(of.Reads) {
		last := j.lastOn(field, of.index, func(s step) bool {
			return j.mutable[field] && s.Owner == of.Owner && s.writes() && !j.isIncidental(s) &&
				sameElement(s, of.step, field) && (suspect.none() || !s.sameLine(suspect))
		})
		if last.index > w.index {
			w = last
		}
	}
	if w.none() || (w.Boot && !w.Owner.Restarted) ||
		(suspect != of.step && w.Owner == suspect.Owner && w.index < suspect.index) {
		return act{}
	}
	return act{step: w, heading: contract.Say("%s wrote %s", w.node(), w.What),
		leads: j.restored(of.step, w)}
}

// restored returns how a process has last restored a snapshot before a step, and how snapshots are
// made. It returns nil if w, the last write to what the step reads, is a later one.
func (j *journal) restored(read, w step) []lead {
	var begin, encoded, taken step
	var made [2]step // encoded and taken, as they were at begin
	for _, s := range j.snapshots {
		if s.index > read.index {
			break
		} else if s.mentions(encodes) {
			encoded = s
		} else if lists(s.Calls, "Snapshot") {
			taken = s
		} else if s.Owner == read.Owner && !encoded.none() {
			begin = s
			made = [2]step{encoded, taken}
		}
	}
	encoded = cmp.Or(made[0], encoded)
	taken = cmp.Or(made[1], taken)
	last := first(slices.Values(j.round(begin)),
		func(s step) bool { return s.writes() && j.mutable[s.field()] && !j.isIncidental(s) })
	last = cmp.Or(last, j.decisions(j.round(begin)).step) // it may have ignored the snapshot
	if (begin.none() || w.index > max(begin.index, last.index)) && !(w.Boot && w.Owner.Restarted) {
		return nil
	}
	return []lead{{step: last, far: toField, shown: true},
		{step: begin, far: toExecution, shown: true},
		{step: taken, far: toExecution, shown: true, remark: contract.Say("makes snapshots")},
		{step: encoded, far: toField, shown: true, remark: contract.Say("makes snapshots")}}
}
