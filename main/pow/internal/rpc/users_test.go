package rpc

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/tcp"
	"6.824/labrpc/tcp/sameuser/usertest"
)

func TestClientRefusesAnotherUsersServer(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, testServer().WriteCookie(dir))
	addr := usertest.Listen(t, "HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\n{}")
	client, err := Open(dir, addr, tcp.Security{})
	require.NoError(t, err)
	require.ErrorContains(t, client.Call(t.Context(), nil, "repeat"), "does not trust user 54321")
}
