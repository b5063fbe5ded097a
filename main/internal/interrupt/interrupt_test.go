//go:build unix

package interrupt

import (
	"context"
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// breakConnection writes to a connection until the kernel says that the other side has closed it.
func breakConnection(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	c, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	defer c.Close()
	other, err := l.Accept()
	require.NoError(t, err)
	other.Close()
	require.Eventually(t, func() bool {
		_, err := c.Write([]byte("x"))
		return errors.Is(err, syscall.EPIPE)
	}, time.Minute, time.Millisecond)
}

func TestClosedConnectionDoesNotStopAServer(t *testing.T) {
	server, command := NetworkContext(), Context()
	breakConnection(t)
	<-command.Done() // the signal has been delivered

	spared := Context()
	ResetSIGPIPE()
	breakConnection(t)
	time.Sleep(50 * time.Millisecond)
	for _, ctx := range []context.Context{server, spared} {
		require.NoError(t, ctx.Err())
	}

	require.NoError(t, syscall.Kill(os.Getpid(), syscall.SIGTERM))
	<-server.Done()
	<-spared.Done()
}
