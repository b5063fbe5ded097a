package sim

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
)

// link is one direction between two names.
type link struct{ from, to string }

// links holds the conditions of all links in use. They are recomputed from the active faults
// whenever one begins or ends, a machine is paused or resumed, or a new link comes into use. So
// faults may overlap and end in any order.
type links struct {
	known        []link // in the order of first use
	current      map[link]labrpc.Conditions
	conditionsOf func(from, to string) labrpc.Conditions // applies the active faults to a link
	delay        labrpc.Dist                             // see Config.Delay
}

// registerLink applies the active faults to a link and its reverse, unless they are known already.
func (w *World) registerLink(a, b string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range []link{{a, b}, {b, a}} {
		if _, ok := w.cluster.links.current[l]; !ok {
			w.cluster.links.known = append(w.cluster.links.known, l)
			w.cluster.links.current[l] = fault.Healthy
			w.setLink(l)
		}
	}
}

// setConditions makes fold decide the conditions of all links from now on.
func (w *World) setConditions(fold func(from, to string) labrpc.Conditions) {
	w.mu.Lock()
	w.cluster.links.conditionsOf = fold
	w.mu.Unlock()
	w.updateLinks()
}

// updateLinks updates all links.
func (w *World) updateLinks() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.cluster.links.known {
		w.setLink(l)
	}
}

// setLink updates one link; w.mu is held.
func (w *World) setLink(l link) {
	c := fault.Healthy
	if w.cluster.links.conditionsOf != nil {
		c = w.cluster.links.conditionsOf(l.from, l.to)
	}
	if w.cluster.links.delay != (labrpc.Dist{}) && c.Delay == fault.Healthy.Delay {
		c.Delay = w.cluster.links.delay
	}
	for _, end := range []string{l.from, l.to} {
		if m := w.cluster.machines[end]; m != nil && m.Paused() {
			c.Hold = true
		}
	}
	if w.cluster.links.current[l] != c {
		w.cluster.links.current[l] = c
		w.net.SetLink(l.from, l.to, c)
	}
}

// resetLinks undoes what a scenario has done to links by [labrpc.Network.SetLink].
func (w *World) resetLinks() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.cluster.links.known {
		w.net.SetLink(l.from, l.to, w.cluster.links.current[l])
	}
}
