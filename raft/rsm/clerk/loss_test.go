package clerk_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// A slip is an operation and a result, whose second field is never sent.
type slip struct{ Amount, fee int }

// cashier adds amounts, and charges a fee for those above 100.
type cashier struct{ sum }

func (c *cashier) Apply(s slip) slip {
	c.total += s.Amount
	return c.Read(s)
}

func (c *cashier) Read(s slip) slip { return slip{c.total, s.Amount / 101} }

// Cashier is the only server of such a service.
type Cashier struct{ *service.Server[slip, slip] }

func TestNoFieldIsLostBetweenClientAndMachine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
		defer net.Cleanup()
		s := &Cashier{service.Start[slip, slip](&cashier{},
			rsm.Config{Servers: []*labrpc.ClientEnd{nil}, Persister: raft.MakePersister()})}
		defer s.Kill()
		rpcs := labrpc.MakeServer()
		rpcs.AddService(labrpc.MakeService(s))
		net.AddServer("server", rpcs)
		time.Sleep(time.Second)
		ends := []*labrpc.ClientEnd{net.Dial("client", "server")}
		c, ctx := clerk.NewClient[slip, slip]("Cashier", ends), t.Context()

		last := s.Raft().Status().LastIndex
		_, err := c.Write(ctx, slip{1, 1})
		require.ErrorIs(t, err, clerk.ErrRefused)
		require.NotErrorIs(t, err, clerk.ErrMaybe)
		require.ErrorContains(t, err, "slip.fee")
		_, err = c.Read(ctx, slip{1, 1})
		require.ErrorIs(t, err, clerk.ErrRefused)
		_, err = s.Submit(ctx, rsm.Request{Session: 1, Seq: 1}, slip{1, 1})
		require.ErrorIs(t, err, rsm.ErrBadOp)
		require.Equal(t, last, s.Raft().Status().LastIndex)

		_, err = c.Write(ctx, slip{Amount: 200})
		require.ErrorIs(t, err, clerk.ErrMaybe)
		require.NotErrorIs(t, err, clerk.ErrRefused)
		require.ErrorContains(t, err, "slip.fee")
		_, err = c.Read(ctx, slip{Amount: 200})
		require.ErrorIs(t, err, labrpc.ErrBadType)

		got, err := c.Write(ctx, slip{Amount: 1})
		require.NoError(t, err)
		require.Equal(t, slip{Amount: 201}, got)
	})
}
