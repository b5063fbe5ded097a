// Package labrpc, for adapters, has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/own/labrpc.
package labrpc

import (
	moved "6.824/labrpc/labtest/standin/own/labrpc"
	//lint:ignore SA1019 The deprecated packages share their types.
	"6.824/raft/rafttest/adapt/own"
)

type (
	Network   = own.Network
	ClientEnd = moved.ClientEnd
	Server    = moved.Server
	Service   = moved.Service
)

func MakeNetwork() *Network { return own.MakeNetwork() }

func MakeServer() *Server { return moved.MakeServer() }

func MakeService(rcvr any) *Service { return moved.MakeService(rcvr) }
