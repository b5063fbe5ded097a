package powtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

func TestAPaymentCountsAsDroppedUntilAnotherBlockHasIt(t *testing.T) {
	payment := wire.Tx{From: "a", To: "b", Amount: 1}
	chain := func(miner string, txs ...wire.Tx) audited {
		blocks := []wire.Block{wire.Genesis(1), {Height: 1, Miner: miner, Txs: txs}}
		return audited{blocks: blocks, outline: outline(blocks)}
	}
	outcome := sim.Run(t, sim.Config{}, func(w *sim.World) {
		n := &network{World: w, names: []string{"pow/0"}}
		n.audits.dropped = map[wire.Tx]droppedPayment{}
		w.Sleep(time.Second)

		n.recordDroppedPayments(0, chain("a", payment), chain("b"))
		want := droppedPayment{node: "pow/0", height: 1, seenAt: w.Now()}
		require.Equal(w, want, n.audits.dropped[payment])

		n.recordDroppedPayments(0, chain("b"), chain("c", payment))
		require.Empty(w, n.audits.dropped)
	})
	require.Nil(t, outcome.Violation)
}
