package sim

import (
	"cmp"
	"maps"
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
)

// A link is a one-way connection between two named machines or clients.
type link struct{ from, to string }

// links holds what the faults do to the network. Each fault is a layer on top of the conditions
// that the scenario has set, so faults may overlap and end in any order.
type links struct {
	known   map[link]bool     // all links in use, in both directions
	layers  []*labrpc.Layer   // of the active faults
	healthy labrpc.Conditions // of a link, unless the scenario sets others
}

func newLinks(c *Config) links {
	healthy := fault.Healthy
	if !c.Delay.IsZero() {
		healthy.Delay = c.Delay
	}
	return links{known: map[link]bool{}, healthy: healthy}
}

// registerLink notes that a and b talk to each other.
func (w *World) registerLink(a, b string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cluster.links.known[link{a, b}] = true
	w.cluster.links.known[link{b, a}] = true
}

// senders returns the sorted names of all who have dialed or been dialed. The caller must hold
// w.mu.
func (l *links) senders() (names []string) {
	for known := range l.known {
		names = append(names, known.from)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// setLayers replaces the layers of the active faults.
func (w *World) setLayers(layers []*labrpc.Layer) {
	for _, l := range layers {
		if l.Replaces == fault.Healthy.Delay {
			l.Replaces = w.cluster.links.healthy.Delay
		}
		if w.sched.freeRun { // Counting would synchronize goroutines, and hide data races.
			l.Hit = nil
		}
	}
	w.mu.Lock()
	w.cluster.links.layers = layers
	w.mu.Unlock()
	w.updateLinks()
}

// updateLinks gives the network the layers of the faults, and one that holds back the messages to
// and from paused machines.
func (w *World) updateLinks() {
	w.mu.Lock()
	defer w.mu.Unlock()
	var paused []string
	for name, m := range w.cluster.machines {
		if m.Paused() {
			paused = append(paused, name)
		}
	}
	layers := slices.Clip(w.cluster.links.layers)
	if paused != nil {
		layers = append(layers, &labrpc.Layer{
			Conditions: labrpc.Conditions{Hold: true},
			Selects: func(from, to, _ string) bool {
				return slices.Contains(paused, from) || slices.Contains(paused, to)
			},
		})
	}
	w.net.SetLayers(layers...)
}

// resetLinks undoes the scenario's calls of [labrpc.Network.SetDefault] and SetLink.
func (w *World) resetLinks() {
	w.net.SetDefault(w.cluster.links.healthy)
	w.mu.Lock()
	known := slices.SortedFunc(maps.Keys(w.cluster.links.known), func(a, b link) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to))
	})
	w.mu.Unlock()
	for _, l := range known {
		w.net.ClearLink(l.from, l.to)
	}
}
