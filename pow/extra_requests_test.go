package pow

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/internal/tasks"
)

// The backoff doubles with each unanswered request, up to a bound, and starts over at a reply.
func TestBackoffAfterStalls(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		a := r.join("a")
		a.hint()
		r.expect("a GetHeaders g")
		retried := func(ms time.Duration) {
			r.sleep(ms*time.Millisecond - 1)
			a.hint()
			r.expect()
			r.sleep(1)
			a.hint()
			r.expect("a GetHeaders g")
		}
		for _, ms := range []time.Duration{200, 400, 800, 1600, 3200, 6400, 6400} {
			r.expectAfter(r.n.cfg.Limits.RequestTime, "stalled a")
			a.answer(headersRequest, nil)
			retried(ms)
		}
		a.sendHeaders("")
		a.hint()
		a.answer(headersRequest, nil)
		r.expect("a GetHeaders g", "stalled a")
		retried(200)
	})
}

func TestEachRequestHasItsOwnTimeout(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(1)
		r.branch("m", "m1", 2)
		a := r.join("a")
		a.announceTxs("t1")
		r.expect("a GetTxs t1")
		r.sleep(time.Second)
		a.hint()
		r.sleep(time.Second)
		a.announce("m2")
		r.expect("a GetHeaders g", "a GetBlocks m2")
		r.expectAfter(3*time.Second, "stalled a")
		r.expectAfter(time.Second, "stalled a")
		r.expectAfter(time.Second, "stalled a")
		r.expectAfter(time.Second, "a GetBlocks m2")
		a.sendTxs("t1")
		require.Equal(r, "t1", r.pool(), "a late transaction counts")
	})
}

// Late headers are not used, but the next request has four times their round trip. A quick reply
// of any kind ends that.
func TestFarPeerGetsMoreTime(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 2)
		a := r.join("a")
		a.hint()
		r.expect("a GetHeaders g")
		r.expectAfter(5*time.Second, "stalled a")
		r.sleep(5 * time.Second)
		a.sendHeaders("m1")
		require.Nil(r, r.entry("m1"))
		r.expect("a GetHeaders g")
		r.sleep(30 * time.Second)
		a.sendHeaders("m1")
		r.expect("a GetBlocks m1")
		r.expectAfter(2*time.Minute, "stalled a")
		a.answer(blocksRequest, nil)
		r.expectAfter(time.Second, "a GetBlocks m1")
		a.sendBlocks("m1")
		a.announce("m2")
		r.expect("moved m1", "a GetBlocks m2")
		r.expectAfter(5*time.Second, "stalled a")
	})
}

// A late transaction that another peer has sent meanwhile is not remembered as invalid, and does
// not end that peer's request.
func TestLateTransactions(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(2)
		a, b := r.join("a"), r.join("b")
		a.announceTxs("t1 t2")
		b.announceTxs("t1 t2")
		r.expect("a GetTxs t1 t2")
		r.expectAfter(5*time.Second, "stalled a", "b GetTxs t1 t2")
		a.sendTxs("t1")
		r.expect("b Announce t1")
		require.Len(r, r.n.inventory, 2)
		b.sendTxs("t1 t2")
		r.expect("a Announce t2")
		require.False(r, r.n.invalidTxs.Has(r.txs["t1"].ID()))
	})
}

// After a timeout, another peer is asked. The late blocks count all the same, unless something
// else is wrong with the reply, and they don't end the other peer's request.
func TestLateBlocks(t *testing.T) {
	for _, c := range []struct {
		late func(*rig, *puppet)
		then []string
	}{
		{func(_ *rig, a *puppet) { a.sendBlocks("m1") }, []string{"moved m1"}},
		{func(_ *rig, a *puppet) { a.answer(blocksRequest, nil) }, nil},
		{func(_ *rig, a *puppet) { a.ban(); a.sendBlocks("m1") },
			[]string{"refused a", "banned a"}},
		{func(r *rig, a *puppet) {
			a.answer(blocksRequest, BlocksReply{r.encode("m1"), r.n.network + 1})
		}, []string{"refused a"}},
	} {
		onRig(t, Config{}, func(r *rig) {
			r.branch("m", "g", 2)
			r.giveHeaders("m1 m2")
			a, b := r.join("a"), r.join("b")
			a.announce("m2")
			b.announce("m2")
			r.expect("a GetBlocks m1 m2")
			r.expectAfter(r.n.cfg.Limits.RequestTime, "stalled a", "b GetBlocks m1 m2")
			c.late(r, a)
			r.expect(c.then...)
			require.Equal(r, 1, a.peer.stalls)
			b.sendBlocks("m1 m2") // a block that has come meanwhile is no lie
			require.Equal(r, "moved m2", r.log[len(r.log)-1])
			r.ignore()
		})
	}
}

func TestLateBlocksEndTheBackoffButNoLaterRequest(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 3)
		r.giveHeaders("m1 m2 m3")
		a := r.join("a")
		a.announce("m3")
		r.expect("a GetBlocks m1 m2 m3")
		r.expectAfter(5*time.Second, "stalled a")
		a.sendBlocks("m1")
		r.expect("moved m1")
		r.expectAfter(200*time.Millisecond, "a GetBlocks m2")
		r.expectAfter(5*time.Second, "stalled a")
		r.expectAfter(time.Second, "a GetBlocks m2")
		a.sendBlocks("m2")
		r.expect("moved m2")
		a.sendBlocks("m2")
		r.expect("a GetBlocks m3")
	})
}

func TestReplyDoesNotStallWhileItIsValidated(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 1)
		a := r.join("a")
		a.announce("m1")
		r.expect("a GetBlocks m1")
		r.do(func() {
			long := func() { time.Sleep(time.Minute) }
			r.n.tasks.Run(tasks.Txs, tasks.Allowance+1, long, func() {})
		})
		a.sendBlocks("m1")
		r.expectAfter(time.Minute, "moved m1")
	})
}

func TestOpenCallsAreBounded(t *testing.T) {
	onRig(t, Config{Limits: Limits{RequestTime: time.Second}}, func(r *rig) {
		a := r.join("a")
		for range maxOpenCalls + 3 {
			a.hint()
			r.sleep(10 * time.Second)
		}
		r.ignore()
		require.Len(r, a.calls[headersRequest], maxOpenCalls)
		a.answer(headersRequest, nil)
		a.hint()
		r.expect("a GetHeaders g")
	})
}

// A reply from another network counts as none. Only the first one in a row is logged.
func TestRepliesFromAnotherNetwork(t *testing.T) {
	var log bytes.Buffer
	onRig(t, Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}, func(r *rig) {
		r.fund(1)
		a := r.join("a")
		other := r.n.network + 1
		for _, c := range []struct {
			network  NetworkID
			warnings int
		}{{r.n.network, 0}, {other, 1}, {other, 1}, {0, 1}, {other, 2}} {
			a.hint()
			r.expect("a GetHeaders g")
			if a.answer(headersRequest, HeadersReply{Network: c.network}); c.network == other {
				r.expect("refused a", "stalled a")
				require.ErrorIs(r, r.events[len(r.events)-2].Err, ErrOtherNetwork)
			}
			require.Equal(r, c.warnings, strings.Count(log.String(), "ignoring a peer"))
			r.sleep(time.Second)
		}
		a.announceTxs("t1")
		a.answer(txsRequest, TxsReply{r.encode("t1"), other})
		r.expect("a GetTxs t1", "refused a", "stalled a")
		require.Empty(r, r.pool())
	})
}

// A far peer's transactions cause no backoff, and a backoff only postpones its headers.
func TestFarPeerIsNotForgotten(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(1)
		a := r.join("a")
		a.hint()
		r.expect("a GetHeaders g")
		r.expectAfter(5*time.Second, "stalled a")
		r.sleep(100 * time.Millisecond)
		a.sendHeaders("")
		r.expectAfter(100*time.Millisecond, "a GetHeaders g")
		r.sleep(6 * time.Second)
		a.sendHeaders("")
		a.announceTxs("t1")
		r.expect("a GetTxs t1")
		r.sleep(6 * time.Second)
		a.sendTxs("t1")
		require.Equal(r, "t1", r.pool())
	})
}
