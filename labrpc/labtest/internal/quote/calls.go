package quote

import (
	"cmp"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// A call is one copy of a request. Its times are indices of steps, or 0.
type call struct {
	*labrpc.Event
	reply                              *labrpc.Event
	sent, delivered, replied, returned int
	failed                             bool

	handler, caller step // their first steps after the request, and after the reply or the failure
}

// short returns a method without its service.
func short(method string) string { return method[strings.LastIndexByte(method, '.')+1:] }

func group(server string) string { return path.Dir(server) }

func sameGroup(c *call) bool { return !fault.IsClient(c.From) && group(c.From) == group(c.To) }

// findCalls relates messages to goroutines. The world takes one event at a time, so the first step
// after a message is that of its handler, or of its caller.
func (j *journal) findCalls() {
	type id struct {
		from, to string
		n        uint64
		copy     int
	}
	open := map[id]*call{}
	for i, s := range j.steps {
		e := s.Message
		if e == nil {
			continue
		}
		var next step
		if i+1 < j.end() && j.steps[i+1].At == s.At && j.steps[i+1].Seq == s.Seq+1 {
			next = j.at(i + 1)
		}
		key := id{e.From, e.To, e.N, e.Copy}
		if e.Kind == labrpc.Returned && open[key] == nil && open[id{e.From, e.To, e.N, 1}] == nil {
			key.copy = 0 // the network has duplicated the only reply
		}
		c := open[key]
		if e.Kind == labrpc.Sent || (e.Kind == labrpc.Delivered && c == nil) {
			c = &call{Event: e, sent: i}
			open[key] = c
			if !sameGroup(c) && !e.OneWay {
				j.requests = append(j.requests, c)
			}
		}
		switch {
		case c == nil, e.Kind == labrpc.Sent:
		case e.Kind == labrpc.Delivered:
			c.Event, c.delivered, j.calls = e, i, append(j.calls, c)
			if next.node() == e.To && next.begins() {
				c.handler = next
			}
		case e.Kind == labrpc.Returned, e.Kind == labrpc.Failed:
			c.failed = e.Kind == labrpc.Failed
			if !c.failed {
				c.returned = i
			}
			if !next.none() && (next.node() == e.From || next.Owner.Process == nil) &&
				(next.Op == nil || next.Op.Begin < j.steps[c.sent].Seq) {
				c.caller = next
			}
		default: // a reply may be lost long after it was sent
			c.replied = cmp.Or(c.replied, i)
			c.reply = cmp.Or(c.reply, e)
		}
	}
}

// lastOf returns the last of some calls that fits, or nil.
func lastOf(calls []*call, fits func(*call) bool) *call {
	for _, c := range slices.Backward(calls) {
		if fits(c) {
			return c
		}
	}
	return nil
}

// sender returns the step that has sent a request, or has called the library's clerk for it.
func (j *journal) sender(c *call) step {
	from, _ := j.instant(c.sent)
	if !c.caller.none() {
		last := first(j.before(c.caller), func(s step) bool { return s.index < c.sent })
		send := first(j.since(last),
			func(s step) bool { return s.is(stalls.Send) || s.At < last.At })
		if send.is(stalls.Send) && send.At == last.At {
			return send
		}
		return last
	}
	waiting := func(s step) bool {
		return s.is(stalls.Send) && cmp.Or(s.What, c.Method) == c.Method &&
			j.finalOf[s.Task].index < c.sent
	}
	steps := j.between(from, c.sent)
	return cmp.Or(first(steps, func(s step) bool { return waiting(s) && s.node() == c.From }),
		first(steps, func(s step) bool { // the actor that uses a client's ends may have any name
			return waiting(s) && s.Owner.Process == nil && fault.IsClient(c.From)
		}))
}

// body returns the content of a message, which may be nil.
func (j *journal) body(e *labrpc.Event) reflect.Value {
	if _, known := j.bodies[e]; !known && e != nil {
		j.bodies[e] = reflect.Indirect(reflect.ValueOf(e.Body()))
	}
	return j.bodies[e]
}

// The usual names of the strings in a store's messages.
var (
	keyField   = regexp.MustCompile(`(?i)^k(ey)?$`)
	valueField = regexp.MustCompile(`(?i)^(v|val|value|result)$`)
	errField   = regexp.MustCompile(`(?i)^(err(or)?|status)$`)
)

func (j *journal) key(c *call) string { return j.text(c.Event, keyField) }

// text returns a message's string with such a name, or else "".
func (j *journal) text(e *labrpc.Event, name *regexp.Regexp) (text string) {
	anyField(j.body(e), func(field string, v reflect.Value) bool {
		if v.Kind() == reflect.String && name.MatchString(field) {
			text = v.String()
		}
		return text != ""
	})
	return text
}

// anyField reports whether a field of a struct fits, or one of a struct within it.
func anyField(v reflect.Value, fits func(name string, v reflect.Value) bool) bool {
	v = reflect.Indirect(v)
	if v.Kind() != reflect.Struct {
		return false
	}
	for field, v := range v.Fields() {
		if fits(field.Name, v) || anyField(v, fits) {
			return true
		}
	}
	return false
}
