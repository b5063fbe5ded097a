// Package labrpc, for adapters, replaces 6.824/labrpc in a course repository's tests, when
// [own.Run] runs them in the simulator. The networks that these tests create are views of the
// simulator's network.
package labrpc

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/standin/own"
)

// Network is replaced. The other types are aliases for the original ones.
type (
	Network   = own.Network
	ClientEnd = labrpc.ClientEnd
	Server    = labrpc.Server
	Service   = labrpc.Service
)

// MakeNetwork returns a new view of the current run's simulated network.
func MakeNetwork() *Network { return own.MakeNetwork() }

// MakeServer returns a server without services.
func MakeServer() *Server { return labrpc.MakeServer() }

// MakeService returns a service whose RPC handlers are the methods of rcvr.
func MakeService(rcvr any) *Service { return labrpc.MakeService(rcvr) }
