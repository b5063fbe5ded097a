package stalls

import (
	"reflect"
	"slices"
)

// A send in a select can be part of a deadlock only if the other cases never become ready. A run
// can't show that of a timeout that has not fired. It can show that a channel is one that Kill
// closes, such as that of the server's context, and that nothing else has used it.

// A choice is one execution of a select.
type choice struct {
	receives []reflect.Value // the channels of the cases that receive
	// Kill has closed all of them, and until then none was ready.
	onlyKill bool
}

// escapes reports whether the select of a request may have another way to go on.
func (r *request) escapes() bool {
	return r.others > 0 && (r.choice == nil || len(r.choice.receives) != r.others ||
		!r.choice.onlyKill)
}

// Kill calls the function that stops o's dead process, and notes which channels it closes.
func (o *Owner) Kill(stop func()) {
	d := o.Director
	if d == nil {
		stop()
		return
	}
	unused := d.unusedChoices(o)
	stop()
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range unused {
		c.onlyKill = !slices.ContainsFunc(c.receives,
			func(v reflect.Value) bool { return !closed(v) })
	}
}

// unusedChoices returns the selects in o's cycles whose other channels have never been ready.
func (d *Director) unusedChoices(o *Owner) (unused []*choice) {
	d.mu.Lock()
	defer d.mu.Unlock()
	used := func(v reflect.Value) bool {
		ch := d.channels[v.UnsafePointer()]
		return ch == nil || ch.sends > 0 || closed(v) // timers are not in the map
	}
	for _, c := range d.cycles {
		for _, e := range c {
			if e.task.owner == o && e.choice != nil &&
				!slices.ContainsFunc(e.choice.receives, used) {
				unused = append(unused, e.choice)
			}
		}
	}
	return unused
}

// closed reports whether a channel is closed. It may take a value, which a dead process won't
// miss.
func closed(channel reflect.Value) bool {
	value, sent := channel.TryRecv()
	return value.IsValid() && !sent
}
