package fault

import (
	"math/rand/v2"
)

// Strike draws a fault that hits a leader at once: a crash, a pause, or a partition that leaves it
// some followers, none, or only one direction of its links.
func Strike(r *rand.Rand, nodes []string, leader string) Fault {
	d := draw{r: r}
	one := []string{leader}
	rest := others(nodes, leader)
	f := Fault{For: d.ms(100, 1500), Nodes: one}
	if len(rest) == 0 {
		f.Kind, f.Mode = KindCrash, d.mode()
		return f
	}
	links := func(kind string, from, to []string) Fault {
		return Fault{For: f.For, Kind: kind, From: from, To: to}
	}
	switch r.IntN(9) {
	case 0, 1:
		f.Kind, f.Mode = KindCrash, d.mode()
	case 2: // as it writes what it was given
		f.Kind, f.Mode, f.N = KindCrashAtWrite, d.mode(), 1+r.IntN(3)
	case 3:
		f.Kind = KindPause
	case 4: // with so few friends that it can commit nothing
		friends := some(r, rest, r.IntN(max(1, (len(nodes)-1)/2)))
		f = Fault{For: f.For, Kind: KindPartition,
			Groups: [][]string{append(one, friends...), others(rest, friends...)}}
	case 5: // it speaks to all and hears nobody
		f = links(KindCut, rest, one)
	case 6:
		// all its peers but one hear nothing of it, so that some of its entries are on just one
		if deaf := some(r, rest, len(rest)-1); len(deaf) > 0 {
			f = links(KindCut, one, deaf)
		} else {
			f = links(KindCut, one, rest)
		}
	case 7: // what it sends arrives when it no longer leads
		f = links(KindHold, one, rest)
	case 8: // it leads, but no client knows
		f.Kind = KindClients
	}
	return f
}
