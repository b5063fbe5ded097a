package play

import (
	"encoding/json"
	"strconv"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// Lists and strings are truncated to these lengths when they are encoded for the page.
const (
	maxStateItems   = 1 << 12 // within the state of a node
	maxMessageItems = 1 << 8  // within the body of a message
)

// A recordedEvent is an event of the simulator, with the details that the page needs to draw it.
type recordedEvent struct {
	sim.Event
	message *labrpc.Event // the message that this event sends, or nil
	index   int           // position in the order in which events were recorded
	isReply bool          // whether the event is about a reply rather than a request
	sendSeq int           // sequence number of the earlier event that sent the message, or -1
}

// isAboutMessage reports whether the event is the sending, delivery, loss, etc. of a message.
func (e *recordedEvent) isAboutMessage() bool { return e.To != "" }

// traceEvent converts the event to the form that is stored in trace files.
func (e *recordedEvent) traceEvent() trace.Event {
	event := trace.Event{
		Seq:    e.Seq,
		At:     e.At,
		Kind:   e.Kind,
		Node:   e.Node,
		To:     e.To,
		Method: e.Method,
		N:      e.N,
		Copy:   e.Copy,
		Bytes:  e.Bytes,
		Sum:    e.Sum,
		Text:   e.Text,
	}
	// Events from inside the code under test, such as field changes, have a pre-encoded state.
	if encoded, ok := e.State.(json.RawMessage); ok && event.Inside() {
		event.State = encoded
	} else if e.State != nil {
		event.State = trace.AppendValue(nil, e.State, maxStateItems)
	}
	return event
}

// appendJSON appends the event as a JSON object. The object has the fields of a trace file's line,
// and the optional fields "reply", "cause" (the sequence number of the send event) and "says" (the
// message body).
func (e *recordedEvent) appendJSON(buf []byte) []byte {
	event := e.traceEvent()
	buf = trace.AppendEvent(buf, &event)
	buf = buf[:len(buf)-len("}\n")] // reopen the object

	if e.isReply {
		buf = append(buf, `,"reply":true`...)
	}
	if e.sendSeq >= 0 {
		buf = append(buf, `,"cause":`...)
		buf = strconv.AppendInt(buf, int64(e.sendSeq), 10)
	}
	if body := messageBody(e.message); body != nil {
		buf = append(buf, `,"says":`...)
		buf = append(buf, body...)
	}
	return append(buf, '}')
}

// encodeEvents returns the events as a JSON array.
func encodeEvents(events []recordedEvent) Events {
	buf := []byte{'['}
	for i := range events {
		if i > 0 {
			buf = append(buf, ',')
		}
		buf = events[i].appendJSON(buf)
	}
	return append(buf, ']')
}

// messageBody returns the body of a message as JSON. It returns nil if message is nil or has no
// body.
func messageBody(message *labrpc.Event) json.RawMessage {
	if message == nil {
		return nil
	}
	if body := message.Body(); body != nil {
		return trace.AppendValue(nil, body, maxMessageItems)
	}
	return nil
}
