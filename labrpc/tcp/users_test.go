package tcp

import (
	"bufio"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/tcp/sameuser"
	"6.824/labrpc/tcp/sameuser/usertest"
)

// greetAsStranger returns a server's answer to a client of another user.
func greetAsStranger(t *testing.T, addr string) greeting {
	c := usertest.Dial(t, addr)
	require.NoError(t, greeting{Version: version}.write(c))
	answer, err := readGreeting(bufio.NewReaderSize(c, maxGreeting))
	require.NoError(t, err)
	return answer
}

func TestOtherUserLearnsOnlyTheReason(t *testing.T) {
	_, node, addr := serveEcho(t, Config{Cluster: "private"})
	plain, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go node.Serve(plain, Services{})
	for _, addr := range []string{addr, plain.Addr().String()} {
		answer := greetAsStranger(t, addr)
		require.Contains(t, answer.Refused, "does not trust user 54321 (see LAB_TRUST)")
		require.Equal(t, greeting{Version: version, Refused: answer.Refused}, answer)
	}
	t.Setenv(sameuser.Variable, "54321")
	require.Equal(t, node.introduce(), greetAsStranger(t, addr))
}

func TestInsecureAdmitsOtherUsers(t *testing.T) {
	security := Security{Insecure: true}
	l, err := security.Listen("127.0.0.1:0")
	require.NoError(t, err)
	go newNode(t, Config{Name: "s", Security: security}).Serve(l, Services{})
	require.Empty(t, greetAsStranger(t, l.Addr().String()).Refused)
}

func TestOtherUsersServerGetsNoCall(t *testing.T) {
	addr := usertest.Listen(t, `{"labrpc":3,"from":"s"}`+"\n")
	err := ping(newNode(t, Config{}).Dial("s", addr))
	require.ErrorIs(t, err, ErrRefused)
	require.ErrorContains(t, err, "does not trust user 54321")
}
