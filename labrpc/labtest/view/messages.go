package view

import (
	"slices"

	"6.824/labrpc/labtest/trace"
)

// A callID identifies an RPC.
type callID struct {
	caller, callee string
	number         uint64
}

// A messageID identifies one copy of the request or the reply of an RPC.
type messageID struct {
	call      callID
	copyIndex int
	isReply   bool
}

// sender returns the node that sent the message.
func (m messageID) sender() string {
	if m.isReply {
		return m.call.callee
	}
	return m.call.caller
}

// findCauses matches each arrival or loss of a message with the event that sent the message, and
// stores the index of that event in d.Cause. It records in d.Reply which events concern a reply.
// It also corrects d.Lane, which says at which node each event is drawn. Duplication and tampering
// are drawn at the sender, and a message held in the network is drawn at no node.
func (d *Diagram) findCauses() {
	d.Cause = slices.Repeat([]int{Nowhere}, len(d.Events))
	d.Reply = make([]bool, len(d.Events))

	sendIndex := map[messageID]int{}
	recordSend := func(i int, message messageID) {
		d.Reply[i] = message.isReply
		sendIndex[message] = i
	}
	linkToSend := func(i int, message messageID) {
		d.Reply[i] = message.isReply
		if cause, ok := sendIndex[message]; ok {
			d.Cause[i] = cause
		}
	}

	// Some kinds of events apply to both requests and replies. These maps tell which one is meant.
	wasDelivered := map[messageID]bool{}
	lastSendWasReply := map[callID]bool{}

	for i := range d.Events {
		e := &d.Events[i]
		if e.To == "" { // The event does not concern a message.
			continue
		}
		call := callID{caller: e.Node, callee: e.To, number: e.N}
		request := messageID{call: call, copyIndex: e.Copy}
		reply := messageID{call: call, copyIndex: e.Copy, isReply: true}

		switch e.Kind {
		case trace.KindSent:
			lastSendWasReply[call] = false
			recordSend(i, request)
		case trace.KindReplied:
			lastSendWasReply[call] = true
			recordSend(i, reply)
		case trace.KindDuplicated, trace.KindTampered:
			message := messageID{call: call, copyIndex: e.Copy, isReply: lastSendWasReply[call]}
			recordSend(i, message)
			d.Lane[i] = d.laneIndex(message.sender())
		case trace.KindHeld:
			message := messageID{call: call, copyIndex: e.Copy, isReply: wasDelivered[request]}
			linkToSend(i, message)
			d.Lane[i] = Nowhere
		case trace.KindDelivered:
			wasDelivered[request] = true
			linkToSend(i, request)
		case trace.KindDropped:
			linkToSend(i, request)
		case trace.KindReplyDropped, trace.KindReturned, trace.KindIgnored:
			linkToSend(i, reply)
		}
	}
}

// sendsMessage reports whether the event at index i puts a message on the network.
func (d *Diagram) sendsMessage(i int) bool {
	switch d.Events[i].Kind {
	case trace.KindSent, trace.KindReplied, trace.KindDuplicated, trace.KindTampered:
		return true
	}
	return false
}

// peerLane returns the lane of the other node involved in event i: the receiver if the event sends
// a message, and the sender if it receives one. For a message that is lost or held in the network,
// it returns the receiver's lane. It returns Nowhere if the event has no message.
func (d *Diagram) peerLane(i int) int {
	e := &d.Events[i]
	if e.To == "" { // The event does not concern a message.
		return Nowhere
	}
	caller := d.laneIndex(e.Node)
	isRequestInNetwork := d.Lane[i] == Nowhere && !d.Reply[i]
	if d.Lane[i] == caller || isRequestInNetwork {
		return d.laneIndex(e.To)
	}
	return caller
}
