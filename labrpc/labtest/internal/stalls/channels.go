package stalls

import (
	"reflect"
	"slices"
)

// A channel records how goroutines have used a Go channel. The record is used to predict deadlocks
// (see order.go). The prediction treats a channel like a lock: the only receiver holds the
// channel, and a blocking send requests it. A [claim] is a lock or channel that is held or
// requested.
type channel struct {
	lastSender, lastReceiver *task
	sendersClock             clock // the merged vector clocks of senders before lastSender
	receiversClock           clock // the merged vector clocks of receivers before lastReceiver
	hasManyReceivers         bool  // whether more than one goroutine has received
	sendCount                int

	// guards holds the locks that the receiver acquired between every pair of consecutive sends.
	// The receiver may use such a lock to announce that it is about to receive, so a send under
	// that lock is not reported as a possible deadlock.
	guards []*Lock
	// receiverLocks holds the locks that the receiver has taken since the last send began.
	receiverLocks []*Lock
}

// sendsToKnowGuards is the number of sends after which channel.guards is valid.
const sendsToKnowGuards = 2

// channelFor returns the record of a Go channel, creating it if necessary.
func (p *prediction) channelFor(v reflect.Value) *channel {
	address := v.UnsafePointer()
	ch := p.channels[address]
	if ch == nil {
		ch = &channel{}
		p.channels[address] = ch
	}
	return ch
}

// RecordSend records that the calling goroutine is about to send on the channel v, or to close it.
// mayBlock reports whether the channel's buffer is full, so that the send must wait for a
// receiver. If the send is a case of a select, otherCases is the number of the remaining cases.
func RecordSend(v reflect.Value, mayBlock bool, otherCases int) {
	recordChannel(v, true)
	withTask(func(d *Director, t *task) {
		if !d.predictsFor(t) {
			return
		}
		ch := d.prediction.channelFor(v)
		// If the goroutine's last site precedes an operation, that operation is this send.
		isSendSiteKnown := t.lastSite != nil && !t.lastSite.After
		if mayBlock && isSendSiteKnown && len(t.claims) > 0 {
			d.prediction.addRequest(&request{
				task:       t,
				wanted:     claim{resource: resource{channel: ch}, site: t.lastSite},
				otherCases: otherCases,
				selection:  t.selection,
			})
		}

		if ch.lastSender != nil {
			ch.sendersClock = ch.sendersClock.join(ch.lastSender.clock)
		}
		ch.countSend()
		t.syncClock()
		ch.lastSender = t
		t.sendingOn = append(t.sendingOn, ch)
	})
}

// countSend counts a send and updates ch.guards. The second send initializes the guards to the
// locks that the receiver took since the first send. Each later send removes the guards that the
// receiver did not take again.
func (ch *channel) countSend() {
	ch.sendCount++
	if ch.sendCount == sendsToKnowGuards {
		ch.guards = ch.receiverLocks
	} else {
		ch.guards = slices.DeleteFunc(ch.guards,
			func(l *Lock) bool { return !slices.Contains(ch.receiverLocks, l) })
	}
	ch.receiverLocks = nil
}

// RecordReceive records that the calling goroutine is about to receive from the channel v.
func RecordReceive(v reflect.Value, site *Site) {
	recordChannel(v, false)
	withTask(func(d *Director, t *task) {
		if !d.predictsFor(t) {
			return
		}
		if t.selection != nil {
			t.selection.receives = append(t.selection.receives, v)
		}
		if isTimerChannel(v) {
			return
		}

		ch := d.prediction.channelFor(v)
		if ch.lastReceiver != nil && ch.lastReceiver != t {
			ch.receiversClock = ch.receiversClock.join(ch.lastReceiver.clock)
			ch.hasManyReceivers = true
		}
		ch.lastReceiver = t
		t.syncClock()

		// In the lock graph, a receiver "holds" its channel. If a site receives from a new channel
		// each time, keep only the claim on the latest channel.
		t.claims = slices.DeleteFunc(t.claims, func(c claim) bool {
			isFromThisSite := c.channel != nil && c.site == site
			return c.channel == ch || isFromThisSite
		})
		t.claims = append(t.claims, claim{resource: resource{channel: ch}, site: site})
	})
}
