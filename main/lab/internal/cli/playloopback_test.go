package cli

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/tcp/sameuser/usertest"
)

func TestPlayRefusesOtherUsers(t *testing.T) {
	listener, err := listenOnLoopback(0)
	require.NoError(t, err)
	go serveLoopback(t.Context(), listener, http.NotFoundHandler())
	usertest.RequireRefused(t, listener.Addr().String(), usertest.GetPage)
}
