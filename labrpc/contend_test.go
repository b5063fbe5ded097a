package labrpc

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/internal/contendtest"
)

func TestConcurrentChangesOfANetworkAllTakeEffect(t *testing.T) {
	n := MakeNetwork()
	defer n.Cleanup()
	var links [2]*link
	var hosts [2]*host
	var made, dialled [2]*ClientEnd
	both := func(f func(i int)) { contendtest.Run(&n.mu, func() { f(0) }, func() { f(1) }) }
	both(func(i int) { links[i] = n.link("a", "b") })
	require.Same(t, links[0], links[1])
	both(func(i int) { hosts[i] = n.host("b") })
	require.Same(t, hosts[0], hosts[1])
	both(func(i int) { made[i] = n.MakeEnd(i) })
	require.NotEqual(t, made[0].from, made[1].from)
	require.NotEqual(t, made[0].ordinal, made[1].ordinal)
	both(func(i int) { dialled[i] = n.Dial("a", "b") })
	require.NotEqual(t, dialled[0].ordinal, dialled[1].ordinal)
	both(func(int) { n.Hook(func(*Message) Verdict { return Verdict{} }) })
	require.Len(t, n.policy.Load().hooks, 2)

	logged(t)
	both(func(i int) { made[i] = n.MakeEnd("same") })
	require.NotEqual(t, made[0].deleted.Load(), made[1].deleted.Load())
	require.False(t, n.end("same").deleted.Load())

	s := MakeServer()
	contendtest.Run(&s.mu, func() { s.AddService(MakeService(echo{})) },
		func() { s.AddService(MakeService(Wrong{})) })
	require.True(t, s.Has("echo.Text") && s.Has("Wrong.Text"))
}

func TestContendedCallEndsOnce(t *testing.T) {
	n := MakeNetwork()
	defer n.Cleanup()
	e := n.Dial("a", "b")
	calls := [2]*call{newCall(e, "", 1, new(int)), newCall(e, "", 1, new(int))}
	contendtest.Run(&e.mu, func() { e.enlist(calls[0]) }, func() { e.enlist(calls[1]) })
	require.Len(t, e.pending(), 2)
	for _, c := range calls {
		var won [2]bool
		contendtest.Run(&e.mu, func() { won[0] = c.claim(nil, ErrLost) },
			func() { won[1] = c.claim(nil, ErrClosed) })
		require.NotEqual(t, won[0], won[1])
	}
	require.Empty(t, e.pending())
}

func TestContendedLinkSendsOneMessageAtATime(t *testing.T) {
	var l link
	var left [3]instant
	send := func(i int) func() {
		return func() { left[i], _ = l.transmit(&Conditions{Bandwidth: 1, Queue: 1}, 0, 1) }
	}
	contendtest.Run(&l.mu, send(0), send(1), send(2))
	require.ElementsMatch(t, []instant{1e9, 2e9, 0}, left)
}
