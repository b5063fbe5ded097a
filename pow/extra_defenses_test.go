package pow

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/loop"
	"6.824/pow/consensus"
	"6.824/pow/internal/peerauth"
	"6.824/pow/internal/ratelimit"
	"6.824/pow/ledger"
)

// stoppedNode returns a node with peers of the given names, whose loop does not run.
func stoppedNode(t *testing.T, limits Limits, peers ...string) *Node {
	p := consensus.Lab()
	chain, err := ledger.Open(ledger.Config{Params: p})
	require.NoError(t, err)
	n := extend(newNode(Config{Params: p, Limits: limits.withDefaults(p), Host: loop.Real,
		Rand: rand.New(rand.NewPCG(1, 2)), Observe: func(Event) {}}, chain))
	for _, name := range peers {
		n.addPeer(Peer{Name: name})
	}
	return n
}

// freePlaces returns how many places of a budget are free. It takes them all, and frees them
// again.
func freePlaces(take func() bool, free func()) (k int) {
	for take() {
		defer free()
		k++
	}
	return k
}

// TestMailboxIsSharedBySenders: one sender's flood takes no room from another sender, and does not
// delay the node's own events.
func TestMailboxIsSharedBySenders(t *testing.T) {
	loud, quiet := ratelimit.New(100, 0), ratelimit.New(100, 0)
	n, err := Make(Config{Params: consensus.Lab(), Name: "node",
		Rand: rand.New(rand.NewPCG(1, 2))})
	require.NoError(t, err)
	defer n.Kill()
	var order []string
	note := func(who string) func() { return func() { order = append(order, who) } }
	require.NoError(t, n.onLoop(func() error { // all these wait until this event ends
		for i := range 200 {
			require.Equal(t, i < 100, n.postUnsolicited(loud, note("loud")))
		}
		require.True(t, n.postUnsolicited(quiet, note("quiet")))
		n.post(note("own"))
		return nil
	}))
	require.True(t, n.awaitUnsolicited(quiet, func() {}))
	require.Len(t, order, 102)
	require.Equal(t, "own", order[0])
	require.Equal(t, "quiet", order[101])
	require.Equal(t, 100, freePlaces(loud.TryEnqueue, loud.Dequeue), "all have left the mailbox")
}

// TestInventoryIsBounded: the inventory matches the counters of the peers, whatever they announce.
func TestInventoryIsBounded(t *testing.T) {
	n := stoppedNode(t, Limits{})
	r := rand.New(rand.NewPCG(3, 4))
	for i := range 20 {
		n.addPeer(Peer{Name: fmt.Sprint(i)})
	}
	const limit = 30
	for range 3000 {
		p := n.peers[r.IntN(len(n.peers))]
		n.addToInventory(p, []consensus.Hash{{byte(r.IntN(200))}}, limit)
		if r.IntN(3) == 0 && len(p.txsToRequest) > 0 {
			id := p.txsToRequest[0]
			p.txsToRequest = p.txsToRequest[1:]
			n.nextAnnouncer(id)
		}
		wanted := map[*peer]int{}
		for _, it := range n.inventory {
			wanted[it.current]++
			for _, q := range it.fallbacks {
				wanted[q]++
			}
		}
		for _, q := range n.peers {
			require.Equal(t, wanted[q], q.inventoryEntries)
			require.LessOrEqual(t, q.inventoryEntries, limit)
		}
	}
	require.NotEmpty(t, n.inventory)
}

// TestSpentCoinsComeBack: a payment whose coins are spent is not asked for again, until a
// reorganization may have given them back.
func TestSpentCoinsComeBack(t *testing.T) {
	n := stoppedNode(t, Limits{})
	payment := consensus.Hash{1}
	spent := consensus.Broken(ledger.ErrMissingInput, "spent")
	require.False(t, neverValid(spent))
	n.onRejectedTx(nil, payment, nil, spent)
	blocks := []*ledger.Block{{Txs: []*ledger.Tx{{}}}}
	n.onNewTip(ledger.Change{Connected: blocks})
	require.False(t, n.needsTx(payment))
	n.onNewTip(ledger.Change{Connected: blocks, Disconnected: blocks})
	require.True(t, n.needsTx(payment))
}

// TestLargeAnswersAreBounded: while the loop is busy, only a few requests for blocks wait per
// sender.
func TestLargeAnswersAreBounded(t *testing.T) {
	n, err := Make(Config{Params: consensus.Lab(), Name: "node",
		Rand: rand.New(rand.NewPCG(1, 2))})
	require.NoError(t, err)
	defer n.Kill()
	busy, free := make(chan struct{}), make(chan struct{})
	n.post(func() { close(busy); <-free })
	<-busy
	var asked sync.WaitGroup
	var answered atomic.Int32
	for range 10 * ratelimit.MaxReplies {
		asked.Go(func() {
			n.GetBlocks(&GetBlocksArgs{Hashes: []consensus.Hash{{1}}}, new(BlocksReply))
			answered.Add(1)
		})
	}
	require.Eventually(t, func() bool { return answered.Load() == 9*ratelimit.MaxReplies },
		time.Minute, time.Millisecond)
	require.False(t, n.strangers.TryBeginReply())
	close(free)
	asked.Wait()
	require.Equal(t, ratelimit.MaxReplies,
		freePlaces(n.strangers.TryBeginReply, n.strangers.EndReply))
}

// TestPassesTellNothing: passes cannot be computed from the node's seed alone.
func TestPassesTellNothing(t *testing.T) {
	net := labrpc.MakeNetwork()
	defer net.Cleanup()
	n, err := Make(Config{Params: consensus.Lab(), Name: "node", Rand: rand.New(rand.NewPCG(1, 2)),
		Peers: []Peer{{"a", net.Dial("node", "a")}, {"b", net.Dial("node", "b")}}})
	require.NoError(t, err)
	defer n.Kill()
	given := rand.New(rand.NewPCG(1, 2)) // a generator whose output reveals its state
	for range 10 {
		guess := peerauth.New(given)
		require.NotEqual(t, guess.Issued(), n.byName["a"].passes.Issued())
		require.NotEqual(t, guess.Issued(), n.byName["b"].passes.Issued())
	}
}

// TestSealInAFlood: a peer gets the seal of its pass even while strangers flood the node.
func TestSealInAFlood(t *testing.T) {
	n := stoppedNode(t, Limits{Mailbox: 3}, "peer")
	for n.postUnsolicited(n.strangers, func() {}) {
	}
	var reply HeadersReply
	n.GetHeaders(&GetHeadersArgs{From: "peer"}, &reply)
	require.Equal(t, n.byName["peer"].passes.Seal(), reply.Seal)
	require.Empty(t, reply.Headers)
}

// TestUnknownNamesWaitNowhere: announcements in an unknown name take no room in the mailbox.
func TestUnknownNamesWaitNowhere(t *testing.T) {
	n := stoppedNode(t, Limits{Mailbox: 3}, "peer")
	n.Announce(&AnnounceArgs{From: strings.Repeat("x", 1000)})
	require.Equal(t, 3, freePlaces(n.strangers.TryEnqueue, n.strangers.Dequeue))
	n.Announce(&AnnounceArgs{From: "peer"})
	require.Equal(t, 2, freePlaces(n.strangers.TryEnqueue, n.strangers.Dequeue))
}
