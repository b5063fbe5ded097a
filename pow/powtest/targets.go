package powtest

import (
	"fmt"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// The role and the events at which faults can be aimed.
const (
	roleMiner  = "miner"
	eventBlock = "block" // seen only at nodes with pow's protocol
	eventReorg = "reorg"
)

// targets lists what users can aim faults at.
func targets() labtest.Targets {
	const mostNodes = 10
	t := labtest.Targets{
		Roles: map[string]string{roleMiner: "one node that mines"},
		Events: map[string]string{
			eventBlock: "a node has just mined a block",
			eventReorg: "a node has just abandoned blocks for a chain with more work",
		},
	}
	for i := range mostNodes {
		t.Machines = append(t.Machines, fmt.Sprintf("pow/%d", i))
	}
	return t
}

// addRoles tells the world which nodes mine.
func (n *network) addRoles() {
	for i, name := range n.names {
		n.AddRole(roleMiner, func(*sim.Actor) []string {
			n.mu.Lock()
			defer n.mu.Unlock()
			if !n.mining[i] {
				return nil
			}
			return []string{name}
		})
	}
}
