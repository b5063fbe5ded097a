package labtest

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A lateTracker finds the late messages of a run. A message is late if a newer message from the
// same sender has reached the receiver first. A message between two servers is also late if it
// took at least [longTransit], and a newer message from any other server arrived first. Protocols
// often fail because they treat a late message as current. Messages to clients are not tracked.
type lateTracker struct {
	sentAt map[messageID]time.Duration
	// newestSendTime holds, for each route, the latest send time among the messages that have
	// arrived.
	newestSendTime map[route]time.Duration
	replyTimes     map[string][]time.Duration // times at which servers sent replies, by client
	messages       []*lateMessage             // the late messages, in order of arrival

	transitTimes []time.Duration // how long each message took to arrive
	onsets       onsetTracker    // finds the time at which the run began to go wrong
}

// longTransit is a transit time that is abnormal unless the network reorders on purpose.
const longTransit = 100 * time.Millisecond

// A route is one direction between two nodes.
type route struct{ sender, receiver string }

// A messageID identifies a request or a reply.
type messageID struct {
	route
	method     string
	isReply    bool
	callNumber uint64
}

// A lateMessage is a message that was overtaken by a newer one.
type lateMessage struct {
	labrpc.Event // the network's event for the arrival
	route
	sentAt, arrivedAt time.Duration

	// seq is the sequence number of the arrival in the run's history of events. It is 0 until
	// observeHistory has seen that event.
	seq int
	// changedReceiver is true if the receiver wrote to its disk or reported a new state at the
	// instant of the arrival.
	changedReceiver bool
	// inSenderOrder is true if only messages from other senders have overtaken this one.
	inSenderOrder bool
}

// watch starts to track the messages of w. The scenario must not have sent any yet.
func (l *lateTracker) watch(w *sim.World) {
	l.sentAt = map[messageID]time.Duration{}
	l.newestSendTime = map[route]time.Duration{}
	l.replyTimes = map[string][]time.Duration{}
	w.OnMessage(func(e *labrpc.Event) { l.observeNetwork(e, w.Now()) })
	w.OnEvent(l.observeHistory)
	// The order matters. l.observeHistory compares a node's state report with the previous report,
	// which l.onsets stores. So l.observeHistory must run before l.onsets overwrites that report.
	l.onsets.watch(w)
}

// observeNetwork records that a message is sent or arrives.
func (l *lateTracker) observeNetwork(e *labrpc.Event, now time.Duration) {
	direction := route{sender: e.From, receiver: e.To}
	if e.Reply {
		direction = route{sender: e.To, receiver: e.From}
	}
	if fault.IsClient(direction.receiver) {
		if e.Kind == labrpc.Replied {
			l.replyTimes[direction.receiver] = append(l.replyTimes[direction.receiver], now)
		}
		return
	}

	id := messageID{route: direction, method: e.Method, isReply: e.Reply, callNumber: e.N}
	switch e.Kind {
	case labrpc.Sent, labrpc.Replied:
		l.sentAt[id] = now
	case labrpc.Delivered, labrpc.Returned:
		l.recordArrival(e, id, now)
	}
}

// recordArrival adds an arriving message to l.messages if it is late.
func (l *lateTracker) recordArrival(e *labrpc.Event, id messageID, now time.Duration) {
	sent := l.sentAt[id]
	transit := now - sent
	l.transitTimes = append(l.transitTimes, transit)

	inSenderOrder := sent >= l.newestSendTime[id.route]
	if inSenderOrder {
		l.newestSendTime[id.route] = sent
		isSlowServerMessage := transit >= longTransit && !fault.IsClient(id.sender)
		if !isSlowServerMessage || !l.hasNewerFromServer(id.receiver, sent) {
			return
		}
	}
	l.messages = append(l.messages, &lateMessage{
		Event:         *e,
		route:         id.route,
		sentAt:        sent,
		arrivedAt:     now,
		inSenderOrder: inSenderOrder,
	})
}

// hasNewerFromServer reports whether receiver has already received a message that any server sent
// after the given time.
func (l *lateTracker) hasNewerFromServer(receiver string, sent time.Duration) bool {
	for direction, newest := range l.newestSendTime {
		if direction.receiver == receiver && !fault.IsClient(direction.sender) && newest > sent {
			return true
		}
	}
	return false
}

// observeHistory sets seq and changedReceiver in the messages that arrived at the instant of e.
// Those messages are already in l.messages, because the simulator calls observeNetwork
// immediately, but delivers history events only at the end of each simulation step.
func (l *lateTracker) observeHistory(e sim.Event) {
	for _, message := range slices.Backward(l.messages) {
		if message.arrivedAt != e.At {
			return
		}
		switch e.Kind {
		case message.Kind.String(): // e may be the arrival of this message.
			isSameCall := e.Node == message.From && e.To == message.To && e.N == message.N
			if isSameCall && message.seq == 0 {
				message.seq = e.Seq
			}
		case trace.KindAppend, trace.KindReplace, trace.KindReport:
			if machineOf(e) == message.receiver && !l.onsets.repeatsReport(e) {
				message.changedReceiver = true
			}
		}
	}
}

// replyTime returns when a server sent the reply that completed op. The client may have received
// the reply much later.
func (l *lateTracker) replyTime(op *linear.Operation) time.Duration {
	for _, at := range slices.Backward(l.replyTimes[linear.ClientName(op.Client)]) {
		if op.Call.At <= at && at <= op.Return.At {
			return at
		}
	}
	return op.Return.At
}

// repliesBetween counts the replies sent to clients from the arrival of message to a later time.
func (l *lateTracker) repliesBetween(message *lateMessage, until time.Duration) int {
	count := 0
	for _, times := range l.replyTimes {
		first, _ := slices.BinarySearch(times, message.arrivedAt)
		end, _ := slices.BinarySearch(times, until)
		count += end - first
	}
	return count
}
