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

// cutOff holds the conditions of a link that loses all messages.
var cutOff = labrpc.Conditions{Cut: true}

// networkKinds defines the faults that lose, delay or block messages.
var networkKinds = map[string]*kind{
	KindPartition: {
		doc: "no message gets from one group to another; a node that is in several " +
			"groups reaches all of them, and a node that is in none reaches everybody",
		fields:      []fieldUse{required(fieldGroups)},
		affectsLink: (*Fault).separates,
		conditions:  cutOff,
	},
	KindCut: {
		doc: "no message gets from the senders to the receivers; the other direction " +
			"still works",
		fields:      []fieldUse{required(fieldFrom), required(fieldTo)},
		affectsLink: (*Fault).selects,
		conditions:  cutOff,
	},
	KindIsolate: {
		doc:         "these nodes can neither send nor receive",
		fields:      []fieldUse{required(fieldNodes)},
		affectsLink: (*Fault).selects,
		conditions:  cutOff,
	},
	KindClients: {
		doc:         "these nodes are cut off from the clients, but not from other nodes",
		fields:      []fieldUse{required(fieldNodes)},
		affectsLink: (*Fault).leadsToClient,
		conditions:  cutOff,
	},
	KindHold: {
		doc: "messages on the selected links are held until the end, and then " +
			"delivered in order",
		selectsLinks: true,
		affectsLink:  (*Fault).selects,
		conditions:   labrpc.Conditions{Hold: true},
	},
	KindLink: {
		doc: "messages on the selected links are lost, duplicated, delayed or " +
			"reordered, or have limited bandwidth",
		selectsLinks: true,
		fields:       []fieldUse{required(fieldConditions)},
		check:        checkConditions,
		affectsLink:  (*Fault).selects,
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

// selects reports whether f names the link that carries messages from one node to another.
func (f *Fault) selects(from, to string) bool {
	if from == to {
		return false
	}
	if len(f.Nodes) > 0 {
		return Among(f.Nodes, from) || Among(f.Nodes, to)
	}
	return Among(f.From, from) && Among(f.To, to)
}

// leadsToClient reports whether a link connects a client and one of f.Nodes.
func (f *Fault) leadsToClient(from, to string) bool {
	return (IsClient(from) && Among(f.Nodes, to)) || (IsClient(to) && Among(f.Nodes, from))
}

// separates reports whether both ends of a link are in f.Groups, but share no group.
func (f *Fault) separates(from, to string) bool {
	var senderListed, receiverListed bool
	for _, group := range f.Groups {
		hasSender := Among(group, from)
		hasReceiver := Among(group, to)
		if hasSender && hasReceiver {
			return false
		}
		senderListed = senderListed || hasSender
		receiverListed = receiverListed || hasReceiver
	}
	return senderListed && receiverListed
}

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

// layers returns a layer for each active fault of links. The user's faults come last, so that they
// are credited only with the messages that the scenario's faults have left alone.
func (a *Active) layers() []*labrpc.Layer {
	a.mu.Lock()
	defer a.mu.Unlock()
	var own, added []*labrpc.Layer
	for _, f := range a.faults {
		switch {
		case f.spec.affectsLink == nil:
		case f.Added:
			added = append(added, a.layerOf(f, nil))
		default:
			layer := a.layerOf(f, a.quorumLocked())
			layer.Replaces = Healthy.Delay // A scenario states the whole latency of a link.
			own = append(own, layer)
		}
	}
	return append(own, added...)
}

// layerOf returns the layer of a fault. It spares the links that a quorum shields.
func (a *Active) layerOf(f *activeFault, quorum []string) *labrpc.Layer {
	layer := &labrpc.Layer{
		Conditions: f.spec.conditions,
		Selects: func(from, to, method string) bool {
			return f.spec.affectsLink(f.Fault, from, to) && !isShielded(quorum, from, to) &&
				(f.Method == "" || f.SelectsMethod(method))
		},
		Hit: func(effect string) {
			a.stage.Hit(f.Fault, "")
			if f.Kind == KindLink {
				a.stage.Count(HitCounter(effect))
			}
		},
	}
	if f.Kind == KindLink {
		layer.Conditions = *f.Link
	}
	return layer
}
