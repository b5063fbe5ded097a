//go:build unix

package main

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/tcp/sameuser"
	"6.824/labrpc/tcp/sameuser/usertest"
)

func TestEveryPortRefusesOtherUsers(t *testing.T) {
	u := newUser(t)
	u.up()
	for _, s := range u.status() {
		usertest.RequireRefused(t, s.Etcd, usertest.GetPage)
		usertest.RequireRefused(t, s.HTTP, usertest.GetPage)
		answer, err := io.ReadAll(usertest.Dial(t, s.Addr))
		require.NoError(t, err)
		require.Contains(t, string(answer), "does not trust user 54321")
	}
}

func TestOwnerAdmitsAnotherUser(t *testing.T) {
	t.Setenv(sameuser.Variable, "54321")
	u := newOnlyUser(t)
	u.up()
	c := usertest.Dial(t, u.leader().Etcd)
	_, err := io.WriteString(c, "GET /health HTTP/1.0\r\n\r\n")
	require.NoError(t, err)
	answer, err := io.ReadAll(c)
	require.NoError(t, err)
	require.Contains(t, string(answer), `"health"`)
}
