package pow

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/internal/peerauth"
)

func TestNewPeerIsAskedAndToldEverything(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(2)
		r.submit("t1 t2")
		r.add("a")
		r.expect("a GetHeaders g", "a Announce m1", "a Announce t1 t2")
	})
}

// A banned peer is neither heard nor spoken to, and a second lie does not prolong its ban.
func TestBanLastsExactlyItsTime(t *testing.T) {
	onRig(t, Config{Limits: Limits{Ban: time.Minute}}, func(r *rig) {
		r.fund(2)
		r.branch("m", "m1", 3)
		a := r.join("a")
		a.announce("m1")
		a.ban()
		r.expect("refused a", "banned a")
		r.sleep(time.Minute - 1)
		a.ban()
		a.announce("m2")
		a.announceTxs("t1")
		require.Nil(r, r.entry("m2"))
		r.submit("t2")
		r.accept("m2")
		r.expect("refused a", "moved m2")
		all, err := r.n.Peers()
		require.NoError(r, err)
		require.Equal(r, []PeerStatus{{Name: "a", Headers: -1, Blocks: -1, Banned: true}}, all)

		r.sleep(1)
		a.announce("m3")
		r.expect("a GetBlocks m3")
	})
}

func TestBanEndsAPresync(t *testing.T) {
	onPresync(t, Limits{}, func(r *rig, a *puppet) {
		a.hint()
		a.ban()
		r.ignore()
		require.Nil(r, a.peer.presync)
		require.False(r, a.peer.wantHeaders)
	})
}

// Whatever was under way, a removed peer gets no further message, and others take over.
func TestRemovedPeerIsSentNothing(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(3)
		r.branch("m", "m1", 5)
		a, b := r.join("a"), r.join("b")
		a.announceTxs("t1")
		a.announceTxs("t2")
		b.announceTxs("t2")
		a.hint()
		r.expect("a GetTxs t1", "a GetHeaders g")
		require.NoError(r, r.n.RemovePeer("a"))
		r.expect("b GetTxs t2")
		a.sendHeaders("m2 m3 m4 m5")
		a.announceTxs("t3")
		r.submit("t3")
		r.expect("b Announce t3")
		require.Nil(r, r.n.peerNamed("a"))
		r.join("a") // not banned
	})
}

func TestRememberedBansAreBoundedAndExpire(t *testing.T) {
	n := stoppedNode(t, Limits{})
	remove := func(name string, until time.Duration) {
		p := &peer{Peer: Peer{Name: name}}
		p.bannedUntil = until
		n.rememberBan(p)
	}
	remove("honest", 0)
	require.Empty(t, n.rememberedBans)
	for i := range maxRememberedBans + 1 {
		remove(fmt.Sprint(i), time.Duration(i+1))
	}
	require.Len(t, n.rememberedBans, maxRememberedBans)
	n.now = 2
	remove("late", 9)
	require.Len(t, n.rememberedBans, maxRememberedBans-2+1)
	require.True(t, n.banned(n.addPeer(Peer{Name: "late"})))
}

// give calls the node in the puppet's name, shows one pass, and gives another.
func (p *puppet) give(shown, given consensus.Hash) {
	var reply HeadersReply
	p.r.n.GetHeaders(&GetHeadersArgs{From: p.name, Pass: shown, Give: given}, &reply)
	synctest.Wait()
	require.Equal(p.r, p.peer.passes.Seal(), reply.Seal)
}

// A call causes a handshake unless both sides recognize each other, at most one in an interval.
func TestHandshakes(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		dice := rand.New(rand.NewPCG(3, 4))
		first, restarted := peerauth.New(dice), peerauth.New(dice)
		a := r.join("a")
		handshake := func(with peerauth.Passes) {
			r.expect("a GetHeaders g")
			a.answer(headersRequest, HeadersReply{Seal: with.Seal()})
			require.Equal(r, with.Issued(), a.peer.passes.Held())
			require.Zero(r, a.peer.retryHandshakeAt)
		}
		a.give(consensus.Hash{}, first.Issued())
		handshake(first)
		r.sleep(handshakeInterval - 1)
		a.give(consensus.Hash{}, first.Issued())
		r.expect()
		r.sleep(1)
		a.give(a.pass(), first.Issued())
		r.expect()
		a.give(consensus.Hash{}, first.Issued())
		handshake(first)
		r.sleep(handshakeInterval)
		a.give(a.pass(), restarted.Issued())
		handshake(restarted)
	})
}

func TestHandshakeIsRetriedWhileThePassIsMissing(t *testing.T) {
	const retry = handshakeInterval * 5 / 4
	onRig(t, Config{}, func(r *rig) {
		own := peerauth.New(rand.New(rand.NewPCG(3, 4)))
		a := r.add("a")
		r.ignore()
		wake := func() { r.do(func() { a.peer.timer.FireBy(r.n.now) }) }
		for range 2 {
			a.answer(headersRequest, HeadersReply{Seal: own.Seal()})
			r.expectAfter(retry, "a GetHeaders g")
		}
		a.answer(headersRequest, nil)
		r.sleep(time.Second)
		wake()
		r.expect("stalled a") // each seal causes one retry

		a.hint()
		a.answer(headersRequest, HeadersReply{Seal: own.Seal()})
		r.expect("a GetHeaders g")
		a.give(a.pass(), own.Issued())
		r.sleep(2 * retry)
	})
}
