// This program uses tinypow as release 599c6425 had it. "mine DIR" adds blocks and a payment to
// the disk in a folder. "show DIR" only opens it. Both write what the node has to DIR/shown.
package main

import (
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"6.824/labrpc/loop"
	"6.824/pow/powtest/tinypow"
)

// The names whose types are now aliases.
var (
	_ func(*tinypow.Node, string, int64) (tinypow.Tx, error) = (*tinypow.Node).Draft
	_ func(*tinypow.Node, tinypow.Tx) error                  = (*tinypow.Node).Submit
	_ func(*tinypow.Node, tinypow.Tx) int                    = (*tinypow.Node).Confirmations
	_ func(*tinypow.Node, *tinypow.News)                     = (*tinypow.Node).Tell
	_ func(*tinypow.Node, []tinypow.Hash, *tinypow.News)     = (*tinypow.Node).After

	_ = tinypow.News{"ann", []tinypow.Block{}, []tinypow.Tx{}}
	_ = tinypow.Link{Hash: [32]byte{}, Work: 1, Block: tinypow.Block{Prev: tinypow.Hash{},
		Height: 1, Time: 1, Difficulty: 1, Miner: "ann", Txs: []tinypow.Tx{}, Nonce: 1}}
	_ []tinypow.Tx = tinypow.Link{}.Txs
	_ map[tinypow.Tx]bool
)

type folder string

var full atomic.Bool // the folder takes no more blocks

func (f folder) Read(name string) ([]byte, bool) {
	raw, err := os.ReadFile(filepath.Join(string(f), name))
	return raw, err == nil
}

func (f folder) Replace(files map[string][]byte) error {
	if full.Load() {
		return os.ErrClosed
	}
	for name, raw := range files {
		must(os.WriteFile(filepath.Join(string(f), name), raw, 0o666))
	}
	return nil
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	time.AfterFunc(time.Minute, func() { log.Fatal("the payment does not confirm") })
	c := tinypow.Config{Name: "ann", Disk: folder(os.Args[2]), Rand: rand.New(rand.NewPCG(1, 2)),
		Host: loop.Real, Difficulty: 100, Spacing: 3 * time.Millisecond}
	start := func(hashRate float64) *tinypow.Node {
		c.HashRate = hashRate
		n, err := tinypow.Start(c)
		must(err)
		return n
	}
	if os.Args[1] == "mine" {
		n := start(20_000)
		t, err := n.Draft("ben", 0)
		must(err)
		t = tinypow.Tx{From: t.From, To: t.To, Amount: 7, Seq: t.Seq} // without a signature
		must(n.Submit(t))
		for n.Confirmations(t) < 45 { // past changes of the difficulty, and a halving of the lab
			time.Sleep(time.Millisecond)
		}
		full.Store(true)
		n.Chain() // waits for a write that has begun, which Kill does not
		n.Kill()
	}
	n := start(0)
	shown := fmt.Appendln(nil, n.Balance("ann"), n.Balance("ben"))
	for _, l := range n.Chain() {
		shown = fmt.Appendf(shown, "%d %x %d\n", l.Height, l.Hash, l.Work)
	}
	must(os.WriteFile(filepath.Join(os.Args[2], "shown"), shown, 0o666))
}
