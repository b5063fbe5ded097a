package fault

import "6.824/labrpc"

// A hit is a message, write or process that a fault has actually affected. Scenarios count hits to
// make sure that their faults have tested something.

// BegunCounter returns the name of the counter that is incremented when an injected fault of the
// given kind begins.
func BegunCounter(kind string) string { return "fault:" + kind }

// HitCounter returns the name of the counter that is incremented for each message, write or
// process affected by an injected fault of the given kind.
func HitCounter(kind string) string { return "hit:" + kind }

// OwnCounter returns the name of the counter that is incremented when a scenario crashes or pauses
// a machine directly, without injecting a fault.
func OwnCounter(kind string) string { return "own:" + kind }

// countHitIfUp counts a hit of f on a machine, unless that is down.
func (a *Active) countHitIfUp(f *Fault, node string) {
	if a.stage.Up(node) {
		a.stage.Hit(f, node)
	}
}

// Observe takes an event of the network, and counts a hit for each active fault that has affected
// the message through a network-wide mode or a wrong route. The other faults of the network count
// their hits as layers. One of [KindLink] also counts the effect, as in "hit:drop",
// "hit:duplicate", "hit:reorder", "hit:delay" or "hit:queue".
func (a *Active) Observe(e *labrpc.Event) {
	if !a.observes.Load() {
		return
	}
	switch e.Kind {
	case labrpc.Sent, labrpc.Replied, labrpc.Dropped, labrpc.ReplyDropped, labrpc.Duplicated:
		for _, f := range a.snapshot() {
			if isHitByModeOrRoute(f.Fault, e) {
				a.stage.Hit(f.Fault, "")
			}
		}
	}
}

// isHitByModeOrRoute reports whether f has affected the message of e through a network-wide mode
// or a wrong route, rather than through the conditions of a link. e.Why is the network's reason
// for dropping or delaying the message.
func isHitByModeOrRoute(f *Fault, e *labrpc.Event) bool {
	switch f.Kind {
	case KindUnreliable:
		return e.Why == "unreliable"
	case KindLongReordering:
		return e.Why == "long reordering"
	case KindMisroute:
		// f.Nodes[0] is the machine that receives the misrouted requests. The event lacks the
		// dialed address, so requests that were meant for that machine are counted too.
		return e.Kind == labrpc.Sent && e.To == f.Nodes[0] && Among(f.From, e.From)
	}
	return false
}
