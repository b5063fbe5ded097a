package stall

import (
	"reflect"

	"6.824/labrpc/labtest/internal/stalls"
)

// The functions in this file record which goroutines use a channel, so that deadlocks can be
// predicted and a received value can be traced to its send. Each function returns its channel
// argument, so the lab command can wrap a channel expression in a call without changing the rest
// of the statement.

// To records a send that may block: c <- v becomes To(0, c) <- v. If the send is a case of a
// select, otherCases is the number of the remaining cases, which must all be receives.
func To[C any](otherCases int, c C) C {
	if v, ok := trackedChannel(c); ok {
		isFull := v.Len() == v.Cap()
		stalls.RecordSend(v, isFull, otherCases)
	}
	return c
}

// Offer records a channel operation that can proceed without a receiver. Such an operation is
// either a close, or a send in a select that also has a default case or a second send. For
// example, close(c) becomes close(Offer(c)).
func Offer[C any](c C) C {
	if v, ok := trackedChannel(c); ok {
		const mayBlock = false
		const otherCases = 0 // matters only for a send that may block
		stalls.RecordSend(v, mayBlock, otherCases)
	}
	return c
}

// From records a receive: <-c becomes <-From(site, c), where site is the position of the receive
// in the source. Instrumented code also wraps the operands of range loops in From. If c is not a
// channel, From records nothing.
func From[C any](site *Site, c C) C {
	if v, ok := trackedChannel(c); ok {
		stalls.RecordReceive(v, site)
	}
	return c
}

// trackedChannel returns c as a reflect.Value. ok is false unless c is a non-nil channel and the
// calling goroutine's run tracks channels.
func trackedChannel[C any](c C) (v reflect.Value, ok bool) {
	if stalls.CurrentIfDirected() == nil {
		return reflect.Value{}, false
	}
	v = reflect.ValueOf(c)
	return v, v.Kind() == reflect.Chan && !v.IsNil()
}
