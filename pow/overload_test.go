package pow_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/ledger"
)

// A block of the overloaded network holds perBlock payments, and a pool three times as many.
const (
	perBlock, loadBlocks = 20, 16
	paymentBytes         = 142
	blockBytes           = perBlock*paymentBytes + 300
	poolBytes            = 3 * perBlock * paymentBytes
)

// Clients offer ten times as many payments as the blocks can hold, which is also more than a
// thin link can carry. Each payment outbids all earlier ones, so a full pool refuses none.
func TestOverload(t *testing.T) {
	sigs := ledger.NewSigCache(20_000)
	usual := offer(t, sigs, perBlock, 1)
	steady, bursts := offer(t, sigs, 10*perBlock, 20), offer(t, sigs, 10*perBlock, 1)
	best := max(usual.confirmed, steady.confirmed, bursts.confirmed)
	require.Equal(t, perBlock*loadBlocks, best)
	for _, got := range []loadResult{steady, bursts} {
		t.Logf("%+v; usually %+v", got, usual)
		require.Empty(t, got.givenUp)
		require.LessOrEqual(t, got.lag, 2)
		require.Equal(t, poolBytes, got.largestPool, "a pool must reach its bound, and keep it")
		require.Less(t, got.written, usual.written*11/10)
		require.GreaterOrEqual(t, got.confirmed, best*8/10)
	}
}

type loadResult struct {
	confirmed            int      // payments
	largestPool, written int      // bytes
	lag                  int      // the most blocks that the slow node lacked when the next was due
	givenUp              []string // bans, and timeouts between healthy nodes
}

// offer submits payments to two nodes, in some portions per block. A third one mines. A fourth one
// has a slow disk and thin links, which can carry the blocks but not all announcements as well.
func offer(t *testing.T, sigs *ledger.SigCache, payments, portions int) (r loadResult) {
	p := quickNet()
	p.MaxBlockBytes = blockBytes
	payer := pow.NewWallet(p, []byte("payer"))
	world := sim.Config{Seed: 1, Limit: time.Hour, Patience: time.Minute}
	out := sim.Run(t, world, func(w *sim.World) {
		names := []string{"a", "b", "c", "slow"}
		nodes := make([]*pow.Node, len(names))
		for i, name := range names {
			w.AddMachine(name, func(host *sim.Process) func() {
				cfg := pow.Config{Params: p, Name: name, Host: host, Rand: host.Rand("pow"),
					Disk: meteredDisk{host.Open(), w}, Sigs: sigs,
					Pool: ledger.PoolConfig{MaxBytes: poolBytes}}
				cfg.Observe = func(e pow.Event) {
					healthy := name != "slow" && e.Peer != "slow"
					if e.Kind == pow.Banned || e.Kind == pow.Stalled && healthy {
						r.givenUp = append(r.givenUp, fmt.Sprintln(name, e.Kind, e.Peer))
					}
				}
				for _, peer := range slices.Concat(names[:i], names[i+1:]) {
					cfg.Peers = append(cfg.Peers, pow.Peer{Name: peer, End: host.Dial(peer)})
				}
				node, err := pow.Make(cfg)
				require.NoError(w, err)
				host.Serve(node)
				nodes[i] = node
				return node.Kill
			}).Start()
		}
		converged := func() bool {
			return !slices.ContainsFunc(nodes,
				func(n *pow.Node) bool { return status(t, n).Tip != status(t, nodes[0]).Tip })
		}
		coins := mint(t, nodes[0], payer, payments*loadBlocks, 60)
		w.Sleep(time.Minute)
		require.True(w, converged())
		height, written := status(t, nodes[0]).Height, w.Counter("written")
		r.givenUp = nil // the first node had called the others before they were up
		w.Net().SetDefault(labrpc.Conditions{Bandwidth: 20_000})
		w.Machine("slow").Disk().SetRate(20_000)
		for _, name := range names[:3] {
			w.Net().SetLink(name, "slow", labrpc.Conditions{Bandwidth: 1000})
		}
		for i, coin := range coins {
			tx := spend(t, payer, coin, ledger.Amount(i))
			require.NoError(w, nodes[1+i%2].Submit(tx))
			if i%3 == 0 { // an impatient client tries the next node, too
				_ = nodes[2-i%2].Submit(tx)
			}
			require.NoError(w, nodes[i%3].View(func(_ *ledger.Chain, p *ledger.Pool) {
				r.largestPool = max(r.largestPool, p.Bytes())
			}))
			if (i+1)%(payments/portions) == 0 {
				w.Sleep(10 * time.Second / time.Duration(portions))
			}
			if (i+1)%payments == 0 {
				r.lag = max(r.lag, status(t, nodes[0]).Height-status(t, nodes[3]).Height)
				generate(t, nodes[0], ledger.Key{}, 1)
			}
		}
		require.True(w, w.Eventually(20*time.Second, converged), "a node is behind")
		r.written = int(w.Counter("written") - written)
		require.NoError(w, nodes[0].View(func(c *ledger.Chain, _ *ledger.Pool) {
			for h := height + 1; h <= c.Height(); h++ {
				r.confirmed += len(c.Block(c.At(h).Hash).Txs) - 1
			}
		}))
	})
	require.Empty(t, out.Frozen)
	require.Nil(t, out.Violation)
	return r
}

type meteredDisk struct {
	ledger.Disk
	w *sim.World
}

func (d meteredDisk) Append(name string, b []byte) error {
	d.w.Add("written", int64(len(b)))
	return d.Disk.Append(name, b)
}

func (d meteredDisk) Replace(files map[string][]byte) error {
	for _, b := range files {
		d.w.Add("written", int64(len(b)))
	}
	return d.Disk.Replace(files)
}
