package pow_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/pow"
	"6.824/pow/ledger"
)

// BenchmarkScale runs a node at the usual size, and with one dimension ten times as large.
func BenchmarkScale(b *testing.B) {
	payer := pow.NewWallet(quickNet(), []byte("payer"))
	pay := func(b *testing.B, node *pow.Node, n int) {
		for i, coin := range mint(b, node, payer, n, 1000) {
			require.NoError(b, node.Submit(spend(b, payer, coin, ledger.Amount(i))))
		}
	}
	// follow has other nodes download the chain of a node.
	follow := func(b *testing.B, node *pow.Node, others ...*pow.Node) {
		net, server := labrpc.MakeNetwork(), labrpc.MakeServer()
		defer net.Cleanup()
		server.AddService(labrpc.MakeService(node))
		net.AddServer("node", server)
		for i, other := range others {
			require.NoError(b, other.AddPeer(pow.Peer{Name: "peer", End: net.Dial(i, "node")}))
			for status(b, other).Tip != status(b, node).Tip {
				time.Sleep(time.Millisecond)
			}
			other.Kill()
		}
	}
	for _, d := range []struct {
		name  string
		usual int
		run   func(b *testing.B, node *pow.Node, n int)
	}{
		{"blocks", 500, func(b *testing.B, node *pow.Node, n int) {
			generate(b, node, payer.Key(), n)
			follow(b, node, startRoomy(b))
		}},
		{"reorg", 200, func(b *testing.B, node *pow.Node, n int) {
			other := startRoomy(b)
			generate(b, other, ledger.Key{}, n)
			generate(b, node, payer.Key(), n+1)
			follow(b, node, other)
		}},
		{"followers", 8, func(b *testing.B, node *pow.Node, n int) {
			generate(b, node, payer.Key(), 20)
			var others []*pow.Node
			for range n {
				others = append(others, startRoomy(b))
			}
			follow(b, node, others...)
		}},
		{"pool", 500, pay},
		{"block-size", 500, func(b *testing.B, node *pow.Node, n int) {
			pay(b, node, n)
			generate(b, node, ledger.Key{}, 1)
			follow(b, node, startRoomy(b))
		}},
		{"outputs", 1000, func(b *testing.B, node *pow.Node, n int) {
			mint(b, node, payer, n, n)
		}},
		{"inputs", 400, func(b *testing.B, node *pow.Node, n int) {
			mint(b, node, payer, n, 1000)
			all, _, _ := node.Balance(payer.Key())
			_, err := payer.Pay(node, ledger.Key{}, all, 0)
			require.NoError(b, err)
		}},
		{"coins-of-one-owner", 3000, func(b *testing.B, node *pow.Node, n int) {
			mint(b, node, payer, n, 1000)
			_, err := payer.Pay(node, ledger.Key{}, 1, 0)
			require.NoError(b, err)
		}},
	} {
		for _, x := range []int{1, 10} {
			b.Run(fmt.Sprintf("%s/%dx", d.name, x), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					node := startRoomy(b)
					d.run(b, node, d.usual*x)
					node.Kill()
				}
			})
		}
	}
}

// startRoomy starts a node whose limits allow for all sizes of BenchmarkScale.
func startRoomy(b *testing.B) *pow.Node {
	p := quickNet()
	p.MaxBlockBytes, p.MaxFutureTime = 1_000_000, 100_000
	return startAlone(b, pow.Config{Params: p, Pool: ledger.PoolConfig{MaxTxBytes: 500_000}})
}
