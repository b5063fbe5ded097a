package sim

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
)

// A link is a one-way connection between two named machines or clients.
type link struct{ from, to string }

// links holds the conditions, such as loss and delay, of all links in use. They are recomputed
// from the active faults whenever a fault begins or ends, a machine is paused or resumed, or a
// link is first used. Faults may therefore overlap and end in any order.
type links struct {
	known        []link                                  // all links, in order of first use
	current      map[link]labrpc.Conditions              // the conditions last set on the network
	conditionsOf func(from, to string) labrpc.Conditions // applies the active faults to a link
	delay        labrpc.Dist                             // if not zero, the delay of healthy links
}

// registerLink starts tracking both links between a and b, and applies the active faults to them.
// It skips links that are already known.
func (w *World) registerLink(a, b string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range []link{{a, b}, {b, a}} {
		if _, ok := w.cluster.links.current[l]; !ok {
			w.cluster.links.known = append(w.cluster.links.known, l)
			w.cluster.links.current[l] = fault.Healthy
			w.updateLink(l)
		}
	}
}

// setConditions replaces the function that computes a link's conditions, and applies it to all
// links.
func (w *World) setConditions(conditionsOf func(from, to string) labrpc.Conditions) {
	w.mu.Lock()
	w.cluster.links.conditionsOf = conditionsOf
	w.mu.Unlock()
	w.updateLinks()
}

// updateLinks recomputes the conditions of every known link.
func (w *World) updateLinks() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.cluster.links.known {
		w.updateLink(l)
	}
}

// updateLink recomputes the conditions of l, and passes any change to the network. A link to or
// from a paused machine holds back its messages. The caller must hold w.mu.
func (w *World) updateLink(l link) {
	c := fault.Healthy
	if w.cluster.links.conditionsOf != nil {
		c = w.cluster.links.conditionsOf(l.from, l.to)
	}
	hasCustomDelay := w.cluster.links.delay != (labrpc.Dist{})
	if hasCustomDelay && c.Delay == fault.Healthy.Delay {
		c.Delay = w.cluster.links.delay
	}
	for _, end := range []string{l.from, l.to} {
		if m := w.cluster.machines[end]; m != nil && m.Paused() {
			c.Hold = true
		}
	}
	if w.cluster.links.current[l] != c {
		w.cluster.links.current[l] = c
		w.direct.expectLink(l, c)
		w.net.SetLink(l.from, l.to, c)
	}
}

// resetLinks undoes the scenario's direct calls of [labrpc.Network.SetLink].
func (w *World) resetLinks() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.cluster.links.known {
		w.net.SetLink(l.from, l.to, w.cluster.links.current[l])
	}
}
