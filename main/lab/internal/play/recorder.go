package play

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// maxMessageEvents limits the number of events about messages in one update of the web page. Other
// events are never dropped, because the page needs them to track the states of the nodes.
const maxMessageEvents = 4000

// A retention is a recorder's policy for events about messages.
type retention int

const (
	keepRecentMessages retention = iota // keep the latest maxMessageEvents
	keepAllMessages
)

// A recorder buffers the events of a run until they are sent to the page. It does not encode them
// in advance, because most events of a replay are never sent.
//
// There are two kinds of events. Most belong to the deterministic history of the run. Events of
// the kind [trace.Shown] are display-only.
type recorder struct {
	retention           retention
	buffer              []recordedEvent
	numBufferedMessages int // number of events in buffer that are about messages
	completeFrom        int // no event with this index or a higher one has been dropped

	numRecorded int // number of events so far, including display-only events
	historyLen  int // number of events so far, excluding display-only events
	numReturns  int // number of client operations that have returned

	inFlight map[callID][]sentMessage // the undelivered messages of each RPC

	onHistoryEvent   func(*recordedEvent)  // called for each event that is not display-only
	eventObservers   []func(sim.Event)     // called for each event
	messageObservers []func(*labrpc.Event) // called for each message sent
	intercept        func(sim.Event) bool  // optional; returns true to drop a display-only event
}

// A callID identifies an RPC.
type callID struct {
	caller, server string
	number         uint64
}

// A sentMessage records the sending of a request or a reply.
type sentMessage struct {
	copyNumber int // distinguishes the duplicates of a message
	isReply    bool
	seq        int // sequence number of the send event
	sentAt     time.Duration
}

func newRecorder(policy retention, onHistoryEvent func(*recordedEvent)) *recorder {
	return &recorder{
		retention:      policy,
		inFlight:       map[callID][]sentMessage{},
		onHistoryEvent: onHistoryEvent,
	}
}

// Event implements [sim.Recording]. It records the event, unless r.intercept consumes it.
func (r *recorder) Event(event *sim.Event, message *labrpc.Event) {
	if event.Kind == trace.Shown && r.intercept != nil {
		consumed := r.intercept(*event)
		if consumed {
			return
		}
	}
	r.add(event, message)
}

// Step implements [sim.Recording]. The recorder has nothing to do between simulation steps.
func (r *recorder) Step() {}

// add buffers an event and notifies the observers. message is nil unless the event sends one.
func (r *recorder) add(event *sim.Event, message *labrpc.Event) {
	recorded := recordedEvent{Event: *event, message: message, index: r.numRecorded, sendSeq: -1}
	r.numRecorded++
	if recorded.isAboutMessage() {
		r.trackMessage(&recorded)
		r.numBufferedMessages++
	}
	r.buffer = append(r.buffer, recorded)
	if r.numBufferedMessages >= 2*maxMessageEvents { // drop in batches, to amortize the cost
		r.dropOldMessages()
	}

	for _, observe := range r.eventObservers {
		observe(*event)
	}
	if message != nil {
		for _, observe := range r.messageObservers {
			observe(message)
		}
	}

	if event.Kind == trace.KindReturn {
		r.numReturns++
	}
	if event.Kind != trace.Shown {
		r.historyLen++
		r.onHistoryEvent(&recorded)
	}
}

// trackMessage updates r.inFlight, and fills in event.isReply and event.sendSeq.
func (r *recorder) trackMessage(event *recordedEvent) {
	call := callID{caller: event.Node, server: event.To, number: event.N}
	messages := r.inFlight[call]

	switch event.Kind {
	case trace.KindSent, trace.KindReplied, trace.KindDuplicated:
		event.isReply = event.Kind == trace.KindReplied
		// A duplicate has the same direction as the call's most recent message.
		if event.Kind == trace.KindDuplicated && len(messages) > 0 {
			event.isReply = messages[len(messages)-1].isReply
		}
		r.inFlight[call] = append(messages, sentMessage{
			copyNumber: event.Copy,
			isReply:    event.isReply,
			seq:        event.Seq,
			sentAt:     event.At,
		})

	case trace.KindDelivered, trace.KindDropped, trace.KindReturned, trace.KindIgnored,
		trace.KindReplyDropped, trace.KindHeld, trace.KindTampered:
		i := indexOfCopy(messages, event.Copy)
		if i < 0 { // a crashed server's reply is dropped without ever being sent
			event.isReply = event.Kind == trace.KindReplyDropped
			return
		}
		event.sendSeq = messages[i].seq
		event.isReply = messages[i].isReply

		if event.Kind == trace.KindHeld || event.Kind == trace.KindTampered {
			return // the message is still in flight
		}
		r.inFlight[call] = slices.Delete(messages, i, i+1)
		if len(r.inFlight[call]) == 0 {
			delete(r.inFlight, call)
		}
	}
}

// findSent returns the record of a message in flight, or the zero value if there is none.
func (r *recorder) findSent(message *labrpc.Event) sentMessage {
	messages := r.inFlight[callID{caller: message.From, server: message.To, number: message.N}]
	if i := indexOfCopy(messages, message.Copy); i >= 0 {
		return messages[i]
	}
	return sentMessage{}
}

func indexOfCopy(messages []sentMessage, copyNumber int) int {
	return slices.IndexFunc(messages, func(m sentMessage) bool {
		return m.copyNumber == copyNumber
	})
}

// dropOldMessages removes all but the latest maxMessageEvents message events from the buffer,
// unless the policy is keepAllMessages.
func (r *recorder) dropOldMessages() {
	if r.retention == keepAllMessages {
		return
	}
	r.buffer = slices.DeleteFunc(r.buffer, func(event recordedEvent) bool {
		if !event.isAboutMessage() || r.numBufferedMessages <= maxMessageEvents {
			return false
		}
		r.numBufferedMessages--
		r.completeFrom = event.index + 1
		return true
	})
}

// takeEvents empties the buffer and returns its contents. The slice is reused, so it is only valid
// until the world resumes.
func (r *recorder) takeEvents() []recordedEvent {
	r.dropOldMessages()
	events := r.buffer
	r.buffer = r.buffer[:0]
	r.numBufferedMessages = 0
	return events
}
