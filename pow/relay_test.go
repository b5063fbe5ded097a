package pow_test

import (
	"bytes"
	"cmp"
	"errors"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// quickNet returns a network whose blocks cost nothing, and whose rewards can be spent at once.
func quickNet() *consensus.Params {
	p := consensus.Lab().WithGenesis(consensus.LabEpoch-10, 0x207fffff)
	p.NoRetarget, p.CoinbaseMaturity = true, 1
	return p
}

func startAlone(t testing.TB, cfg pow.Config) *pow.Node {
	cfg.Name, cfg.Params = cmp.Or(cfg.Name, "node"), cmp.Or(cfg.Params, quickNet())
	cfg.Rand = rand.New(rand.NewPCG(1, uint64(cfg.Name[0])))
	node, err := pow.Make(cfg)
	require.NoError(t, err)
	t.Cleanup(node.Kill)
	return node
}

func generate(t testing.TB, node *pow.Node, to ledger.Key, blocks int) {
	for range blocks {
		_, err := node.Generate(t.Context(), to)
		require.NoError(t, err)
	}
}

func status(t testing.TB, node *pow.Node) pow.Status {
	s, err := node.Status()
	require.NoError(t, err)
	return s
}

// A spy is a node that notes what it is sent, and may change its replies. It checks that each
// message says something, and is within the limits.
type spy struct {
	*pow.Node
	t      *testing.T
	name   string
	limits pow.Limits

	mu      sync.Mutex
	seen    tally
	headers func(*pow.HeadersReply)
	txs     func(*pow.TxsReply)
}

// A tally counts announced tips, requests for headers, and requested blocks.
type tally struct{ tips, headers, blocks int }

func (s *spy) with(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// take returns what the spy has seen since the last call.
func (s *spy) take() (seen tally) {
	s.with(func() { seen, s.seen = s.seen, tally{} })
	return seen
}

func (s *spy) checkSize(what string, items, limit int) {
	if items < 1 || items > limit {
		s.t.Errorf("%s is sent %s with %d items; the limit is %d", s.name, what, items, limit)
	}
}

func (s *spy) Announce(args *pow.AnnounceArgs) {
	if len(args.Header) > 0 {
		s.with(func() { s.seen.tips++ })
	} else {
		s.checkSize("Announce", len(args.Txs), s.limits.Txs)
	}
	s.Node.Announce(args)
}

func (s *spy) GetHeaders(args *pow.GetHeadersArgs, reply *pow.HeadersReply) {
	s.Node.GetHeaders(args, reply)
	s.with(func() {
		if s.seen.headers++; s.headers != nil {
			s.headers(reply)
		}
	})
}

func (s *spy) GetBlocks(args *pow.GetBlocksArgs, reply *pow.BlocksReply) {
	s.checkSize("GetBlocks", len(args.Hashes), s.limits.Blocks)
	s.with(func() { s.seen.blocks += len(args.Hashes) })
	s.Node.GetBlocks(args, reply)
}

func (s *spy) GetTxs(args *pow.GetTxsArgs, reply *pow.TxsReply) {
	s.checkSize("GetTxs", len(args.IDs), s.limits.Txs)
	s.Node.GetTxs(args, reply)
	s.with(func() {
		if s.txs != nil {
			s.txs(reply)
		}
	})
}

// A bench is a network of spies in a bubble of virtual time.
type bench struct {
	*testing.T
	net *labrpc.Network
}

func onBench(t *testing.T, f func(bench)) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Seed: 1, Settle: synctest.Wait})
		net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)})
		t.Cleanup(net.Cleanup)
		f(bench{t, net})
	})
}

// start starts a node without peers. Unless cfg says otherwise, it never polls.
func (b bench) start(name string, cfg pow.Config) *spy {
	cfg.Name, cfg.Limits.Poll = name, cmp.Or(cfg.Limits.Poll, 1000*time.Hour)
	cfg.Limits.Headers, cfg.Limits.Blocks, cfg.Limits.Txs = 10, 4, 5
	s := &spy{Node: startAlone(b.T, cfg), t: b.T, name: name, limits: cfg.Limits}
	type Node struct{ *spy } // the service's name
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(&Node{s}))
	b.net.AddServer(name, server)
	return s
}

func (b bench) add(to, peer *spy) {
	require.NoError(b, to.AddPeer(pow.Peer{Name: peer.name, End: b.net.Dial(to.name, peer.name)}))
}

// join makes two nodes peers, and waits until they recognize each other.
func (b bench) join(x, y *spy) {
	b.add(x, y)
	b.add(y, x)
	time.Sleep(10 * time.Second)
}

func (b bench) peers(of *spy) []pow.PeerStatus {
	all, err := of.Peers()
	require.NoError(b, err)
	return all
}

// payments mines a block whose reward is split into k coins, and returns a payment of each.
func (b bench) payments(at *spy, k int) (txs []*ledger.Tx) {
	w := pow.NewWallet(quickNet(), []byte("payer"))
	generate(b.T, at.Node, w.Key(), 1)
	var split *ledger.Tx
	require.NoError(b, at.View(func(c *ledger.Chain, p *ledger.Pool) {
		split, _ = w.Draft(c, p, w.Key(), 1000, 0)
	}))
	for split.Outputs = nil; len(split.Outputs) < k; {
		split.Outputs = append(split.Outputs, ledger.Output{Value: 1000, Owner: w.Key()})
	}
	require.NoError(b, errors.Join(w.Sign(split), at.Submit(split)))
	generate(b.T, at.Node, ledger.Key{}, 1)
	id := split.ID()
	for i := range uint32(k) {
		t := &ledger.Tx{Inputs: []ledger.Input{{Prev: ledger.OutPoint{Tx: id, Index: i}}},
			Outputs: []ledger.Output{{Value: 900, Owner: w.Key()}}}
		require.NoError(b, w.Sign(t))
		txs = append(txs, t)
	}
	return txs
}

func TestPeersAreListed(t *testing.T) {
	onBench(t, func(b bench) {
		x, y := b.start("x", pow.Config{}), b.start("y", pow.Config{})
		generate(b.T, y.Node, ledger.Key{}, 3)
		b.join(x, y)
		require.NoError(b, x.AddPeer(pow.Peer{Name: "down", End: b.net.Dial("x", "down")}))
		down := pow.PeerStatus{Name: "down", Headers: -1, Blocks: -1}
		require.Equal(b, []pow.PeerStatus{{Name: "y", Headers: 3, Blocks: 3}, down}, b.peers(x))

		require.ErrorIs(b, x.AddPeer(pow.Peer{Name: "x"}), pow.ErrPeerExists)
		require.ErrorIs(b, x.AddPeer(pow.Peer{Name: "y"}), pow.ErrPeerExists)
		require.NoError(b, x.RemovePeer("y"))
		require.ErrorIs(b, x.RemovePeer("y"), pow.ErrNoPeer)
		require.Equal(b, []pow.PeerStatus{down}, b.peers(x))
	})
}

func TestOnlyUsefulBlocksTravel(t *testing.T) {
	onBench(t, func(b bench) {
		x, y := b.start("x", pow.Config{}), b.start("y", pow.Config{})
		generate(b.T, x.Node, ledger.Key{1}, 9)
		generate(b.T, y.Node, ledger.Key{2}, 9)
		b.join(x, y)
		require.Equal(b, 19, status(b.T, x.Node).Known)
		require.Zero(b, x.take().blocks+y.take().blocks, "of a tie, only the headers travel")

		generate(b.T, y.Node, ledger.Key{2}, 1)
		time.Sleep(time.Minute)
		require.Equal(b, status(b.T, y.Node).Tip, status(b.T, x.Node).Tip)
		require.Equal(b, tally{blocks: 10}, y.take(), "each block once, and no tip comes back")
	})
}

func TestPollAsksOnlyWhileTheTipRests(t *testing.T) {
	onBench(t, func(b bench) {
		x := b.start("x", pow.Config{Limits: pow.Limits{Poll: 10 * time.Second}})
		y := b.start("y", pow.Config{})
		b.join(x, y)
		y.take()
		for range 200 {
			generate(b.T, y.Node, ledger.Key{}, 1)
			time.Sleep(time.Second)
		}
		require.Less(b, y.take().headers, 5)
		time.Sleep(200 * time.Second)
		require.Greater(b, y.take().headers, 10)
	})
}

func TestPresyncDownloadsHeadersTwice(t *testing.T) {
	onBench(t, func(b bench) {
		y := b.start("y", pow.Config{})
		generate(b.T, y.Node, ledger.Key{}, 100)
		x := b.start("x", pow.Config{Limits: pow.Limits{MinWork: status(b.T, y.Node).Work}})
		b.add(x, y)
		time.Sleep(time.Minute)
		require.Equal(b, 100, status(b.T, x.Node).Height)
		require.InDelta(b, 2*10, y.take().headers, 2)
	})
}

// The peer is so far behind that its chain would not be stored if it were new.
func TestStoredHeadersNeedNoMinimumWork(t *testing.T) {
	onBench(t, func(b bench) {
		x := b.start("x", pow.Config{Limits: pow.Limits{GateDepth: 4}})
		y := b.start("y", pow.Config{})
		generate(b.T, x.Node, ledger.Key{}, 40)
		b.add(y, x)
		time.Sleep(time.Second)
		require.NoError(b, y.RemovePeer("x"))
		generate(b.T, x.Node, ledger.Key{}, 60)
		b.add(x, y)
		time.Sleep(time.Second)
		require.Equal(b, []pow.PeerStatus{{Name: "y", Headers: 40, Blocks: 40}}, b.peers(x))
	})
}

func TestHeadersThatDoNotConnectAreALie(t *testing.T) {
	onBench(t, func(b bench) {
		x, y := b.start("x", pow.Config{}), b.start("y", pow.Config{})
		generate(b.T, y.Node, ledger.Key{}, 3)
		y.with(func() {
			y.headers = func(r *pow.HeadersReply) { r.Headers = r.Headers[consensus.HeaderSize:] }
		})
		b.add(x, y)
		time.Sleep(time.Second)
		require.True(b, b.peers(x)[0].Banned)
	})
}

// Whatever is wrong with a peer's reply, the peer is banned, and all payments that it has
// announced come from the next peer that has them.
func TestPaymentsOfALiarComeFromOthers(t *testing.T) {
	for name, spoil := range map[string]func(txs [][]byte){
		"garbage":      func(txs [][]byte) { txs[0] = []byte("garbage") },
		"too large":    func(txs [][]byte) { txs[0] = make([]byte, quickNet().MaxBlockBytes+1) },
		"not asked":    func(txs [][]byte) { txs[0][len(txs[0])-1] ^= 1 },
		"out of order": func(txs [][]byte) { txs[0], txs[1] = txs[1], txs[0] },
	} {
		t.Run(name, func(t *testing.T) {
			onBench(t, func(b bench) {
				x, liar := b.start("x", pow.Config{}), b.start("liar", pow.Config{})
				honest := b.start("honest", pow.Config{})
				txs := b.payments(x, 12)
				b.join(x, liar)
				b.join(x, honest)
				liar.with(func() {
					liar.txs = func(r *pow.TxsReply) {
						if len(r.Txs) > 1 {
							spoil(r.Txs)
						}
					}
				})
				// The liar's reply arrives when both have announced all payments.
				b.net.SetLink("x", "liar", labrpc.Conditions{Delay: labrpc.Constant(time.Second)})
				for _, at := range []*spy{liar, honest} {
					for _, t := range txs {
						require.NoError(b, at.Submit(t))
					}
					time.Sleep(400 * time.Millisecond)
				}
				time.Sleep(10 * time.Second)
				require.True(b, b.peers(x)[0].Banned)
				require.Equal(b, len(txs), status(b.T, x.Node).Pool)
			})
		})
	}
}

// A forged payment ends the request, so that the peer can be asked again after its ban.
func TestBanForAForgeryEnds(t *testing.T) {
	onBench(t, func(b bench) {
		x := b.start("x", pow.Config{Limits: pow.Limits{Ban: time.Minute}})
		y := b.start("y", pow.Config{})
		txs := b.payments(x, 2)
		b.join(x, y)
		txs[0].Inputs[0].Signature[3] ^= 1
		y.with(func() { y.txs = func(r *pow.TxsReply) { r.Txs = [][]byte{txs[0].Append(nil)} } })
		x.Announce(&pow.AnnounceArgs{From: "y", Txs: []consensus.Hash{txs[0].ID()}})
		time.Sleep(time.Second)
		require.True(b, b.peers(x)[0].Banned)

		y.with(func() { y.txs = nil })
		time.Sleep(time.Minute)
		require.NoError(b, y.Submit(txs[1]))
		time.Sleep(time.Second)
		require.Equal(b, 1, status(b.T, x.Node).Pool)
	})
}

// The payments return to the mempool in portions, of which there are two.
func TestLargeReorgReturnsAllPayments(t *testing.T) {
	onBench(t, func(b bench) {
		sigs := ledger.NewSigCache(2000)
		x, y := b.start("x", pow.Config{Sigs: sigs}), b.start("y", pow.Config{Sigs: sigs})
		txs := b.payments(x, 1100)
		b.add(y, x)
		time.Sleep(time.Second)
		require.NoError(b, y.RemovePeer("x"))
		for _, t := range txs {
			require.NoError(b, x.Submit(t))
		}
		generate(b.T, x.Node, ledger.Key{}, 2)
		require.Zero(b, status(b.T, x.Node).Pool)

		// A reply has at most the size of a block.
		var asked pow.GetBlocksArgs
		var reply pow.BlocksReply
		require.NoError(b, x.View(func(c *ledger.Chain, _ *ledger.Pool) {
			asked.Hashes = []consensus.Hash{c.At(3).Hash, c.At(4).Hash}
		}))
		x.GetBlocks(&asked, &reply)
		require.Len(b, reply.Blocks, 1)

		generate(b.T, y.Node, ledger.Key{}, 3)
		b.add(x, y)
		time.Sleep(time.Second)
		require.Equal(b, status(b.T, y.Node).Tip, status(b.T, x.Node).Tip)
		require.Equal(b, len(txs), status(b.T, x.Node).Pool)
	})
}

func TestOtherNetworkIsLoggedOnce(t *testing.T) {
	var log bytes.Buffer
	onBench(t, func(b bench) {
		other := quickNet()
		other.InitialSubsidy++
		x := b.start("x", pow.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)),
			Limits: pow.Limits{Poll: time.Second}})
		y := b.start("y", pow.Config{Params: other})
		b.add(x, y)
		time.Sleep(time.Minute)
		require.Greater(b, y.take().headers, 2)
	})
	require.Equal(t, 1, strings.Count(log.String(), "ignoring a peer"))
}

// Each call returns a block that was the tip, though the others move the tip meanwhile.
func TestConcurrentGenerateMakesNoForks(t *testing.T) {
	p := quickNet().WithGenesis(consensus.LabEpoch, 0x1f0fffff)
	node := startAlone(t, pow.Config{Params: p})
	var miners sync.WaitGroup
	for range 4 {
		miners.Go(func() {
			for range 5 {
				if _, err := node.Generate(t.Context(), ledger.Key{}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	miners.Wait()
	s := status(t, node)
	require.Equal(t, []int{20, 21}, []int{s.Height, s.Known})
	node.Kill()
	_, err := node.Generate(t.Context(), ledger.Key{})
	require.ErrorIs(t, err, pow.ErrDead)
}
