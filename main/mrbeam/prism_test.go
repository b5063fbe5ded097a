package main

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestListensOnLoopback(t *testing.T) {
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
	ips := listeners(t)
	require.NotEmpty(t, ips)
	for _, ip := range ips {
		assert.True(t, ip.IsLoopback(), "a socket listens on %v", ip)
	}
}

// listeners returns the addresses of the listening sockets in this network namespace.
func listeners(t *testing.T) (ips []net.IP) {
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
			for digits, _, _ := strings.Cut(fields[1], ":"); digits != ""; digits = digits[8:] {
				var word uint32
				_, err = fmt.Sscanf(digits, "%8X", &word)
				require.NoError(t, err)
				ip = binary.NativeEndian.AppendUint32(ip, word)
			}
			ips = append(ips, ip)
		}
	}
	return ips
}
