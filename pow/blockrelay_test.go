package pow

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// An announced header is stored if it is valid and its chain has the minimum work. It gets nobody
// banned, and says what a peer has only if it comes with that peer's pass.
func TestWhatAnAnnouncedHeaderCauses(t *testing.T) {
	for _, c := range []struct {
		block                  string
		stored                 bool
		best                   string
		fromPeer, fromStranger string
	}{
		{"m3", true, "m3", "", ""},
		{"m4", true, "m4", "a GetBlocks m4", "a GetHeaders m3"},
		{"m5", false, "", "a GetHeaders m2", "a GetHeaders m2"},
		{"tie3", true, "tie3", "", "a GetHeaders m2"},
		{"enough2", true, "enough2", "", "a GetHeaders m2"},
		{block: "cheap1"},
		{block: "greedy4", stored: true},
		{block: "greedy5"},
		{block: "lazy5"},
		{block: "old4"},
		{block: "new4", fromPeer: "refused a"},
	} {
		for _, verified := range []bool{true, false} {
			onRig(t, Config{Limits: Limits{GateDepth: 1}}, func(r *rig) {
				r.branch("m", "g", 5)
				r.branch("tie", "m2", 3)
				r.branch("enough", "m1", 2)
				r.branch("cheap", "g", 1)
				r.block("greedy4", "m3", greedy)
				r.branch("greedy", "greedy4", 5)
				r.withoutWork("lazy5", "m5")
				r.block("old4", "m3", tooOld)
				r.block("new4", "m3", tooNew)
				r.give("m1 m2 m3 greedy4")
				a := r.join("a")
				r.Logf("%s, with the pass: %t", c.block, verified)
				if verified {
					a.announce(c.block)
					r.expect(c.fromPeer)
					require.Equal(r, c.best, a.best())
				} else {
					r.n.Announce(&AnnounceArgs{From: "a", Header: r.encodeHeaders(c.block)})
					r.expect(c.fromStranger)
					require.Empty(r, a.best())
				}
				require.Equal(r, c.stored, r.entry(c.block) != nil)
			})
		}
	}
}

func TestTipIsAnnouncedToThePeersThatLackIt(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 3)
		r.branch("x", "g", 2)
		r.give("m1")
		r.giveHeaders("m2 m3 x1 x2")
		r.join("silent")
		for _, best := range []string{"m1", "m2", "m3", "x2"} {
			r.join("at-" + best).announce(best)
		}
		r.join("banned").ban()
		r.ignore()
		r.accept("m2")
		r.expect("moved m2", "silent Announce m2", "at-m1 Announce m2", "at-x2 Announce m2")
	})
}

// A peer's best block is the first one with the most work that is not known to be invalid.
func TestBestBlockOfAPeer(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 2)
		r.branch("x", "m1", 2)
		r.block("greedy3", "m2", greedy)
		r.give("m1 m2 x2 greedy3")
		for _, c := range [][3]string{ // before, shown, after
			{"m1", "m2", "m2"}, {"m2", "m1", "m2"}, {"m2", "x2", "m2"}, {"m1", "greedy3", "m1"},
			{"greedy3", "m1", "m1"},
		} {
			p := &peer{best: r.entry(c[0])}
			p.updateBest(r.entry(c[1]))
			require.Same(r, r.entry(c[2]), p.best, c)
		}
	})
}

// Each block is requested from one peer at a time, and only if it is missing and at most eight
// messages above the first missing one.
func TestPeersShareADownload(t *testing.T) {
	onRig(t, Config{Limits: Limits{Blocks: 2}}, func(r *rig) {
		r.branch("m", "g", 30)
		r.giveHeaders(seq("m", 1, 30))
		var peers []*puppet
		for i := range 9 {
			peers = append(peers, r.join(fmt.Sprint("p", i)))
			if peers[i].announce("m30"); i < 8 {
				r.expect(fmt.Sprintf("p%d GetBlocks %s", i, seq("m", 2*i+1, 2*i+2)))
			}
		}
		r.expect()
		peers[1].sendBlocks("m4")
		r.expect("p1 GetBlocks m3")
		peers[1].sendBlocks("m3")
		r.expect()
		all, err := r.n.Peers()
		require.NoError(r, err)
		require.Equal(r, PeerStatus{Name: "p0", Headers: 30, Blocks: 0}, all[0])

		peers[0].sendBlocks("m1 m2")
		r.expect("moved m4", "p0 GetBlocks m17 m18", "p1 GetBlocks m19 m20")
	})
}

// A node that catches up must not wait for its disk after each block.
func TestBlocksOfAReplyShareASync(t *testing.T) {
	disk := &memoryDisk{}
	onRig(t, Config{Disk: disk}, func(r *rig) {
		r.branch("m", "g", 4)
		r.giveHeaders(seq("m", 1, 4))
		a := r.join("a")
		a.announce("m4")
		r.expect("a GetBlocks m1 m2 m3 m4")
		before := disk.syncs
		a.sendBlocks("m1 m2 m3 m4")
		r.expect("moved m4")
		require.Equal(r, 1, disk.syncs-before)
	})
}

// A block that the node has got meanwhile hides neither the valid blocks after it nor the lie.
func TestReplyWithAKnownAValidAndAnInvalidBlock(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 2)
		r.block("m3", "m2", greedy)
		r.branch("m", "m3", 4)
		r.giveHeaders(seq("m", 1, 4))
		a := r.join("a")
		a.announce("m4")
		r.give("m1")
		a.sendBlocks("m1 m2 m3 m4")
		r.expect("moved m2", "refused a", "banned a")
		require.NotErrorIs(r, r.events[1].Err, consensus.ErrBadPrev, "it is about m3, not m4")
	})
}

func TestNoBlocksAreRequestedAboveAnInvalidOne(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.block("m1", "g", greedy)
		r.branch("m", "m1", 9)
		r.giveHeaders(seq("m", 1, 9))
		a, b := r.join("a"), r.join("b")
		a.announce("m1")
		b.announce("m9")
		r.expect("a GetBlocks m1", "b GetBlocks m2 m3 m4 m5")
		a.sendBlocks("m1")
		r.expect("refused a", "banned a")
		r.do(func() { r.n.endRequest(b.peer, b.peer.inFlight[blocksRequest]) })
	})
}

// At the first lie in a reply, the peer is banned, the rest is ignored, and another peer is asked.
func TestLiesAboutBlocks(t *testing.T) {
	params := rigParams()
	params.MaxBlockBytes = 1000
	for _, c := range []struct {
		reply, then string
		rule        error
	}{
		{"m1 garbage m3", "m2 m3", ledger.ErrDecode},
		{"m1 " + strings.Repeat("x", 1001) + " m3", "m2 m3", ledger.ErrBlockSize},
		{"m1 other1 m3", "m2 m3", ledger.ErrDecode},
		{"m1 m1 m3", "m2 m3", ledger.ErrDecode},
		{"m1 m3 m2", "m2", ledger.ErrDecode},
		{"m1 empty2 m3", "m2 m3", ledger.ErrMerkleRoot},
	} {
		onRig(t, Config{Params: params}, func(r *rig) {
			r.branch("m", "g", 3)
			r.branch("other", "g", 1)
			r.blocks["empty2"] = &ledger.Block{Header: r.blocks["m2"].Header}
			r.giveHeaders("m1 m2 m3")
			a, b := r.join("a"), r.join("b")
			a.announce("m3")
			b.announce("m3")
			r.expect("a GetBlocks m1 m2 m3")
			a.sendBlocks(c.reply)
			r.expect("moved m1", "refused a", "banned a", "b GetBlocks "+c.then)
			require.ErrorIs(r, r.events[1].Err, c.rule)
			require.ErrorIs(r, r.events[2].Err, c.rule)
		})
	}
}

func TestOnlyInvalidAndWrongBodiesAreTheSendersFault(t *testing.T) {
	for class := consensus.Invalid; class <= consensus.Policy; class++ {
		err := consensus.Broken(&consensus.Rule{Class: class}, "")
		require.Equal(t, class <= consensus.Mutated, senderIsToBlame(err), class)
	}
	require.False(t, senderIsToBlame(nil))
	require.False(t, senderIsToBlame(ledger.ErrCorrupt))
}

// A peer that sends no block may have lost its chain. It is asked what it has, and is retried with
// a backoff that starts over once it has sent a block.
func TestBackoffAfterRepliesWithoutBlocks(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 3)
		r.give("m1")
		r.giveHeaders("m2 m3")
		a := r.join("a")
		a.announce("m3")
		r.expect("a GetBlocks m2 m3")
		fail := func(has, next string, seconds time.Duration) {
			a.sendBlocks("")
			r.expect("a GetHeaders m2")
			require.Equal(r, has, a.best())
			a.sendHeaders("m3")
			r.expectAfter(seconds*time.Second, "a GetBlocks "+next)
		}
		for _, seconds := range []time.Duration{1, 2, 4, 8, 16, 32, 64, 64} {
			fail("m1", "m2", seconds)
		}
		a.sendBlocks("m2")
		r.expect("moved m2", "a GetBlocks m3")
		fail("m2", "m3", 1)

		a.ban()
		a.sendBlocks("")
		r.expect("refused a", "banned a")
	})
}

func TestSlowAndPartialRepliesShrinkRequests(t *testing.T) {
	onRig(t, Config{Limits: Limits{Blocks: 6, RequestTime: 2 * time.Second}}, func(r *rig) {
		r.branch("m", "g", 50)
		r.giveHeaders(seq("m", 1, 50))
		a := r.join("a")
		a.announce("m50")
		height := 0
		for _, c := range []struct {
			sent int
			took time.Duration
			next int
		}{
			{6, time.Second, 6}, {6, time.Second + 1, 3}, {3, 0, 6}, {5, 0, 2}, {1, 0, 1},
			{1, 0, 2}, {2, 0, 4}, {4, 0, 6},
		} {
			r.sleep(c.took)
			a.sendBlocks(seq("m", height+1, height+c.sent))
			height += c.sent
			require.Equal(r, "a GetBlocks "+seq("m", height+1, height+c.next), r.log[len(r.log)-1])
			r.ignore()
		}
	})
}

// The locator begins one below the best header. It also has the peer's own chain, unless that is
// among its first eleven blocks or is invalid.
func TestLocator(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.branch("m", "g", 30)
		r.branch("x", "m20", 25)
		r.block("greedy6", "m5", greedy)
		r.give(seq("m", 1, 5) + " greedy6")
		r.giveHeaders(seq("m", 6, 30) + " " + seq("x", 21, 25))
		own, after := r.entry("m29").Locator(), consensus.Hash{1}
		require.Equal(r, own, r.n.locator(&peer{}, nil))
		for best, added := range map[string]bool{
			"m29": false, "m18": false, "m17": true, "x25": true, "greedy6": false,
		} {
			want := own
			if added {
				want = slices.Concat(own[:11], r.entry(best).Locator())
			}
			got := r.n.locator(&peer{best: r.entry(best)}, &after)
			require.Equal(r, slices.Concat([]consensus.Hash{after}, want), got, best)
			require.LessOrEqual(r, len(got), headers.MaxLocator)
		}
	})
}

func TestPollRepeatsWhatMayHaveBeenLost(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(1)
		r.branch("m", "m1", 3)
		r.submit("t1")
		r.do(r.n.poll) // without peers
		a := r.join("a")
		poll := func(lines ...string) {
			r.sleep(time.Second)
			r.do(r.n.poll)
			r.expect(lines...)
		}
		poll("a Announce m1", "a Announce t1")
		poll("a GetHeaders g", "a Announce m1", "a Announce t1")
		a.sendHeaders("")
		r.give("m2")
		r.giveHeaders("m3")
		r.do(func() { a.peer.best = r.n.chain.Tree().Best() })
		poll("a GetBlocks m3", "a Announce t1")
	})
}

// The first poll comes within one interval, and each later one after half an interval to one and a
// half. Each goes to a random peer.
func TestPollsAreSpreadOverTimeAndPeers(t *testing.T) {
	const interval = 10 * time.Second
	onRig(t, Config{Limits: Limits{Poll: interval}}, func(r *rig) {
		peers := []*puppet{r.join("a"), r.join("b")}
		began := time.Now()
		require.Positive(r, r.n.nextPoll)
		require.LessOrEqual(r, r.n.nextPoll, interval)
		var gaps []time.Duration
		polled := map[string]int{}
		for range 100 {
			due := r.n.nextPoll
			r.sleep(due - time.Since(began) - 1)
			r.expect()
			r.sleep(1)
			r.do(func() {})
			polled[r.log[len(r.log)-1]]++
			for _, p := range peers {
				if len(p.calls[headersRequest]) > 0 {
					p.sendHeaders("")
				}
			}
			r.ignore()
			gaps = append(gaps, r.n.nextPoll-due)
		}
		require.InDelta(r, interval*11/20, slices.Min(gaps), float64(interval/20))
		require.InDelta(r, interval*29/20, slices.Max(gaps), float64(interval/20))
		require.Greater(r, min(polled["a Announce g"], polled["b Announce g"]), 30)
	})
}
