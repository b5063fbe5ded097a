package pow

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// Only a full reply that begins at the requested place leads to another request.
func TestHeadersAreRequestedUntilTheyEnd(t *testing.T) {
	for last, then := range map[string]string{
		"m5 m6 m7 m8": "a GetHeaders m8", "m5 m6 m7": "", "m4 m5 m6 m7": "", "": "",
	} {
		onRig(t, Config{}, func(r *rig) {
			r.branch("m", "g", 8)
			a := r.add("a")
			r.expect("a GetHeaders g", "a Announce g")
			a.sendHeaders("m1 m2 m3 m4")
			r.expect("a GetHeaders m4", "a GetBlocks m1 m2 m3 m4")
			a.sendHeaders(last)
			r.expect(then)
			require.Nil(r, a.peer.presync)
			require.Equal(r, r.names[r.n.chain.Tree().Best().Hash], a.best())
		})
	}
}

// A reply may be older than an announcement that overtakes it.
func TestHintsDuringARequestCauseOneMore(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 4)
		r.give("m1 m2 m3 m4")
		a := r.join("a")
		for range 3 {
			a.hint()
		}
		r.expect("a GetHeaders m3")
		a.sendHeaders("m1 m2 m3 m4")
		r.expect("a GetHeaders m4")
		a.sendHeaders("")
		r.expect("a GetHeaders m3")
		a.sendHeaders("")
		r.expect()

		a.hint()
		a.answer(headersRequest, nil)
		a.hint() // during the backoff, when no reply is on its way
		r.sleep(time.Second)
		a.hint()
		a.sendHeaders("")
		r.expect("a GetHeaders m3", "stalled a", "a GetHeaders m3")
	})
}

// The headers before a lie are stored, if the reply has the right form. No request follows.
func TestLiesAboutHeaders(t *testing.T) {
	for _, c := range []struct {
		reply  string
		rule   error
		stored int
	}{
		{"m2 lazy3", consensus.ErrHighHash, 0},
		{"m2 m4", consensus.ErrHighHash, 0},
		{"m2 m3 m4 m5 m6", consensus.ErrHighHash, 0},
		{"m3 m4 m5 m6", consensus.ErrOrphan, 0},
		{"m1 greedy2", ledger.ErrCoinbaseAmount, 0},
		{"greedy3", ledger.ErrCoinbaseAmount, 0},
		{"m2 m3 m4 old5", consensus.ErrTimeTooOld, 3},
	} {
		onRig(t, Config{}, func(r *rig) {
			r.branch("m", "g", 6)
			r.withoutWork("lazy3", "m3")
			r.block("greedy2", "m1", greedy)
			r.branch("greedy", "greedy2", 3)
			r.block("old5", "m4", tooOld)
			r.give("m1 greedy2")
			a := r.add("a")
			r.ignore()
			a.hint()
			a.sendHeaders(c.reply)
			r.expect("refused a", "banned a")
			require.ErrorIs(r, r.events[1].Err, c.rule, c.reply)
			require.Equal(r, 3+c.stored, r.n.chain.Tree().Len(), c.reply)
			require.Empty(r, a.best(), c.reply)
			require.Nil(r, a.peer.presync, c.reply)
		})
	}
}

func TestHeaderFromTheFutureIsNoLie(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 3)
		r.block("new4", "m3", tooNew)
		a := r.add("a")
		r.ignore()
		a.sendHeaders("m1 m2 m3 new4")
		r.expect("refused a", "a GetBlocks m1 m2 m3")
	})
}

func TestMinimumWork(t *testing.T) {
	const depth = 3
	for _, configured := range []consensus.Uint256{{}, workAt(2)} {
		onRig(t, Config{Limits: Limits{GateDepth: depth, MinWork: configured}}, func(r *rig) {
			r.branch("m", "g", 8)
			for height := 1; height <= 8; height++ {
				r.give(seq("m", height, height))
				need := configured[0]
				if height > depth {
					need = max(need, workAt(height - depth)[0])
				}
				for work := range uint64(20) {
					require.Equal(r, work >= need, r.n.hasMinimumWork(consensus.Uint256From(work)),
						"work %d at height %d", work, height)
				}
			}
		})
	}
}

// onPresync calls f when the node has asked the peer a for a chain that needs ten blocks, which
// take three messages, and has received the first two.
func onPresync(t *testing.T, limits Limits, f func(r *rig, a *puppet)) {
	limits.MinWork = workAt(10)
	onRig(t, Config{Limits: limits}, func(r *rig) {
		r.branch("m", "g", 12)
		a := r.add("a")
		r.ignore()
		a.sendHeaders("m1 m2 m3 m4")
		r.expect("a GetHeaders m4")
		a.sendHeaders("m5 m6 m7 m8")
		require.Nil(r, r.entry("m1"))
		f(r, a)
	})
}

func TestPresyncStoresOnlyTheSecondDownload(t *testing.T) {
	onPresync(t, Limits{}, func(r *rig, a *puppet) {
		stall := func(at string) {
			a.answer(headersRequest, nil)
			r.expect("stalled a")
			r.expectAfter(200*time.Millisecond, "a GetHeaders "+at)
		}
		r.expect("a GetHeaders m8")
		stall("m8")
		a.sendHeaders("m9 m10")
		r.expect("a GetHeaders g")
		require.Nil(r, r.entry("m1"))
		a.sendHeaders("m1 m2 m3 m4")
		r.expect("a GetHeaders m4", "a GetBlocks m1 m2 m3 m4")
		stall("m4")
		a.sendHeaders("m5 m6 m7 m8")
		r.expect("a GetHeaders m8")
		a.sendHeaders("m9 m10 m11 m12")
		r.expect("a GetHeaders m10")
		require.Nil(r, r.entry("m11"), "the first download did not have it")
		a.sendHeaders("m11 m12")
		require.Equal(r, "m12", a.best())
	})
}

func TestRedownloadEndsAtTheFirstSurprise(t *testing.T) {
	for name, surprise := range map[string]func(*rig, *puppet){
		"another chain": func(r *rig, a *puppet) {
			r.branch("x", "g", 4)
			a.sendHeaders("x1 x2 x3 x4")
			require.Nil(r, r.entry("x1"))
		},
		"no headers": func(_ *rig, a *puppet) { a.sendHeaders("") },
		"a slow clock": func(r *rig, a *puppet) {
			r.do(func() { r.n.cfg.Ahead = -time.Hour })
			a.sendHeaders("m1 m2 m3 m4")
			r.expect("refused a")
		},
		"an invalid block": func(r *rig, a *puppet) {
			r.giveHeaders("m1 m2 m3 m4")
			r.n.chain.Tree().MarkFailed(r.entry("m4"), ledger.ErrCoinbaseAmount)
			a.sendHeaders("m1 m2 m3 m4")
			r.expect("refused a", "banned a")
		},
	} {
		onPresync(t, Limits{}, func(r *rig, a *puppet) {
			a.sendHeaders("m9 m10")
			r.ignore()
			surprise(r, a)
			require.Nil(r, a.peer.presync, name)
		})
	}
}

// Another peer supplies headers meanwhile. The download goes on after them, and their work counts.
func TestPresyncSkipsHeadersThatHaveBeenStored(t *testing.T) {
	for _, stored := range []int{9, 12} {
		onPresync(t, Limits{}, func(r *rig, a *puppet) {
			r.giveHeaders(seq("m", 1, stored))
			r.ignore()
			a.sendHeaders("m9 m10 m11 m12")
			r.expect("a GetHeaders m12", "a GetBlocks m1 m2 m3 m4")
			require.Equal(r, "m12", a.best())
		})
	}
}

// Another peer supplies all the headers meanwhile. That ends the presync, or it would be resumed.
func TestPresyncEndsWhenItsHeadersHaveBeenStored(t *testing.T) {
	for reply, then := range map[string]string{
		"m9 m10": "", "m9 m10 m11 m12": "a GetHeaders m12",
	} {
		onPresync(t, Limits{}, func(r *rig, a *puppet) {
			r.give(seq("m", 1, 12))
			r.ignore()
			a.sendHeaders(reply)
			r.expect(then)
			require.Nil(r, a.peer.presync)
		})
	}
}

// The work of two chains does not add up.
func TestPresyncStartsOverOnAnotherChain(t *testing.T) {
	onPresync(t, Limits{}, func(r *rig, a *puppet) {
		r.branch("x", "g", 4)
		r.ignore()
		a.sendHeaders("x1 x2 x3 x4")
		r.expect()
		require.Nil(r, a.peer.presync)
		a.hint()
		r.expect("a GetHeaders g") // one message was too little for a pause
	})
}

// A long chain without the minimum work is no lie, but is not downloaded again for ten polls.
func TestLongChainWithLowWorkIsLeftAlone(t *testing.T) {
	const twoMessages = 2 * 4 * consensus.HeaderSize
	for _, pending := range []int{twoMessages, twoMessages + 1} {
		onPresync(t, Limits{Pending: pending}, func(r *rig, a *puppet) {
			if pending > twoMessages {
				r.expect("a GetHeaders m8")
				a.sendHeaders("m9")
			}
			r.expect("refused a")
			require.ErrorIs(r, r.events[0].Err, ErrLowWork)
			r.sleep(10*r.n.cfg.Limits.Poll - 1)
			a.hint()
			r.expect()
			r.do(func() { r.n.requestHeadersAfter(a.peer, &r.hashes("m1")[0]) })
			r.expect("a GetHeaders m1") // a download that is under way goes on
			a.sendHeaders("")
			r.sleep(1)
			a.hint()
			r.expect("a GetHeaders g")
		})
	}
}
