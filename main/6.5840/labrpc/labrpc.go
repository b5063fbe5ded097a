// Package labrpc is [6.824/labrpc] under its name in the course since 2023.
package labrpc

import "6.824/labrpc"

// A Network connects client ends to servers.
type Network = labrpc.Network

// A ClientEnd is the client's side of a connection to one server.
type ClientEnd = labrpc.ClientEnd

// A Server is a collection of services.
type Server = labrpc.Server

// A Service is a value whose exported methods answer calls.
type Service = labrpc.Service

// MakeNetwork returns a network that runs in real time, with a random seed.
func MakeNetwork() *Network { return labrpc.MakeNetwork() }

// MakeServer returns a server without services.
func MakeServer() *Server { return labrpc.MakeServer() }

// MakeService returns a service with the handlers of rcvr, named after its type.
func MakeService(rcvr any) *Service { return labrpc.MakeService(rcvr) }
