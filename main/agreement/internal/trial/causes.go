package trial

import (
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/internal/protocol"
)

// causes follows messages from cause to effect (Lamport 1978): a message is caused by the one that
// its sender received at the same instant. So it can tell messages that a client's request has
// caused from heartbeats, whatever the protocol.
type causes struct {
	last     map[string]cause // by node: the last message that it has received
	messages map[message]cause
	all      bool // count every message: a chain grows whether anybody asks or not

	// What the present request has caused so far, except for the client's own messages.
	Messages, Bytes int
	PerNode         map[string]int // messages sent and received
	Heartbeats      int            // messages between replicas that no request has caused
	answers         []cause        // messages that reached the client
	asked           string         // the replica that the client has asked last
}

// cause is a message's place in a chain that a client's request began.
type cause struct {
	at     time.Duration // when it arrived
	length int           // of the chain, the message included; 0 if no request began it
}

// message identifies a message in flight. The reply to a call has the call's name.
type message struct {
	from, to, method string
	n                uint64
	copy             int
	reply            bool
}

func watch(w *sim.World, cluster protocol.Cluster) *causes {
	_, chain := cluster.(protocol.Chain)
	c := &causes{last: map[string]cause{}, messages: map[message]cause{}, all: chain,
		PerNode: map[string]int{}}
	w.OnEvent(c.see)
	return c
}

// see processes the events of a world, in order.
func (c *causes) see(e sim.Event) {
	m := message{e.Node, e.To, e.Method, e.N, e.Copy,
		e.Kind == trace.KindReplied || e.Kind == trace.KindReturned}
	from, to := e.Node, e.To
	if m.reply {
		from, to = to, from
	}
	switch e.Kind {
	case trace.KindSent, trace.KindReplied:
		length := 0
		if last := c.last[from]; last.at == e.At && last.length > 0 {
			length = last.length + 1
		} else if fault.IsClient(from) {
			length, c.asked = 1, to
		}
		if length > 0 {
			c.messages[m] = cause{length: length}
		} else if !c.all {
			if !fault.IsClient(to) {
				c.Heartbeats++
			}
			return
		}
		if !fault.IsClient(from) && !fault.IsClient(to) {
			c.Messages++
			c.Bytes += e.Bytes
			c.PerNode[from]++
			c.PerNode[to]++
		}
	case trace.KindDelivered, trace.KindReturned:
		length := c.messages[m].length
		delete(c.messages, m)
		c.last[to] = cause{e.At, length}
		if fault.IsClient(to) {
			c.answers = append(c.answers, c.last[to])
		}
	}
}

// reset sets the counts to zero.
func (c *causes) reset() {
	c.Messages, c.Bytes, c.PerNode, c.Heartbeats = 0, 0, map[string]int{}, 0
}

// forget ends all chains: messages that are still in flight belong to earlier requests.
func (c *causes) forget() {
	c.answers = nil
	clear(c.messages)
	clear(c.last)
}

// chain returns the length of the longest chain from the request to what had reached the client at
// the given time.
func (c *causes) chain(answered time.Duration) (length int) {
	for _, a := range c.answers {
		if a.at <= answered {
			length = max(length, a.length)
		}
	}
	return length
}

// next returns the replica to crash next: the replica that the client has asked last, which is the
// leader if there is one. For a client that sends no messages, it is the first replica that is up,
// since such a client is attached to that replica.
func (c *causes) next(w *sim.World) (name string) {
	for _, m := range w.Machines() {
		if m.Up() && !fault.IsClient(m.Name()) && (name == "" || m.Name() == c.asked) {
			name = m.Name()
		}
	}
	return name
}
