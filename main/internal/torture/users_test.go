package torture

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/tcp/sameuser/usertest"
)

func TestProxyRefusesOtherUsers(t *testing.T) {
	var n network
	defer n.close()
	addr, err := n.listen("s0", usertest.Listen(t, "the server's greeting"))
	require.NoError(t, err)
	usertest.RequireRefused(t, addr, "{}\n")
}
