package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"sort"
	"time"
)

// summary contains the results of a simulation.
type summary struct {
	span    time.Duration
	mined   int
	height  int
	forks   int // heights with more than one block
	reorgs  map[int]int
	miners  []minerShare
	confirm map[int]time.Duration // mean time until a payment has n confirmations
	agree   int                   // nodes whose tip is within a block of the best one
	lag     lags
	theory  bool // it applies: all miners are honest, and there was no partition
}

// interval returns the mean time between blocks, stale ones included.
func (s summary) interval() time.Duration { return s.span / time.Duration(max(1, s.mined)) }

// stale returns the fraction of blocks that are not on the best chain.
func (s summary) stale() float64 { return float64(s.mined-s.height) / float64(max(1, s.mined)) }

type minerShare struct {
	node         int
	power        float64
	mined, kept  int
	share, stale float64
}

func (t *blockTree) summary(c simulation) summary {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := summary{
		span: t.best.at, mined: len(t.order), height: t.best.height, reorgs: t.reorgs,
		confirm: map[int]time.Duration{}, lag: t.lag, theory: c.attack == "none" && c.cut == 0,
	}
	chain := make([]*minedBlock, t.best.height+1)
	for b := t.best; b != nil; b = b.parent {
		b.main = true
		chain[b.height] = b
	}
	perHeight := map[int]int{}
	miners := make([]minerShare, c.nodes)
	for i := range miners {
		miners[i] = minerShare{node: i, power: c.shares[i]}
	}
	for _, b := range t.order {
		if perHeight[b.height]++; perHeight[b.height] == 2 {
			s.forks++
		}
		miners[b.miner].mined++
		if b.main {
			miners[b.miner].kept++
		}
	}
	for i := range miners {
		m := &miners[i]
		m.share = float64(m.kept) / float64(max(1, s.height))
		if m.mined > 0 {
			m.stale = 1 - float64(m.kept)/float64(m.mined)
		}
	}
	sort.SliceStable(miners, func(i, j int) bool { return miners[i].kept > miners[j].kept })
	s.miners = miners
	for _, k := range []int{1, 3, 6} {
		var sum time.Duration
		n := 0
		for h := 1; h+k-1 <= t.best.height; h++ {
			// for a payment made when the previous block was found
			sum += chain[h+k-1].at - chain[h-1].at
			n++
		}
		if n > 0 {
			s.confirm[k] = sum / time.Duration(n)
		}
	}
	for _, tip := range t.tips {
		if tip.main && tip.height >= t.best.height-1 ||
			tip.parent != nil && tip.parent.main && tip.height >= t.best.height-1 {
			s.agree++
		}
	}
	return s
}

func (s summary) print(out io.Writer, wall time.Duration) {
	fmt.Fprintf(out,
		"\n%d blocks in %v of virtual time (%.1f s of wall time); the best chain has %d, one every %.1f s\n",
		s.mined, s.span.Round(time.Second), wall.Seconds(), s.height,
		s.span.Seconds()/float64(max(1, s.height)))
	fmt.Fprintf(out,
		"stale: %d of %d (%.2f %%); heights with forks: %d; nodes within a block of the best tip: %d of %d\n",
		s.mined-s.height, s.mined, 100*s.stale(), s.forks, s.agree, len(s.miners))
	fmt.Fprintf(out, "one block every %.1f s, stale ones included; "+
		"it reaches 50 %% of the nodes in %.2f s, 90 %% in %.2f s, 99 %% in %.2f s\n",
		s.interval().Seconds(),
		s.lag.percentile(50), s.lag.percentile(90), s.lag.percentile(99))
	if s.theory {
		stale := s.lag.staleRate(s.interval().Seconds())
		fmt.Fprintf(out, "from that, theory predicts %.2f %% stale blocks\n", 100*stale)
	}
	fmt.Fprint(out, "reorgs by depth:")
	depths := slices.Sorted(maps.Keys(s.reorgs))
	for _, d := range depths {
		fmt.Fprintf(out, "  %d: %d", d, s.reorgs[d])
	}
	if len(depths) == 0 {
		fmt.Fprint(out, "  none")
	}
	fmt.Fprint(out, "\ntime to confirmations:")
	for _, k := range []int{1, 3, 6} {
		if d, ok := s.confirm[k]; ok {
			fmt.Fprintf(out, "  %d: %.1f s", k, d.Seconds())
		}
	}
	fmt.Fprintln(out)
	printConfirmations(out, s.span/time.Duration(max(1, s.height)))
	fmt.Fprintf(out, "\n%-10s %8s %8s %8s %8s %8s\n",
		"miner", "power", "blocks", "share", "found", "stale")
	others := 0
	for i, m := range s.miners {
		if i >= 15 && m.node != 0 { // Node 0 is the one that attacks.
			others++
			continue
		}
		fmt.Fprintf(out, "%-10s %7.2f%% %8d %7.2f%% %8d %7.2f%%\n", nodeName(m.node), 100*m.power,
			m.kept, 100*m.share, m.mined, 100*m.stale)
	}
	if others > 0 {
		fmt.Fprintf(out, "… and %d others\n", others)
	}
}
