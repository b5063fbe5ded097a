package quote

import (
	"regexp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// breach quotes how a server decided to break a rule, and its last writes to the rule's fields.
func (q *quoter) breach(server string) {
	last := q.lastOf(server)
	if last.none() {
		return
	}
	o, c := last.Owner, q.lastCall(server, q.Method)
	var deed step // the change that has broken the rule
	var writes, more []step
	unwritten := false
	for _, field := range q.Fields {
		changes := func(s step) bool {
			return s.Owner == o && (s.writes() ||
				s.Kind == stalls.Fill && c != nil && s.index > c.delivered ||
				s.Kind == stalls.Call && !field.MatchString(s.Func)) && // the outermost call
				field.MatchString(s.What)
		}
		w := q.last(0, q.end(), changes)
		switch {
		case w.none():
			unwritten = true
			continue
		case w.Kind == stalls.Call: // and what the call has saved
			more = append(more, q.last(w.index, q.end(), calls(o, encoding)))
		default: // a change often takes two lines
			more = append(more, q.last(q.began(w.index), w.index, changes))
		}
		if writes = append(writes, w); w.At == last.At && w.Kind != stalls.Call {
			deed = deed.or(w)
		}
	}
	decision := q.guard(deed)
	if c != nil {
		decision = decision.or(q.ending(c))
	}
	guessed := c == nil && decision.none() && last.At == q.At
	if guessed {
		decision = q.last(q.began(last.index), q.end(), func(s step) bool {
			return s.Owner == o && (s.decides() || s.Kind == stalls.Return)
		})
	}
	around := []step{q.outerGuard(deed.or(decision)), q.inner(decision).or(q.inner(deed))}
	if !guessed {
		q.decided(decision, around...)
	} else if !decision.none() { // nothing but the time connects it with the rule
		q.add(contract.Say("%s has just run", server), append([]step{decision}, around...)...)
	}

	// A restart may be the cause if it was recent, or if nothing has written a field since.
	restarted := o.Restarted && q.Fields != nil && q.ranBefore(o) && (unwritten ||
		q.last(0, q.end(), func(s step) bool { return s.Owner == o && q.At-s.At > recent }).none())
	room := q.room()
	if restarted {
		room = max(1, room-2)
	}
	writes = slices.DeleteFunc(append(writes, more...), func(s step) bool { return !s.quotable() })
	q.add(contract.Say("%s last wrote what the rule is about", server),
		writes[:min(room, len(writes))]...)
	if restarted {
		q.restored(o, q.end())
	}
	q.sender(q.handled(decision))
}

// ranBefore reports whether a process before the restarted o has done more than boot. Otherwise
// the restart had nothing to lose.
func (q *quoter) ranBefore(o *stalls.Owner) bool {
	booted := map[*stalls.Owner]time.Duration{}
	for i := range q.steps {
		s := q.at(i)
		if s.node() != o.Name || s.Owner == o {
			continue
		}
		if at, ok := booted[s.Owner]; !ok {
			booted[s.Owner] = s.At
		} else if s.At > at && s.writes() {
			return true
		}
	}
	return len(booted) == 0 // the journal has forgotten that process
}

// decided quotes a decision, with more steps of the same goroutine.
func (q *quoter) decided(decision step, more ...step) {
	if decision.none() {
		return
	}
	heading := contract.Say("%s decided", decision.node())
	if c := q.handled(decision); c != nil {
		heading = contract.Say("%s decided in %s", c.To, c.name())
	}
	q.add(heading, append([]step{decision}, more...)...)
}

// delivered quotes where a server has just sent something on a channel, as Raft does to its
// service, and follows the value back: to the last write of a field that it came from, and to the
// restart of that server or of the one whose request it was. It reports whether there is a send.
func (q *quoter) delivered() bool {
	send := q.last(0, q.end(), func(s step) bool {
		return s.Kind == stalls.Wait && s.What == "a send" && s.At == q.At &&
			s.Owner.Process != nil && q.concerns(s)
	})
	if send.none() {
		return false
	}
	q.add(contract.Say("%s has just sent this on a channel", send.node()), send, q.guard(send))
	w := q.source(send, send.index)
	q.wrote(w)
	if !q.sender(q.handled(w)) && send.Owner.Restarted {
		q.restored(send.Owner, q.end())
	}
	q.decided(q.guard(w), q.outerGuard(w))
	return true
}

// sender quotes how the server that has made a call read its state back, and reports whether it
// has restarted at all. What it has lost then is missing from its requests. c may be nil.
func (q *quoter) sender(c *call) bool {
	if c == nil {
		return false
	}
	s := q.last(0, c.delivered, func(s step) bool { return s.node() == c.From })
	if s.none() || !s.Owner.Restarted {
		return false
	}
	q.add(contract.Say("%s, which sent %s, read this back after a restart", c.From, c.name()),
		q.loaded(s.Owner, c.delivered))
	return true
}

// lastCall returns the last call of a method that a server has got, nil if there is none.
func (q *quoter) lastCall(server, method string) *call {
	for _, c := range slices.Backward(q.calls) {
		if c.To == server && c.Method == method {
			return c
		}
	}
	return nil
}

// The names of the functions that save state, and of those that read it back.
var (
	encoding = regexp.MustCompile(`^(Encode|Marshal)`)
	decoding = regexp.MustCompile(`^(Decode|Unmarshal)`)
	saving   = regexp.MustCompile(`(?i)^(persist|save|snapshot$)`)
	loading  = regexp.MustCompile(`(?i)^(read|restore)`)
)

// calls returns a filter for the calls of such functions by o, or by anybody if o is nil.
func calls(o *stalls.Owner, names *regexp.Regexp) func(step) bool {
	return func(s step) bool {
		return s.Kind == stalls.Call && (o == nil || s.Owner == o) && names.MatchString(s.What)
	}
}

// restored quotes where a process has last read state back before an index, and where such state
// was saved before that.
func (q *quoter) restored(o *stalls.Owner, before int) {
	if q.hasRestored(o, before) {
		read := q.loaded(o, before)
		q.readBack(read)
		q.overwritten(read)
		q.saved(read)
	} else if o.Restarted && !q.last(0, before, calls(nil, encoding)).none() {
		q.add(contract.Say("%s has restarted, and was not seen to read anything back", o.Name),
			q.last(0, before, func(s step) bool {
				return s.Owner == o && s.quotable() && constructor.MatchString(s.Func)
			}))
	}
}

// overwritten quotes where a constructor has assigned to a field after it was read back.
func (q *quoter) overwritten(read step) {
	var fields []string
	for i, to := read.index, q.ended(read.index); i < to; i++ {
		switch s := q.at(i); {
		case s.none() || s.Task != read.Task || !s.writes():
		case s.Func == read.Func:
			fields = append(fields, s.What)
		case constructor.MatchString(s.Func) && slices.Contains(fields, s.What):
			q.add(contract.Say("%s changed %s after reading it back", s.node(), s.What), s)
			return
		}
	}
}

// hasRestored reports whether a process has read state back before an index. One that has only
// found its disk empty has not.
func (q *quoter) hasRestored(o *stalls.Owner, before int) bool {
	read := q.loaded(o, before)
	return !read.none() && (o.Restarted || !q.lastSave(read).none())
}

// readBack quotes a step of [quoter.loaded]. After the boot, it may have decoded a message.
func (q *quoter) readBack(read step) {
	if read.none() {
		return
	}
	if q.last(0, q.began(read.index), func(s step) bool { return s.Owner == read.Owner }).none() {
		q.add(contract.Say("%s read saved state back", read.node()), read)
	} else {
		q.add(contract.Say("%s decoded state", read.node()), read)
	}
}

// lastSave returns where state was saved before a step reads it back, if possible by that machine.
// All servers run the same code, and a snapshot may come from any of them.
func (q *quoter) lastSave(read step) step {
	encodes := func(s step) bool { return calls(nil, encoding)(s) && s.Package == read.Package }
	own := q.last(0, read.index, func(s step) bool {
		return encodes(s) &&
			s.node() == read.node()
	})
	return own.or(q.last(0, read.index, encodes), q.last(0, read.index, calls(nil, saving)))
}

// saved quotes [quoter.lastSave].
func (q *quoter) saved(read step) {
	s := q.lastSave(read)
	if !s.none() && encoding.MatchString(s.What) {
		q.add(contract.Say("%s had encoded state", s.node()), s)
	} else {
		q.add(contract.Say("%s had saved state", s.node()), s)
	}
}

// loaded returns where a process has last decoded state before an index, or better, where it has
// then stored the values.
func (q *quoter) loaded(o *stalls.Owner, before int) step {
	read := q.last(0, before, func(s step) bool { return calls(o, decoding)(s) && q.inLayer(s) })
	if read.none() && o.Restarted {
		read = q.last(0, before, calls(o, loading))
	}
	for i := read.index; !read.none() && i < before && q.steps[i].At == read.At; i++ {
		if s := q.at(i); !s.none() && s.Task == read.Task && s.Func == read.Func && s.writes() {
			return s
		}
	}
	return read
}

// inLayer reports whether a step is in the layer of the failure. A service's steps are in the
// journal even if a rule of its Raft has broken.
func (q *quoter) inLayer(s step) bool {
	return q.service || !servicePackage.MatchString(s.Package)
}

// sizeCode matches the lines that read the size of Raft's state.
var sizeCode = regexp.MustCompile(`(?i)raftstate|persistbytes`)

// compaction quotes the last decision about a snapshot, and where the last one was saved.
func (q *quoter) compaction() {
	decision := q.last(0, q.end(), func(s step) bool {
		return q.concerns(s) && s.tests() && (sizeCode.MatchString(s.Code) || s.Func == "Snapshot")
	})
	q.add(contract.Say("%s last decided about a snapshot", decision.node()), decision)
	saved := q.last(0, q.end(), func(s step) bool {
		return q.concerns(s) && calls(nil, saving)(s) && snapshotName.MatchString(s.What)
	})
	q.add(contract.Say("%s last saved a snapshot", saved.node()), saved)
}

// concerns reports whether a step is of the server that the check names, or else of any.
func (q *quoter) concerns(s step) bool { return q.Server == "" || s.node() == q.Server }

var snapshotName = regexp.MustCompile(`(?i)snap`)
