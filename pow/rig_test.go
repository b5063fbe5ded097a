package pow

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/loop"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// A rig runs one node in virtual time, among puppets: peers that do only what the test says. It
// logs each message and event of the node, so that a test can state all that must happen, and
// when. After each turn of the loop, it checks the node's invariants.
//
// Blocks and transactions have names. "g" is genesis, and "m3" has height 3 on the branch m.
type rig struct {
	*testing.T
	n       *Node
	puppets []*puppet
	log     []string
	events  []Event
	state   []any        // of the node, after the last turn
	sleeps  atomic.Int64 // orders what the test did before a sleep, and the turns during it

	tree   *headers.Tree // has the headers of all blocks that the test has made
	blocks map[string]*ledger.Block
	txs    map[string]*ledger.Tx
	txIDs  []consensus.Hash
	names  map[consensus.Hash]string
	payer  *Wallet
}

// rigParams returns a network whose blocks cost two hashes, and whose rewards mature at once.
func rigParams() *consensus.Params {
	p := consensus.Lab().WithGenesis(consensus.LabEpoch-10, 0x207fffff)
	p.NoRetarget, p.CoinbaseMaturity = true, 1
	return p
}

// workAt returns the work of a rig's chain up to a height.
func workAt(height int) consensus.Uint256 { return consensus.Uint256From(2 * uint64(height+1)) }

// onRig calls f with a new rig. Unless cfg says otherwise, the node never polls, and a message has
// up to four headers or blocks, or three transactions.
func onRig(t *testing.T, cfg Config, f func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		p := cmp.Or(cfg.Params, rigParams())
		r := &rig{T: t, tree: headers.NewTree(p), payer: NewWallet(p, []byte("payer")),
			blocks: map[string]*ledger.Block{"g": {Header: p.Genesis}},
			txs:    map[string]*ledger.Tx{},
			names:  map[consensus.Hash]string{p.Genesis.Hash(): "g"}}
		l := cfg.Limits
		l.Headers, l.Blocks, l.Txs = cmp.Or(l.Headers, 4), cmp.Or(l.Blocks, 4), cmp.Or(l.Txs, 3)
		polls := l.Poll > 0
		cfg.Params, cfg.Name, cfg.Limits = p, cmp.Or(cfg.Name, "node"), l.withDefaults(p)
		cfg.Host, cfg.Rand, cfg.Observe = loop.Real, rand.New(rand.NewPCG(1, 2)), r.observe
		cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
		chain, err := ledger.Open(ledger.Config{Params: p, Disk: cfg.Disk,
			CacheBytes: cfg.CacheBytes})
		require.NoError(t, err)
		r.n = extend(newNode(cfg, chain))
		defer r.n.Kill()
		r.n.post(func() {
			if r.n.onStart(); !polls {
				r.n.nextPoll = loop.Never
			}
		})
		go r.n.loop.Run(r.turn)
		synctest.Wait()
		f(r)
		r.expect()
		r.checkUnchanged()
		r.checkOpenCalls()
	})
}

func (r *rig) turn(now time.Duration, batch []func()) (deadline time.Duration, ok bool) {
	r.sleeps.Load()
	r.checkUnchanged()
	deadline, ok = r.n.turn(now, batch)
	if r.state = r.summary(); ok {
		r.checkRequests(deadline)
		r.checkInventory()
		ts := r.n.tasks
		assert.Greater(r, deadline, now, "the loop spins")
		assert.True(r, ts.Busy() || ts.Waiting() == 0, "a task is forgotten")
	}
	return deadline, ok && !r.Failed()
}

// summary returns comparable values that stand for the state which the loop owns.
func (r *rig) summary() []any {
	n, m := r.n, r.n.miner
	state := []any{
		n.chain.Tip(), n.pool.Len(), n.orphans.Len(), len(n.inventory), len(n.blocksInFlight),
		len(n.peers), len(n.rememberedBans), n.peerTimers.Next(), n.nextPoll,
		n.tasks.Waiting(), n.tasks.Busy(),
		m.phase, m.tried, m.batchEnd, m.found, m.cancel == nil,
	}
	for _, id := range r.txIDs {
		state = append(state, n.invalidTxs.Has(id), n.refusedTxs.Has(id))
	}
	for _, p := range r.puppets {
		q := p.peer
		state = append(state, q.best, q.inFlight, q.presync, q.passes, q.bannedUntil,
			q.backoffUntil, q.blocksBackoffUntil, q.blocksPerRequest, q.retryHandshakeAt,
			len(q.txsToAnnounce), len(q.txsToRequest))
	}
	return state
}

func (r *rig) checkUnchanged() {
	assert.True(r, r.state == nil || slices.Equal(r.state, r.summary()),
		"the node has changed between two turns")
}

// checkRequests checks that the loop wakes up for each request, and that each block in flight has
// been requested from exactly one peer.
func (r *rig) checkRequests(deadline time.Duration) {
	blocks := 0
	for _, p := range r.puppets {
		assert.LessOrEqual(r, int(p.peer.openCalls.Load()), maxOpenCalls)
		for _, req := range p.peer.inFlight {
			if req == nil {
				continue
			}
			assert.LessOrEqual(r, deadline, req.deadline, "the loop sleeps through a timeout")
			for _, hash := range req.hashes {
				if req.kind == blocksRequest && req.claims {
					blocks++
					assert.True(r, r.n.blocksInFlight[hash], "a requested block is not in flight")
				}
			}
		}
	}
	assert.Len(r, r.n.blocksInFlight, blocks)
}

// checkOpenCalls checks that the node, which is at rest, counts exactly its unanswered calls.
func (r *rig) checkOpenCalls() {
	for _, p := range r.puppets {
		unanswered := slices.Concat(p.calls[:]...)
		assert.Len(r, unanswered, int(p.peer.openCalls.Load()), "open calls to %s", p.name)
	}
}

// checkInventory checks that each transaction of the inventory is requested from its current
// announcer, or is about to be, and that the counters of the peers are exact.
func (r *rig) checkInventory() {
	entries := map[*peer]int{}
	for id, a := range r.n.inventory {
		req := a.current.inFlight[txsRequest]
		assert.True(r, slices.Contains(a.current.txsToRequest, id) ||
			req != nil && slices.Contains(req.hashes, id), "nobody is asked for a transaction")
		entries[a.current]++
		for _, p := range a.fallbacks {
			entries[p]++
		}
	}
	for _, p := range r.puppets {
		assert.Equal(r, entries[p.peer], p.peer.inventoryEntries)
	}
}

// onTheLoop reports whether a loop is among the callers.
func onTheLoop() bool {
	callers := make([]uintptr, 200)
	return slices.ContainsFunc(callers[:runtime.Callers(0, callers)], func(pc uintptr) bool {
		return strings.HasPrefix(runtime.FuncForPC(pc-1).Name(), "6.824/labrpc/loop.")
	})
}

// note logs a message or an event. Only the loop may cause either.
func (r *rig) note(words ...string) {
	assert.True(r, onTheLoop(), "%v happens outside the loop", words)
	r.log = append(r.log, strings.TrimSpace(strings.Join(words, " ")))
}

func (r *rig) observe(e Event) {
	about := e.Peer
	if e.Tip != nil {
		about = r.names[e.Tip.Hash]
	}
	r.events = append(r.events, e)
	r.note(string(e.Kind), about)
}

// expect requires that exactly these things have happened since the last call.
func (r *rig) expect(lines ...string) {
	r.Helper()
	synctest.Wait()
	require.Equal(r, strings.Join(lines, "\n"), strings.Join(r.log, "\n"))
	r.log = nil
}

// expectAfter requires that nothing happens until d has passed, and then exactly these things.
func (r *rig) expectAfter(d time.Duration, lines ...string) {
	r.Helper()
	r.sleep(d - 1)
	r.expect()
	r.sleep(1)
	r.expect(lines...)
}

// sleep lets time pass, and waits for all that is due at its end.
func (r *rig) sleep(d time.Duration) {
	r.sleeps.Add(1)
	time.Sleep(d)
	synctest.Wait()
}

// ignore forgets what has happened.
func (r *rig) ignore() {
	synctest.Wait()
	r.log = nil
}

// do runs f on the loop, and waits for all that follows at once.
func (r *rig) do(f func()) {
	require.NoError(r, r.n.onLoop(func() error { f(); return nil }))
	synctest.Wait()
}

// seq returns the names of a branch's blocks from one height to another.
func seq(branch string, from, to int) string {
	var names []string
	for h := from; h <= to; h++ {
		names = append(names, fmt.Sprint(branch, h))
	}
	return strings.Join(names, " ")
}

// block makes a block. change, which may be nil, is called before the block is sealed.
func (r *rig) block(name, parent string, change func(*ledger.Block)) {
	at := r.tree.Next(r.tree.Get(r.blocks[parent].Hash()), consensus.LabEpoch)
	b := ledger.NewBlock(r.n.cfg.Params, at, r.payer.Key(), nil, 0, []byte(name))
	if change != nil {
		change(b)
		b.Seal()
	}
	findProofOfWork(r.Context(), b, numNonces)
	_, _ = r.tree.Add(&b.Header, 2*consensus.LabEpoch) // fails if change has broken the header
	r.blocks[name], r.names[b.Hash()] = b, name
}

// Changes for rig.block.
func greedy(b *ledger.Block) { b.Txs[0].Outputs[0].Value++ }
func tooOld(b *ledger.Block) { b.Header.Time = 1 }
func tooNew(b *ledger.Block) { b.Header.Time += 1_000_000 }

func (r *rig) with(txs string) func(*ledger.Block) {
	return func(b *ledger.Block) {
		for name := range strings.FieldsSeq(txs) {
			b.Txs = append(b.Txs, r.txs[name])
		}
	}
}

// branch makes the blocks of a branch from parent up to a height.
func (r *rig) branch(name, parent string, height int) {
	for h := r.tree.Get(r.blocks[parent].Hash()).Height + 1; h <= height; h++ {
		r.block(fmt.Sprint(name, h), parent, nil)
		parent = fmt.Sprint(name, h)
	}
}

// withoutWork makes a copy of a block whose hash misses the target.
func (r *rig) withoutWork(name, original string) {
	b := *r.blocks[original]
	for r.n.cfg.Params.CheckWork(&b.Header, b.Hash()) == nil {
		b.Header.Nonce++
	}
	r.blocks[name], r.names[b.Hash()] = &b, name
}

// accept hands blocks to the node, valid or not.
func (r *rig) accept(blocks string) {
	r.do(func() {
		for name := range strings.FieldsSeq(blocks) {
			_ = r.n.acceptBlocks(ledger.Checked(r.n.cfg.Params, r.blocks[name]))
		}
	})
}

// give is accept for a test's preparations.
func (r *rig) give(blocks string) {
	r.accept(blocks)
	r.ignore()
}

func (r *rig) giveHeaders(blocks string) {
	r.do(func() {
		for name := range strings.FieldsSeq(blocks) {
			_, err := r.n.chain.AddHeader(&r.blocks[name].Header, consensus.LabEpoch)
			assert.NoError(r, err)
		}
	})
}

// entry returns the node's own entry for a block, or nil.
func (r *rig) entry(name string) *headers.Entry {
	synctest.Wait()
	return r.n.chain.Tree().Get(r.blocks[name].Hash())
}

// fund gives the node a block m1 with k coins, and makes a payment of each: t1, t2 and so on.
func (r *rig) fund(k int) {
	r.block("m1", "g", func(b *ledger.Block) {
		b.Txs[0].Outputs = slices.Repeat([]ledger.Output{{Value: 1000, Owner: r.payer.Key()}}, k)
	})
	r.give("m1")
	r.txs["reward"] = r.blocks["m1"].Txs[0]
	for i := range k {
		r.pay(fmt.Sprint("t", i+1), "reward", i, nil)
	}
}

// pay makes a payment of an output of another transaction, with a fee of 100. change, which may be
// nil, is called before the payment is signed.
func (r *rig) pay(name, from string, output int, change func(*ledger.Tx)) {
	parent := r.txs[from]
	value := parent.Outputs[output].Value - 100
	t := &ledger.Tx{
		Inputs:  []ledger.Input{{Prev: ledger.OutPoint{Tx: parent.ID(), Index: uint32(output)}}},
		Outputs: []ledger.Output{{Value: value, Owner: r.payer.Key()}},
	}
	if change != nil {
		change(t)
	}
	require.NoError(r, r.payer.Sign(t))
	r.addTx(name, t)
}

func (r *rig) addTx(name string, t *ledger.Tx) {
	r.txs[name], r.names[t.ID()] = t, name
	r.do(func() { r.txIDs = append(r.txIDs, t.ID()) })
}

// submit submits payments in one event.
func (r *rig) submit(txs string) {
	r.do(func() {
		for name := range strings.FieldsSeq(txs) {
			assert.NoError(r, r.n.broadcastTx(r.txs[name], r.txs[name].ID(), nil))
		}
	})
}

// pool returns the names of the transactions in the mempool.
func (r *rig) pool() string {
	synctest.Wait()
	return r.namesOf(r.n.pool.IDs()...)
}

func (r *rig) namesOf(hashes ...consensus.Hash) string {
	var names []string
	for _, hash := range hashes {
		names = append(names, r.names[hash])
	}
	return strings.Join(names, " ")
}

// hashes returns the hashes of blocks or transactions.
func (r *rig) hashes(names string) (hashes []consensus.Hash) {
	for name := range strings.FieldsSeq(names) {
		if b := r.blocks[name]; b != nil {
			hashes = append(hashes, b.Hash())
		} else {
			hashes = append(hashes, r.txs[name].ID())
		}
	}
	return hashes
}

// encode returns the encodings of blocks or transactions. Any other name stands for itself.
func (r *rig) encode(names string) (all [][]byte) {
	for name := range strings.FieldsSeq(names) {
		switch b, t := r.blocks[name], r.txs[name]; {
		case b != nil:
			all = append(all, b.Append(nil))
		case t != nil:
			all = append(all, t.Append(nil))
		default:
			all = append(all, []byte(name))
		}
	}
	return all
}

func (r *rig) encodeHeaders(blocks string) (b []byte) {
	for name := range strings.FieldsSeq(blocks) {
		b = r.blocks[name].Header.Append(b)
	}
	return b
}
