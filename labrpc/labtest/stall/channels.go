package stall

import (
	"reflect"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
)

// The functions of this file tell the search for possible deadlocks who uses a channel. Each
// returns its channel: c <- v becomes To(c) <- v.

// To precedes a send that waits for its receiver, unless the channel's buffer has room.
func To[C any](c C) C {
	if v, ok := followed(c); ok {
		stalls.Sends(v.UnsafePointer(), v.Len() == v.Cap())
	}
	return c
}

// Offer precedes a close, or a send in a select that has another way to go on.
func Offer[C any](c C) C {
	if v, ok := followed(c); ok {
		stalls.Sends(v.UnsafePointer(), false)
	}
	return c
}

// From precedes a receive at a site, or a range loop over what may be a channel.
func From[C any](site *Site, c C) C {
	if v, ok := followed(c); ok {
		stalls.Receives(v.UnsafePointer(), site)
	}
	return c
}

// followed reports whether the run follows c: a channel that is not nil and not a timer's.
func followed[C any](c C) (v reflect.Value, ok bool) {
	if stalls.Calling() == nil {
		return v, false
	}
	v = reflect.ValueOf(c)
	return v, v.Kind() == reflect.Chan && !v.IsNil() &&
		v.Type().Elem() != reflect.TypeFor[time.Time]()
}
