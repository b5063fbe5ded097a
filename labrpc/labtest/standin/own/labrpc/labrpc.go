// Package labrpc replaces 6.824/labrpc in a course repository's tests, when [own.Run] runs them in
// the simulator. A test that calls MakeNetwork gets a handle on the simulator's existing network
// instead of a new network. This package is not a stable API.
package labrpc

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/standin/own"
)

// Network is a wrapper around the simulator's network. The other types are unchanged from package
// 6.824/labrpc.
type (
	Network   = own.Network
	ClientEnd = labrpc.ClientEnd
	Server    = labrpc.Server
	Service   = labrpc.Service
)

// MakeNetwork returns a new handle on the current run's simulated network.
func MakeNetwork() *Network { return own.MakeNetwork() }

// MakeServer returns a server without services.
func MakeServer() *Server { return labrpc.MakeServer() }

// MakeService returns a service whose RPC handlers are the methods of rcvr.
func MakeService(rcvr any) *Service { return labrpc.MakeService(rcvr) }
