package own

import (
	"sync"

	"6.824/labrpc"
)

// A Network is a part of the world's network that a test has made, and may clean up.
type Network struct {
	*labrpc.Network

	mu      sync.Mutex
	ends    []any
	servers []any
}

// MakeNetwork returns a part of the world's network.
func MakeNetwork() *Network { return &Network{Network: current.Load().Net()} }

// MakeEnd returns a new client end.
func (n *Network) MakeEnd(name any) *labrpc.ClientEnd {
	n.mu.Lock()
	n.ends = append(n.ends, name)
	n.mu.Unlock()
	return n.Network.MakeEnd(name)
}

// AddServer adds a server.
func (n *Network) AddServer(name any, s *labrpc.Server) {
	n.mu.Lock()
	n.servers = append(n.servers, name)
	n.mu.Unlock()
	n.Network.AddServer(name, s)
}

// Cleanup deletes the servers and ends of this part. The world's network goes on.
func (n *Network) Cleanup() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, name := range n.servers {
		n.DeleteServer(name)
	}
	for _, name := range n.ends {
		n.DeleteEnd(name)
	}
	n.servers, n.ends = nil, nil
}
