package main

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/tcp/sameuser/usertest"
)

func TestListensOnLoopbackAndOnlyForItsUser(t *testing.T) {
	needNamespace(t)
	dir := t.TempDir()
	input(t, dir)
	// Map creates a file that is named after its process. A named pipe there blocks it for good.
	cmd := command(t, dir, "-v", "mtiming", "in")
	cmd.Path = "/bin/sh"
	cmd.Args = append([]string{"sh", "-c", `mkfifo mr-worker-map-$$ && exec "$@"`, "sh"},
		cmd.Args...)
	job := startChild(t, cmd)
	await(t, "all is set up", func() bool { return strings.Contains(job.said(), "Staged binary") })
	addrs := listeners(t)
	require.GreaterOrEqual(t, len(addrs), 2, "Prism and the pool of workers")
	for _, addr := range addrs {
		require.True(t, addr.IP.IsLoopback(), "a socket listens on %v", addr)
	}
	for _, addr := range addrs {
		usertest.RequireRefused(t, addr.String(), "") // A server of gRPC speaks first.
	}
}

func TestAnotherUsersServerGetsNoJob(t *testing.T) {
	dir := t.TempDir()
	input(t, dir)
	_, stderr, status := mrbeam(t, dir, "-endpoint", usertest.Listen(t, ""),
		"-environment_type", "LOOPBACK", "wc", "in")
	require.Equal(t, 1, status, stderr)
	require.Contains(t, stderr, "does not trust user 54321")
}

func TestServeNeedsItsPortOnBothAddressesOfLocalhost(t *testing.T) {
	needNamespace(t)
	for _, addr := range []string{"127.0.0.1:8073", "[::1]:8073"} {
		taken, err := net.Listen("tcp", addr)
		if err != nil {
			t.Skipf("no IPv6: %v", err)
		}
		_, stderr, status := mrbeam(t, t.TempDir(), "-serve", "8073")
		require.NoError(t, taken.Close())
		require.Equal(t, 1, status, stderr)
		require.Contains(t, stderr, "address already in use")
	}
}

// listeners returns the addresses of the listening sockets in this network namespace.
func listeners(t *testing.T) (addrs []*net.TCPAddr) {
	const listening = "0A"
	for _, path := range glob(t, "/proc/net/tcp*") {
		table, err := os.ReadFile(path)
		require.NoError(t, err)
		for line := range strings.Lines(string(table)) {
			fields := strings.Fields(line)
			if fields[3] != listening {
				continue
			}
			var ip net.IP
			digits, hexPort, _ := strings.Cut(fields[1], ":")
			for ; digits != ""; digits = digits[8:] {
				var word uint32
				_, err = fmt.Sscanf(digits, "%8X", &word)
				require.NoError(t, err)
				ip = binary.NativeEndian.AppendUint32(ip, word)
			}
			port, err := strconv.ParseUint(hexPort, 16, 16)
			require.NoError(t, err)
			addrs = append(addrs, &net.TCPAddr{IP: ip, Port: int(port)})
		}
	}
	return addrs
}
