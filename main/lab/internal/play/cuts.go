package play

import (
	"slices"
	"sync"

	"6.824/labrpc/labtest/fault"
)

// A cut is a loss of connectivity injected by the user. It lasts until the user heals it.
type cut struct {
	kind  cutKind
	nodes []string // the isolated node, or the two ends of the link; nil for a partition
	end   func()   // ends the fault
}

// A cutKind says which connections a cut blocks.
type cutKind int

const (
	isolationCut cutKind = iota // one node is disconnected from all others
	linkCut                     // two nodes are disconnected from each other
	partitionCut                // the network is split into two sides
)

// targets reports whether c isolates node or cuts one of its links. A partition targets no node.
func (c cut) targets(node string) bool { return slices.Contains(c.nodes, node) }

func (c cut) isolates(node string) bool { return c.kind == isolationCut && c.targets(node) }

func (c cut) cutsLink(a, b string) bool {
	return c.kind == linkCut && c.targets(a) && c.targets(b)
}

// isolate disconnects node from all other nodes.
func (p *Playground) isolate(node string) {
	p.startCut(cut{kind: isolationCut, nodes: []string{node}},
		fault.Fault{Kind: fault.KindIsolate, Nodes: []string{node}})
}

// cutLink blocks the messages between two nodes, in both directions.
func (p *Playground) cutLink(a, b string) {
	p.startCut(cut{kind: linkCut, nodes: []string{a, b}},
		fault.Fault{Kind: fault.KindPartition, Groups: [][]string{{a}, {b}}})
}

// partition separates the nodes in side from all other nodes. It replaces any earlier partition.
func (p *Playground) partition(side []string) {
	allNodes := p.nodeNames(p.Net().InFlight())
	otherSide := slices.DeleteFunc(allNodes, func(node string) bool {
		return slices.Contains(side, node)
	})
	p.cuts.heal(func(c cut) bool { return c.kind == partitionCut })
	p.startCut(cut{kind: partitionCut},
		fault.Fault{Kind: fault.KindPartition, Groups: [][]string{side, otherSide}})
}

// startCut injects the fault f, and adds c to the active cuts.
func (p *Playground) startCut(c cut, f fault.Fault) {
	p.cuts.mu.Lock()
	defer p.cuts.mu.Unlock()
	c.end = p.simControl.Begin(f)
	p.cuts.active = append(p.cuts.active, c)
}

// A cutSet holds the active cuts of a playground. It is safe for concurrent use.
type cutSet struct {
	mu     sync.Mutex
	active []cut
}

// contains reports whether any active cut satisfies match.
func (s *cutSet) contains(match func(cut) bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.active, match)
}

// heal ends and removes all cuts that satisfy match.
func (s *cutSet) heal(match func(cut) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.active {
		if match(c) {
			c.end()
		}
	}
	s.active = slices.DeleteFunc(s.active, match)
}
