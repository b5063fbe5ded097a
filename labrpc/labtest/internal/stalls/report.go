package stalls

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// meanwhile is what a node did during a stall.
type meanwhile struct {
	received []received
	funcs    []string // in which other goroutines passed a site
}

type received struct {
	labrpc.Event
	handled bool // it is a request, and its handler has returned
}

// Bounds on what a stall remembers and a report shows.
const (
	mostReceived = 64
	mostShown    = 3
)

func (m *meanwhile) passed(site *Site) {
	if site.After && !slices.Contains(m.funcs, site.Func) {
		m.funcs = append(m.funcs, site.Func)
	}
}

// Observe notes the messages of nodes with a stalled goroutine.
func (d *Director) Observe(e *labrpc.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch e.Kind {
	case labrpc.Dropped, labrpc.ReplyDropped, labrpc.Held, labrpc.Failed:
		d.lastLoss = d.world.Now()
	}
	for _, s := range d.current {
		switch {
		case !s.owner.Alive():
		case e.Kind == labrpc.Delivered && e.To == s.Node,
			e.Kind == labrpc.Returned && e.From == s.Node:
			if len(s.received) < mostReceived {
				s.received = append(s.received, received{Event: *e})
			}
		case e.Kind == labrpc.Replied && e.To == s.Node:
			for i := range s.received {
				if r := &s.received[i]; !r.Reply && r.From == e.From && r.N == e.N {
					r.handled = true
				}
			}
		}
	}
}

// message says what the node did, as a predicate.
func (r *received) message() contract.Message {
	what := contract.Verbatim(r.Method[strings.LastIndexByte(r.Method, '.')+1:])
	if body := reflect.Indirect(reflect.ValueOf(r.Body())); body.Kind() == reflect.Struct {
		if field, ok := body.Type().FieldByName("Term"); ok {
			if term, err := body.FieldByIndexErr(field.Index); err == nil {
				if r.Reply && !r.handled {
					return contract.Say("got a reply of term %v to %s", term, what)
				}
				what = contract.Say("%s of term %v", what, term)
			}
		}
	}
	switch {
	case r.handled:
		return contract.Say("handled %s", what)
	case r.Reply:
		return contract.Say("got a reply to %s", what)
	}
	return contract.Say("received %s", what)
}

// message returns nothing if nothing happened.
func (m *meanwhile) message() (text contract.Message) {
	var did []contract.Message
	for i := range m.received {
		one := m.received[i].message()
		if !slices.ContainsFunc(did,
			func(known contract.Message) bool { return known.String() == one.String() }) {
			did = append(did, one)
		}
	}
	if n := len(did) - mostShown; n > 1 {
		did = slices.Replace(did, 0, n, contract.Say("got at least %d earlier messages", n))
	}
	last := contract.Join(", ", did...)
	switch funcs := strings.Join(m.funcs, ", "); {
	case len(did) > 0 && funcs != "":
		return contract.Say("meanwhile it %s;\nits other goroutines ran %s", last, funcs)
	case len(did) > 0:
		return contract.Say("meanwhile it %s", last)
	case funcs != "":
		return contract.Say("meanwhile its other goroutines ran %s", funcs)
	}
	return text
}

// Brief describes a stall that begins.
func (s *Stall) Brief() contract.Message {
	if s.Site.After {
		return contract.Say("stalls in %s after %s, for %v", s.Site.Func, s.Site.Op.message(),
			rounded(s.For))
	}
	return contract.Say("stalls in %s before %s, for %v", s.Site.Func, s.Site.Op.message(),
		rounded(s.For))
}

// rounded returns d with three digits.
func rounded(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit)
}

// Report describes the stalls so far, or the last few of them: between which lines, and what
// happened meanwhile. The latest comes first, since a short report has room for only one. It
// returns nothing if there were none. It shows the code of each line once, and not at all if the
// report has it among its quotes.
func (d *Director) Report(now time.Duration, quotes []contract.Quote) contract.Message {
	d.mu.Lock()
	defer d.mu.Unlock()
	var rows []contract.Message
	shown := d.stalls
	if len(shown) > mostShown {
		shown = slices.DeleteFunc(slices.Clone(shown),
			func(s *Stall) bool { return s.At+s.For > now })
		slices.SortStableFunc(shown,
			func(a, b *Stall) int { return cmp.Compare(a.At+a.For, b.At+b.For) })
		if len(shown) == 0 {
			return contract.Say("There were %d stalls, and none has ended.", len(d.stalls))
		}
		shown = shown[max(0, len(shown)-mostShown):]
		rows = append(rows, contract.Say(
			"There were %d stalls. These ended last, and need not be the cause:", len(d.stalls)))
	}
	var quoted []contract.SourceLine
	for _, q := range quotes {
		quoted = append(quoted, q.Lines...)
	}
	for _, s := range slices.Backward(shown) {
		rows = append(rows, contract.Join(";\n", contract.Say("%s stalled between %s and %s",
			s.Node, s.from.message(), s.to.message()), s.meanwhile.message()))
		for _, p := range []Place{s.from, s.to} {
			if !Quotes(quoted, p) {
				rows = append(rows, p.quoted())
				quoted = append(quoted,
					contract.SourceLine{File: p.File, Line: p.Line, Code: p.Code})
			}
		}
		when := contract.Say("at %s, for %v", trace.Stamp(s.At), rounded(s.For))
		if s.blocks {
			when = contract.Say("%s, holding a lock that others wanted", when)
		}
		rows = append(rows, when)
	}
	return contract.Join("\n", rows...)
}
