package pow

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/internal/ratelimit"
)

func (r *rig) getHeaders(locator []consensus.Hash) []byte {
	var reply HeadersReply
	r.n.GetHeaders(&GetHeadersArgs{Locator: locator}, &reply)
	require.Equal(r, r.n.network, reply.Network)
	require.Zero(r, reply.Seal)
	return reply.Headers
}

func (r *rig) getBlocks(blocks string) [][]byte {
	var reply BlocksReply
	r.n.GetBlocks(&GetBlocksArgs{Hashes: r.hashes(blocks)}, &reply)
	require.Equal(r, r.n.network, reply.Network)
	return reply.Blocks
}

func (r *rig) getTxs(txs string) [][]byte {
	var reply TxsReply
	r.n.GetTxs(&GetTxsArgs{IDs: r.hashes(txs)}, &reply)
	require.Equal(r, r.n.network, reply.Network)
	return reply.Txs
}

// A node serves what it has, in the order of the request. It refuses a request beyond the limit.
func TestWhatIsServed(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(4)
		r.branch("m", "m1", 8)
		r.branch("x", "m1", 2)
		r.block("greedy7", "m6", greedy)
		r.give(seq("m", 2, 6) + " x2 greedy7")
		r.giveHeaders("m7")
		r.submit("t1 t2 t3")

		for locator, want := range map[string]string{
			"": "m1 m2 m3 m4", "m8 m7 x2 m3 m1": "m4 m5 m6", "m6": "",
		} {
			require.Equal(r, r.encodeHeaders(want), r.getHeaders(r.hashes(locator)), locator)
		}
		longest := slices.Repeat(r.hashes("m5"), headers.MaxLocator)
		require.Equal(r, r.encodeHeaders("m6"), r.getHeaders(longest))
		require.Empty(r, r.getHeaders(append(longest, longest[0])))
		for asked, want := range map[string]string{
			"m3 x2 m1 m2": "m3 x2 m1 m2", "m8 m7 greedy7 m6": "m6", "g": "", seq("m", 1, 5): "",
		} {
			require.Equal(r, r.encode(want), r.getBlocks(asked), asked)
		}
		for asked, want := range map[string]string{"t3 t4 t1": "t3 t1", "t1 t2 t3 t4": ""} {
			require.Equal(r, r.encode(want), r.getTxs(asked), asked)
		}
	})
}

// A reply has up to the size of one full block, and the node reads at most one block in vain.
func TestRepliesAreBoundedInBytes(t *testing.T) {
	disk := &memoryDisk{}
	onRig(t, Config{Disk: disk, CacheBytes: -1}, func(r *rig) {
		r.branch("m", "g", 4)
		r.give("m1 m2 m3 m4")
		size := r.blocks["m1"].Size()
		for room, want := range map[int]int{2*size - 1: 1, 2 * size: 2, 3*size - 1: 2} {
			r.do(func() { r.n.cfg.Params.MaxBlockBytes, disk.reads = room, 0 })
			require.Equal(r, r.encode(seq("m", 1, want)), r.getBlocks("m1 m2 m3 m4"))
			require.Equal(r, 2*(want+1), disk.reads, "a block and its undo record take two reads")
		}
	})
}

func TestDeadNodeServesNothing(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.fund(1)
		r.submit("t1")
		r.n.post(func() { time.Sleep(time.Second) })
		synctest.Wait()
		time.AfterFunc(time.Millisecond, r.n.Kill)
		require.False(r, r.n.awaitUnsolicited(r.n.strangers, func() {}))
		require.Empty(r, r.getHeaders(nil))
		require.Empty(r, r.getBlocks("m1"))
		require.Empty(r, r.getTxs("t1"))
	})
}

// A peer with its pass has budgets of its own. Without it, it shares those of the strangers.
func TestStrangersDoNotUseUpThePeersBudgets(t *testing.T) {
	onRig(t, Config{Limits: Limits{Announced: 2, Mailbox: 5}}, func(r *rig) {
		r.fund(6)
		a := r.join("a")
		known := func() int { synctest.Wait(); return len(r.n.inventory) }
		for _, tx := range []string{"t1", "t2", "t3"} {
			r.n.Announce(&AnnounceArgs{From: "a", Txs: r.hashes(tx)})
		}
		require.Equal(r, 2, known())
		for _, tx := range []string{"t4", "t5", "t6"} {
			a.announceTxs(tx)
		}
		require.Equal(r, 4, known())
		r.ignore()

		for r.n.strangers.TryEnqueue() {
		}
		for pass, want := range map[consensus.Hash]string{{}: "", a.pass(): "m1"} {
			var reply BlocksReply
			r.n.GetBlocks(&GetBlocksArgs{Hashes: r.hashes("m1"), From: "a", Pass: pass}, &reply)
			require.Equal(r, r.encode(want), reply.Blocks)
		}
		b := a.peer.budget
		require.Equal(r, 5, freePlaces(b.TryEnqueue, b.Dequeue))
		require.Equal(r, ratelimit.MaxReplies, freePlaces(b.TryBeginReply, b.EndReply))
	})
}

func TestOversizedAndForeignAnnouncementsWaitNowhere(t *testing.T) {
	n := stoppedNode(t, Limits{Mailbox: 1, Txs: 3}, "peer")
	header, ids := make([]byte, consensus.HeaderSize+1), make([]consensus.Hash, 4)
	n.Announce(&AnnounceArgs{From: "peer", Header: header})
	n.Announce(&AnnounceArgs{From: "peer", Txs: ids})
	n.Announce(&AnnounceArgs{From: "peer", Network: n.network + 1})
	n.Announce(&AnnounceArgs{From: "peer", Network: n.network - 1})
	require.Equal(t, 1, freePlaces(n.strangers.TryEnqueue, n.strangers.Dequeue))
	n.Announce(&AnnounceArgs{From: "peer", Header: header[1:], Txs: ids[1:], Network: n.network})
	require.False(t, n.strangers.TryEnqueue())
}
