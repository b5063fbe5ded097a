package stall

import (
	"reflect"

	"6.824/labrpc/labtest/internal/stalls"
)

// The functions of this file tell the search for possible deadlocks who uses a channel. Each
// returns its channel: c <- v becomes To(0, c) <- v.

// To precedes a send. In a select, others is the number of its other cases, which all receive.
func To[C any](others int, c C) C {
	if v, ok := followed(c); ok {
		stalls.Sends(v, v.Len() == v.Cap(), others)
	}
	return c
}

// Offer precedes a close, or a send in a select that has a default or another send.
func Offer[C any](c C) C {
	if v, ok := followed(c); ok {
		stalls.Sends(v, false, 0)
	}
	return c
}

// From precedes a receive at a site, or a range loop over what may be a channel.
func From[C any](site *Site, c C) C {
	if v, ok := followed(c); ok {
		stalls.Receives(v, site)
	}
	return c
}

// followed reports whether c is a channel, and its run has a director.
func followed[C any](c C) (v reflect.Value, ok bool) {
	if stalls.Calling() == nil {
		return v, false
	}
	v = reflect.ValueOf(c)
	return v, v.Kind() == reflect.Chan && !v.IsNil()
}
