package stalls_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
)

var total int

func init() { stall.PerServer("test", []any{&total}, func() { *stall.Var(&total) += 100 }) }

type Adder struct{}

func (*Adder) Add(n int, sum *int) {
	*stall.Var(&total) += n
	*sum = *stall.Var(&total)
}

func TestADaemonSharesItsVariablesOnlyWithItsHandlers(t *testing.T) {
	outcome := sim.Run(t, sim.Config{}, func(w *sim.World) {
		for _, name := range []string{"a", "b", "a"} {
			var call func(func())
			var sum int
			stall.Daemon(func() {
				call = stall.OwnVariables(name)
				new(Adder).Add(1, &sum)
			})
			server := labrpc.MakeServer()
			server.AddService(labrpc.MakeService(&Adder{}))
			w.Net().AddServer(name, server)
			w.Dial("client", name).Call("Adder.Add", 2, new(int))
			call(func() { new(Adder).Add(4, &sum) })
			require.Equal(w, 107, sum)
			require.Zero(w, *stall.Var(&total), "the test's own instance")
		}
	})
	require.Nil(t, outcome.Violation)
}
