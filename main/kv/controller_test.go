//go:build unix

package main

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGroupThatWasDownFindsANewController(t *testing.T) {
	u := newUser(t)
	c0 := "c0=" + u.servers
	old := u.serve("-etcd off -data data/c0 -name c0 -peers " + c0)
	start := func(name, addr string) *process {
		return u.serve("-etcd off -data data/" + name + " -name " + name + " -peers " + c0 + "," +
			name + "=" + addr)
	}
	one := start("g1s0", freeAddr(t))
	start("g2s0", freeAddr(t))
	u.ok("groups join 1 2")
	u.ok("put 7 kept") // in shard 5
	u.awaitGossip("g1s0", "g2s0")
	u.signal(one, syscall.SIGKILL)

	u.join("c1", "c0")
	u.ok("members replace c0 c1")
	u.awaitGossip("g2s0", "c1")
	u.signal(old, syscall.SIGKILL)
	u.serve("-data data/g1s0")
	u.ok("groups move 5 1")
	require.Equal(t, "kept\n", u.ok("get -timeout 1m 7"))
}
