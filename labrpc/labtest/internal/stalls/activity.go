package stalls

import (
	"reflect"
	"slices"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
)

// nodeActivity records what the rest of a node did while one of its goroutines was stalled.
type nodeActivity struct {
	arrivals []arrival
	funcs    []string // the functions in which other goroutines completed an operation
}

// An arrival is a request or a reply that has reached the node.
type arrival struct {
	labrpc.Event
	handled bool // whether the message is a request whose handler has returned
}

const (
	maxArrivalsKept  = 64 // the most arrivals recorded for one stall
	maxArrivalsShown = 3  // the number of arrivals listed when a report abbreviates the list
)

// recordVisit is called when another goroutine of the node reaches a site, which is a point in the
// source just before or after a synchronizing operation. If the operation has completed,
// recordVisit records the name of the enclosing function.
func (a *nodeActivity) recordVisit(site *Site) {
	opCompleted := site.After
	if opCompleted && !slices.Contains(a.funcs, site.Func) {
		a.funcs = append(a.funcs, site.Func)
	}
}

// Observe adds a network event to the activity of the nodes that have a stalled goroutine. It also
// records the time of the last lost message.
func (d *Director) Observe(e *labrpc.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch e.Kind {
	case labrpc.Dropped, labrpc.ReplyDropped, labrpc.Held, labrpc.Failed:
		d.lastLossAt = d.world.Now()
	}
	for _, s := range d.activeStalls {
		if s.owner.Alive() {
			s.activity.recordEvent(s.Node, e)
		}
	}
}

// recordEvent adds an arrival if the event e delivers a request or a reply to node. If e is node's
// reply to a recorded request, recordEvent marks that request as handled.
func (a *nodeActivity) recordEvent(node string, e *labrpc.Event) {
	switch {
	case e.Kind == labrpc.Delivered && e.To == node, e.Kind == labrpc.Returned && e.From == node:
		if len(a.arrivals) < maxArrivalsKept {
			a.arrivals = append(a.arrivals, arrival{Event: *e})
		}
	case e.Kind == labrpc.Replied && e.To == node:
		for i := range a.arrivals {
			request := &a.arrivals[i]
			isSameCall := request.From == e.From && request.N == e.N
			if !request.Reply && isSameCall {
				request.handled = true
			}
		}
	}
}

// describe returns a phrase such as "handled RequestVote of term 3".
func (a *arrival) describe() contract.Message {
	rpcName := contract.Verbatim(a.Method[strings.LastIndexByte(a.Method, '.')+1:])
	if term, ok := a.term(); ok {
		if a.Reply {
			return contract.Say("got a reply of term %v to %s", term, rpcName)
		}
		rpcName = contract.Say("%s of term %v", rpcName, term)
	}
	switch {
	case a.handled:
		return contract.Say("handled %s", rpcName)
	case a.Reply:
		return contract.Say("got a reply to %s", rpcName)
	}
	return contract.Say("received %s", rpcName)
}

// term returns the message's field Term, if it has one.
func (a *arrival) term() (reflect.Value, bool) {
	body := reflect.Indirect(reflect.ValueOf(a.Body()))
	if body.Kind() != reflect.Struct {
		return reflect.Value{}, false
	}
	field, ok := body.Type().FieldByName("Term")
	if !ok {
		return reflect.Value{}, false
	}
	term, err := body.FieldByIndexErr(field.Index)
	return term, err == nil
}

// describe returns a clause that begins with "meanwhile", or the zero message if the node was
// idle.
func (a *nodeActivity) describe() contract.Message {
	var phrases []contract.Message
	seen := map[string]bool{}
	for i := range a.arrivals {
		phrase := a.arrivals[i].describe()
		if !seen[phrase.String()] {
			seen[phrase.String()] = true
			phrases = append(phrases, phrase)
		}
	}
	// Replace the oldest phrases with a count. Replacing a single phrase would save nothing.
	if excess := len(phrases) - maxArrivalsShown; excess > 1 {
		phrases = slices.Replace(phrases, 0, excess,
			contract.Say("got at least %d earlier messages", excess))
	}

	messages := contract.Join(", ", phrases...)
	funcs := strings.Join(a.funcs, ", ")
	switch {
	case len(phrases) > 0 && funcs != "":
		return contract.Say("meanwhile it %s;\nits other goroutines ran %s", messages, funcs)
	case len(phrases) > 0:
		return contract.Say("meanwhile it %s", messages)
	case funcs != "":
		return contract.Say("meanwhile its other goroutines ran %s", funcs)
	}
	return contract.Message{}
}
