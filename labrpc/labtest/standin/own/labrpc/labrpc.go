// Package labrpc, for adapters, replaces 6.824/labrpc in the tests that [own.Run] runs: each
// network is a part of the world's.
package labrpc

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/standin/own"
)

// The types of the package that this one replaces, except that of networks.
type (
	Network   = own.Network
	ClientEnd = labrpc.ClientEnd
	Server    = labrpc.Server
	Service   = labrpc.Service
)

// MakeNetwork returns a network in the world of the present run.
func MakeNetwork() *Network { return own.MakeNetwork() }

// MakeServer returns a server without services.
func MakeServer() *Server { return labrpc.MakeServer() }

// MakeService returns a service with the handlers of rcvr.
func MakeService(rcvr any) *Service { return labrpc.MakeService(rcvr) }
