package pow

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/ledger"
)

// A peer gets one message in an interval, from a bounded queue. Polls go through the whole mempool
// in turns, and so make up for what did not fit.
func TestAnnouncementsOfTransactionsArePaced(t *testing.T) {
	onRig(t, Config{Limits: Limits{Wanted: 5}}, func(r *rig) {
		r.fund(8)
		a := r.join("a")
		again := func() { r.do(func() { r.n.reannounceTxs(a.peer) }) }
		r.submit(seq("t", 1, 7))
		r.expect("a Announce t1 t2 t3")
		again()
		r.expectAfter(txAnnouncementInterval, "a Announce t4 t5 t1")
		r.expectAfter(txAnnouncementInterval, "a Announce t2 t3")
		again()
		r.expectAfter(txAnnouncementInterval, "a Announce t4 t5 t6")
		r.expectAfter(txAnnouncementInterval, "a Announce t7")
		r.submit("t8")
		r.expectAfter(txAnnouncementInterval, "a Announce t8")
		r.sleep(time.Hour)
		again()
		r.expect("a Announce t1 t2 t3")
	})
}

func TestTransactionsConfirmedInTheQueueAreNotAnnounced(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(8)
		r.join("a")
		r.submit(seq("t", 1, 3))
		r.expect("a Announce t1 t2 t3")
		r.submit(seq("t", 4, 8))
		r.block("m2", "m1", r.with("t4 t5 t6 t7"))
		r.give("m2")
		r.expectAfter(txAnnouncementInterval, "a Announce t8")
	})
}

func TestTransactionsAreRequestedInPortionsAndPassedOn(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(7)
		a := r.join("a")
		r.join("b")
		a.announceTxs("t1 t2")
		a.announceTxs("t2 t3 t4")
		a.announceTxs("t5 t6 t7")
		r.expect("a GetTxs t1 t2")
		r.block("m2", "m1", r.with("t4"))
		r.give("m2")
		a.sendTxs("t2")
		r.expect("a GetTxs t3 t5 t6", "b Announce t2")
		r.block("m3", "m2", r.with("t7"))
		r.give("m3")
		a.sendTxs("t3 t5 t6")
		r.expectAfter(txAnnouncementInterval, "b Announce t3 t5 t6")
		require.Equal(r, "t2 t3 t5 t6", r.pool())
		a.announceTxs("t2 t4")
		require.Empty(r, r.n.inventory)
	})
}

// Each announcer is asked once, in the order of the announcements, unless it is banned or was
// beyond the bound.
func TestAnnouncersAreAskedInTurn(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(2)
		var peers []*puppet
		for i := range 1 + maxFallbacks + 1 {
			peers = append(peers, r.join(fmt.Sprint("p", i)))
		}
		for _, p := range peers {
			p.announceTxs("t1 t1")
		}
		r.expect("p0 GetTxs t1")
		peers[1].ban()
		r.ignore()
		peers[0].answer(txsRequest, nil)
		r.expect("stalled p0", "p2 GetTxs t1")
		for i := 2; i < maxFallbacks; i++ {
			peers[i].sendTxs("")
			r.expect(fmt.Sprintf("p%d GetTxs t1", i+1))
		}
		peers[maxFallbacks].sendTxs("")
		r.expect()
		require.Empty(r, r.n.inventory)

		for _, p := range peers[2:] {
			p.announceTxs("t2")
		}
		r.expect("p2 GetTxs t2")
		r.do(func() { peers[3].peer.backoffUntil = time.Hour }) // and so would keep the entry
		peers[2].sendTxs("t2")
		require.Empty(r, r.n.inventory)
		require.NotContains(r, r.log, "p3 GetTxs t2")
		r.ignore()
	})
}

func TestStrangerFillsHalfOfAPeersInventory(t *testing.T) {
	onRig(t, Config{Limits: Limits{Wanted: 4}}, func(r *rig) {
		r.fund(8)
		r.submit("t8")
		a := r.join("a")
		r.n.Announce(&AnnounceArgs{From: "a", Txs: r.hashes("t1 t2 t3")})
		r.expect("a GetTxs t1 t2")
		a.announceTxs("t8 t4")
		a.announceTxs("t5 t6 t7")
		a.sendTxs("")
		r.expect("a GetTxs t4 t5")
	})
}

// What a rejected transaction says about its sender, and when it is worth another download.
func TestRejectedTransactions(t *testing.T) {
	const now, afterBlock, afterReorg, never = 0, 1, 2, 3
	for _, c := range []struct {
		tx     string
		banned bool
		wanted int
	}{
		{"forged", true, afterReorg}, {"overspent", true, afterReorg},
		{"negative", true, afterReorg}, {"outless", true, afterReorg},
		{"twice", true, afterReorg}, {"coinbase", true, afterReorg},
		{"spent", false, afterReorg}, {"conflict", false, afterBlock}, {"immature", false, now},
		{"orphan", false, never},
	} {
		params := rigParams()
		params.CoinbaseMaturity = 2
		onRig(t, Config{Params: params}, func(r *rig) {
			r.fund(4)
			r.branch("m", "m1", 2)
			r.block("m3", "m2", r.with("t1"))
			r.branch("m", "m3", 4)
			r.branch("x", "m3", 5)
			r.give("m2 m3")
			r.submit("t2")
			r.txs["young"] = r.blocks["m3"].Txs[0]
			cheaper := func(t *ledger.Tx) { t.Outputs[0].Value-- }
			r.pay("spent", "reward", 0, cheaper)
			r.pay("conflict", "reward", 1, cheaper)
			r.pay("immature", "young", 0, nil)
			r.pay("orphan", "t3", 0, nil)
			r.pay("overspent", "reward", 2, func(t *ledger.Tx) { t.Outputs[0].Value = 1001 })
			r.pay("negative", "reward", 2, func(t *ledger.Tx) { t.Outputs[0].Value = -1 })
			r.pay("outless", "reward", 2, func(t *ledger.Tx) { t.Outputs = nil })
			r.pay("twice", "reward", 2, func(t *ledger.Tx) {
				t.Inputs = append(t.Inputs, t.Inputs[0])
			})
			r.addTx("coinbase", r.blocks["m4"].Txs[0])
			forged := *r.txs["t3"]
			forged.Inputs = []ledger.Input{{Prev: forged.Inputs[0].Prev}}
			r.addTx("forged", &forged)

			a := r.join("a")
			a.announceTxs(c.tx + " t4")
			r.ignore()
			if a.sendTxs(c.tx + " t4"); c.banned {
				r.expect("refused a", "banned a")
				require.Equal(r, "t2", r.pool(), c.tx)
			} else {
				r.expect()
				require.Equal(r, "t2 t4", r.pool(), c.tx)
			}
			require.Nil(r, a.peer.inFlight[txsRequest], c.tx)
			for stage, blocks := range []string{"", "m4", "x4 x5"} {
				r.give(blocks)
				if c.tx != "coinbase" || blocks != "m4" { // which confirms it
					require.Equal(r, stage >= c.wanted, r.n.needsTx(r.txs[c.tx].ID()), c.tx)
				}
			}
		})
	}
}

// At the first lie in a reply, the peer is banned, the rest is ignored, and another peer is asked.
func TestLiesAboutTransactions(t *testing.T) {
	for _, c := range []struct {
		reply, then string
		rule        error
	}{
		{"t1 garbage t3", "t2 t3", ledger.ErrDecode},
		{"t1 t4 t3", "t2 t3", ledger.ErrDecode},
		{"t1 t1 t3", "t2 t3", ledger.ErrDecode},
		{"t1 t3 t2", "t2", ledger.ErrDecode},
		{"t1 reward t3", "t2 t3", ledger.ErrBlockSize},
	} {
		onRig(t, Config{}, func(r *rig) {
			r.fund(4)
			a, b := r.join("a"), r.join("b")
			r.do(func() {
				r.n.cfg.Params.MaxBlockBytes = r.txs["t1"].Size()
				b.peer.nextTxAnnouncement = time.Hour
			})
			a.announceTxs("t1 t2 t3")
			b.announceTxs("t1 t2 t3")
			r.expect("a GetTxs t1 t2 t3")
			a.sendTxs(c.reply)
			r.expect("refused a", "banned a", "b GetTxs "+c.then)
			require.ErrorIs(r, r.events[1].Err, c.rule)
		})
	}
}

// An orphan waits until its parent is in the mempool or in a block.
func TestOrphansFollowTheirParents(t *testing.T) {
	for inBlock, pool := range map[string]string{
		"": "t1 child grandchild", "t1": "child grandchild", "t1 child": "grandchild",
		"t1 child grandchild": "",
	} {
		onRig(t, Config{}, func(r *rig) {
			r.fund(1)
			r.pay("child", "t1", 0, nil)
			r.pay("grandchild", "child", 0, nil)
			a := r.join("a")
			a.announceTxs("grandchild child")
			a.sendTxs("grandchild child")
			r.ignore()
			s, err := r.n.Status()
			require.NoError(r, err)
			require.Equal(r, Status{Tip: r.hashes("m1")[0], Height: 1, Work: workAt(1),
				Supply: 1000, Known: 2, Orphans: 2}, s)

			if inBlock == "" {
				r.submit("t1")
				r.expect("a Announce t1")
			} else {
				r.block("m2", "m1", r.with(inBlock))
				r.accept("m2")
				r.expect("moved m2", "a Announce m2")
			}
			require.Equal(r, pool, r.pool())
			require.Zero(r, r.n.orphans.Len())
		})
	}
}

// An orphan may name a parent that has long been confirmed, and so never arrives.
func TestConfirmedOrphanLeaves(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(1)
		r.do(func() { r.n.orphans.Add(&orphan{Tx: r.txs["t1"], ID: r.txs["t1"].ID()}) })
		r.block("m2", "m1", r.with("t1"))
		r.give("m2")
		require.Zero(r, r.n.orphans.Len())
	})
}

func TestBacklogLeavesTheLinkToBlocks(t *testing.T) {
	onRig(t, Config{Pool: ledger.PoolConfig{MaxBytes: 1000}}, func(r *rig) {
		r.fund(8)
		r.submit(seq("t", 1, 4))
		a := r.join("a")
		r.sleep(time.Second)
		a.sendTxs("")
		r.expectAfter(4*time.Second, "a Announce t4", "a GetTxs")
		r.submit("t5")
		r.expectAfter(time.Minute, "a Announce t5", "a GetTxs")
		a.sendTxs("")
		a.sendTxs("")

		r.block("m2", "m1", nil)
		a.announce("m2")
		a.announceTxs("t6")
		r.expect("a GetBlocks m2")
		a.sendBlocks("m2")
		require.Len(r, a.calls[txsRequest], 1)
		r.ignore()
	})
}

func TestOnlyATimelyReplyPacesAnnouncements(t *testing.T) {
	onRig(t, Config{Pool: ledger.PoolConfig{MaxBytes: 1000}}, func(r *rig) {
		r.fund(8)
		r.submit(seq("t", 1, 4))
		a := r.join("a")
		r.sleep(time.Second)
		a.answer(txsRequest, nil)
		r.expectAfter(txAnnouncementInterval, "a Announce t4", "a GetTxs")
		r.submit("t5")
		r.expectAfter(time.Minute, "a Announce t5", "a GetTxs")
		r.submit("t6")
		a.sendTxs("") // This is the reply to the call before the last.
		r.expectAfter(time.Minute, "a Announce t6", "a GetTxs")

		a.ban()
		r.ignore()
		r.submit("t7")
		r.sleep(2 * time.Minute)
		r.expect()
	})
}

func TestPacingLeavesABoundedNumberOfCallsOpen(t *testing.T) {
	onRig(t, Config{Pool: ledger.PoolConfig{MaxBytes: 1000}}, func(r *rig) {
		r.fund(4)
		r.submit(seq("t", 1, 4))
		a := r.join("a")
		for range maxOpenCalls + 1 {
			r.do(func() { r.n.reannounceTxs(a.peer) })
			r.sleep(time.Minute)
		}
		r.ignore()
		require.Len(r, a.calls[txsRequest], maxOpenCalls)
	})
}
