// Package testing, for adapters, has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/own/testing.
package testing

import (
	moved "6.824/labrpc/labtest/standin/own/testing"
	//lint:ignore SA1019 The deprecated packages share their types.
	"6.824/raft/rafttest/adapt/own"
)

type (
	T  = own.T
	B  = moved.B
	F  = moved.F
	M  = moved.M
	TB moved.TB
)

func Short() bool { return moved.Short() }

func Verbose() bool { return moved.Verbose() }

func Testing() bool { return moved.Testing() }
