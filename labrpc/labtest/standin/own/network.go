package own

import (
	"sync"

	"6.824/labrpc"
)

// A Network is one test's view of the simulator's network. It records the names of the client ends
// and servers that the test adds. Cleanup can then remove just those, and leave the simulator's
// network running.
type Network struct {
	*labrpc.Network

	mu          sync.Mutex
	endNames    []any
	serverNames []any
}

// MakeNetwork returns a new view of the current run's simulated network.
func MakeNetwork() *Network { return &Network{Network: currentWorld.Load().Net()} }

// MakeEnd adds a client end with the given name to the network, and returns it.
func (n *Network) MakeEnd(name any) *labrpc.ClientEnd {
	n.mu.Lock()
	n.endNames = append(n.endNames, name)
	n.mu.Unlock()
	return n.Network.MakeEnd(name)
}

// AddServer adds server to the network under the given name.
func (n *Network) AddServer(name any, server *labrpc.Server) {
	n.mu.Lock()
	n.serverNames = append(n.serverNames, name)
	n.mu.Unlock()
	n.Network.AddServer(name, server)
}

// Cleanup removes the servers and client ends that were added through n. The underlying network
// keeps running.
func (n *Network) Cleanup() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, name := range n.serverNames {
		n.DeleteServer(name)
	}
	for _, name := range n.endNames {
		n.DeleteEnd(name)
	}
	n.serverNames, n.endNames = nil, nil
}
