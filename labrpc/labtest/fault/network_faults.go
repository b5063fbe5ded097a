package fault

import (
	"errors"
	"fmt"
	"math"
	"time"

	"6.824/labrpc"
)

// Healthy holds the conditions of a link without faults: no message is lost, but each takes a
// short, random time.
var Healthy = labrpc.Conditions{Delay: labrpc.Uniform(100*time.Microsecond, 2*time.Millisecond)}

// networkKinds defines the faults that lose, delay or block messages.
var networkKinds = map[string]*kind{
	KindPartition: {
		doc: "no message gets from one group to another; a node that is in several " +
			"groups reaches all of them, and a node that is in none reaches everybody",
		fields:      []fieldUse{required(fieldGroups)},
		applyToLink: cutBetweenGroups,
	},
	KindCut: {
		doc: "no message gets from the senders to the receivers; the other direction " +
			"still works",
		fields:      []fieldUse{required(fieldFrom), required(fieldTo)},
		applyToLink: cutLink,
	},
	KindIsolate: {
		doc:         "these nodes can neither send nor receive",
		fields:      []fieldUse{required(fieldNodes)},
		applyToLink: cutLink,
	},
	KindClients: {
		doc:         "these nodes are cut off from the clients, but not from other nodes",
		fields:      []fieldUse{required(fieldNodes)},
		applyToLink: cutClientLink,
	},
	KindHold: {
		doc: "messages on the selected links are held until the end, and then " +
			"delivered in order",
		selectsLinks: true,
		applyToLink:  holdLink,
	},
	KindLink: {
		doc: "messages on the selected links are lost, duplicated, delayed or " +
			"reordered, or have limited bandwidth",
		selectsLinks: true,
		fields:       []fieldUse{required(fieldConditions)},
		check:        checkConditions,
		applyToLink:  degradeLink,
	},
	KindUnreliable: {
		doc: "the network is the course's unreliable one: messages are lost, " +
			"and requests come late",
		networkWide: true,
	},
	KindLongReordering: {
		doc:         "two of three replies come late, as in the course's network",
		networkWide: true,
	},
}

// affectsLink reports whether f selects the link that carries messages from one node to another.
func (f *Fault) affectsLink(from, to string) bool {
	if from == to {
		return false
	}
	if len(f.Nodes) > 0 {
		return Among(f.Nodes, from) || Among(f.Nodes, to)
	}
	return Among(f.From, from) && Among(f.To, to)
}

// cutLink cuts the link if f selects it.
func cutLink(f *Fault, from, to string, c *labrpc.Conditions) {
	if f.affectsLink(from, to) {
		c.Cut = true
	}
}

// holdLink makes the link hold back its messages if f selects it.
func holdLink(f *Fault, from, to string, c *labrpc.Conditions) {
	if f.affectsLink(from, to) {
		c.Hold = true
	}
}

// degradeLink adds the conditions of f to the link if f selects it.
func degradeLink(f *Fault, from, to string, c *labrpc.Conditions) {
	if f.affectsLink(from, to) {
		addConditions(c, f.Link)
	}
}

// cutClientLink cuts the link if it connects a client and one of f.Nodes.
func cutClientLink(f *Fault, from, to string, c *labrpc.Conditions) {
	fromClient := IsClient(from) && Among(f.Nodes, to)
	toClient := IsClient(to) && Among(f.Nodes, from)
	if fromClient || toClient {
		c.Cut = true
	}
}

// cutBetweenGroups cuts the link if both of its ends are in f.Groups, but share no group.
func cutBetweenGroups(f *Fault, from, to string, c *labrpc.Conditions) {
	var senderListed, receiverListed bool
	for _, group := range f.Groups {
		hasSender := Among(group, from)
		hasReceiver := Among(group, to)
		if hasSender && hasReceiver {
			return
		}
		senderListed = senderListed || hasSender
		receiverListed = receiverListed || hasReceiver
	}
	if senderListed && receiverListed {
		c.Cut = true
	}
}

// addConditions merges extra into c. Probabilities combine like those of independent events. The
// delays of extra replace those of c, and the smaller bandwidth applies.
func addConditions(c, extra *labrpc.Conditions) {
	c.DropRequest = probabilityOfEither(c.DropRequest, extra.DropRequest)
	c.DropReply = probabilityOfEither(c.DropReply, extra.DropReply)
	c.Duplicate = probabilityOfEither(c.Duplicate, extra.Duplicate)
	if extra.Reorder > 0 {
		c.Reorder = probabilityOfEither(c.Reorder, extra.Reorder)
		c.ReorderBy = extra.ReorderBy
	}
	if !extra.Delay.IsZero() {
		c.Delay = extra.Delay
	}
	c.Cut = c.Cut || extra.Cut
	c.Hold = c.Hold || extra.Hold

	// A bandwidth of zero is unlimited.
	if extra.Bandwidth > 0 && (c.Bandwidth == 0 || extra.Bandwidth < c.Bandwidth) {
		c.Bandwidth = extra.Bandwidth
		c.Queue = extra.Queue
	}
}

// probabilityOfEither returns the probability that at least one of two independent events occurs.
func probabilityOfEither(p, q float64) float64 { return p + (q - p*q) }

// checkConditions validates the conditions of a link fault.
func checkConditions(f *Fault) error {
	link := f.Link
	for _, p := range []float64{link.DropRequest, link.DropReply, link.Duplicate, link.Reorder} {
		if p < 0 || p > 1 || math.IsNaN(p) {
			return fmt.Errorf("a probability is from 0 to 1, not %v", p)
		}
	}
	if link.Bandwidth < 0 || link.Queue < 0 {
		return errors.New("bandwidth and queue can't be negative")
	}
	if link.Queue > 0 && link.Bandwidth == 0 {
		return errors.New("a queue only fills where there is a bandwidth")
	}
	return nil
}

// conditions returns a function that computes the conditions of any link, by applying the
// currently active faults to [Healthy].
func (a *Active) conditions() func(from, to string) labrpc.Conditions {
	a.mu.Lock()
	defer a.mu.Unlock()
	var linkFaults []*activeFault
	for _, f := range a.faults {
		if f.spec.applyToLink != nil {
			linkFaults = append(linkFaults, f)
		}
	}
	quorum := a.quorumLocked()

	return func(from, to string) labrpc.Conditions {
		conditions := Healthy
		shielded := isShielded(quorum, from, to)
		for _, f := range linkFaults {
			if !shielded || f.Added {
				f.spec.applyToLink(f.Fault, from, to, &conditions)
			}
		}
		return conditions
	}
}
