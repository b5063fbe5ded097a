package main

import (
	"io"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// This is the README's cluster, with a plain relay in place of ssh. Nothing else connects the two
// networks.
func TestClusterBehindTunnel(t *testing.T) {
	c := newStoppedCluster(t)
	cmd := command(t, c.dir, "-serve", "8073")
	cmd.Env = append(cmd.Env, asFarMachine.env())
	giveOwnNetwork(cmd)
	server := startChild(t, cmd)
	await(t, "the server listens",
		func() bool { return strings.Contains(server.said(), "Prism serves at") })
	c.endpoint = "unix:" + nearEnd
	self, err := os.Executable()
	require.NoError(t, err)
	c.start("-runner", "", "-worker_binary", self, "wc", "in").requireExit(0)
	requireOutput(t, "wc", c.dir, "out", 2, c.files...)
	require.NoError(t, server.Process.Signal(os.Interrupt))
	server.requireExit(0)
}

// nearEnd is the tunnel's socket, in the user's directory.
const nearEnd = "prism.sock"

// beFarMachine runs the command, and relays connections from nearEnd to its port.
func beFarMachine() {
	must(enableLoopback())
	listener, err := net.Listen("unix", nearEnd)
	must(err)
	go func() {
		for {
			near, err := listener.Accept()
			must(err)
			far, err := net.Dial("tcp", "127.0.0.1:8073")
			must(err)
			go io.Copy(far, near)
			go io.Copy(near, far)
		}
	}()
	main()
	os.Exit(0)
}
