package tinypow_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/pow/powtest"
	"6.824/pow/powtest/tinypow"
)

func TestTinyPow(t *testing.T) {
	powtest.Run(t, powtest.Implementation[node]{Make: start, Supply: supply},
		labtest.Can(powtest.Persistence, powtest.Retargeting, labtest.Machines),
		labtest.FewSeeds(2), labtest.Tiered())
}

// TestForgetful checks that the suite is fair to a ledger that keeps its chain in memory.
func TestForgetful(t *testing.T) {
	powtest.Run(t, powtest.Implementation[node]{
		Make: func(p powtest.Peer) (node, error) {
			c := config(p)
			c.Disk = noDisk{}
			return startWith(p, c)
		},
		Supply: supply,
	}, labtest.Can(powtest.Retargeting, labtest.Machines), labtest.FewSeeds(1),
		labtest.OnlyQuick("TestConverge"))
}

type noDisk struct{}

func (noDisk) Read(string) ([]byte, bool)      { return nil, false }
func (noDisk) Replace(map[string][]byte) error { return nil }

// TestErasing checks that a ledger with a format of its own may lose its chain if it crashes while
// it changes chains. Only the lab's contract and pow's protocol forbid that.
func TestErasing(t *testing.T) {
	suite := powtest.Suite(powtest.Implementation[node]{
		Make: func(p powtest.Peer) (node, error) {
			c := config(p)
			c.Disk = erasingDisk{p.Disk}
			return startWith(p, c)
		},
	}, labtest.Can(powtest.Persistence), labtest.FewSeeds(1))
	t.Run("TestCrashInReorg", suite.Test)
}

// erasingDisk removes the first block before each write, and puts it back with that write.
type erasingDisk struct{ tinypow.Disk }

func (d erasingDisk) Replace(files map[string][]byte) error {
	const name = "block 0"
	if first, ok := d.Read(name); ok {
		if err := d.Disk.Replace(map[string][]byte{name: nil}); err != nil {
			return err
		}
		files[name] = first
	}
	return d.Disk.Replace(files)
}

// node is a tinypow.Node as the suite wants it: a powtest.Payer.
type node struct{ *tinypow.Node }

func start(p powtest.Peer) (node, error) { return startWith(p, config(p)) }

func config(p powtest.Peer) tinypow.Config {
	c := tinypow.Config{
		Name: p.Name, Disk: p.Disk, Rand: p.Rand, Host: p.Process,
		HashRate: p.HashRate, Difficulty: p.Difficulty, Spacing: p.Spacing,
	}
	for _, neighbor := range p.Peers {
		c.Peers = append(c.Peers, tinypow.Peer(neighbor))
	}
	return c
}

func startWith(p powtest.Peer, c tinypow.Config) (node, error) {
	n, err := tinypow.Start(c)
	if err == nil {
		p.Serve(n)
	}
	return node{n}, err
}

func supply(height int) int64 { return int64(height) * tinypow.Reward }

func (n node) Chain() []powtest.Block {
	links := n.Node.Chain()
	chain := make([]powtest.Block, len(links))
	for i, l := range links {
		chain[i] = powtest.Block{Hash: l.Hash, Prev: l.Prev, Work: l.Work}
	}
	return chain
}

func (n node) Draft(to string, amount int64) (powtest.Payment, error) {
	return n.Node.Draft(to, amount)
}

func (n node) Submit(p powtest.Payment) error { return n.Node.Submit(p.(tinypow.Tx)) }

func (n node) Confirmations(p powtest.Payment) int { return n.Node.Confirmations(p.(tinypow.Tx)) }
