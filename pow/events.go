package pow

import (
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// EventKind says what has happened to a node.
type EventKind string

// The kinds of events.
const (
	Started EventKind = "started" // the node has read its disk, and continues from Tip
	Mined   EventKind = "mined"   // the node has found block Tip; Err is set if it is refused
	Moved   EventKind = "moved"   // Change has moved the tip to Tip
	Refused EventKind = "refused" // Peer has sent something that breaks the rule in Err
	Banned  EventKind = "banned"  // the node ignores Peer for Limits.Ban, because of Err
	Stalled EventKind = "stalled" // Peer did not answer in time
	Failed  EventKind = "failed"  // Err has stopped the node
)

// Event is a change of a node, or something that the node has noticed. See [Config].Observe.
type Event struct {
	Kind   EventKind
	Tip    *headers.Entry // of Started, Mined and Moved
	Change ledger.Change  // of Moved; in Started, Connected is the whole chain unless OmitChain
	Supply ledger.Amount  // of Started and Moved: the value of all unspent outputs
	Peer   string         // of Refused, Banned and Stalled
	Err    error
}

func (n *Node) observe(e Event) { n.cfg.Observe(e) }
