package powtest

import (
	"fmt"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/consensus"
)

var (
	bitcoinArithmetic = checks.Add(sim.Check{
		Name:  "Bitcoin's arithmetic",
		Kind:  contract.Safety,
		Paper: "Bitcoin Core",
	})
	supplyFollowsSchedule = checks.Add(sim.Check{
		Name:     "the supply follows the schedule",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §6",
		Scripted: true,
	})
)

// arithmetic lists Bitcoin's numbers, and the schedule of new money on a network of nodes.
func arithmetic() []scenario {
	halving := small()
	halving.Name, halving.HalvingInterval = "halving", 7
	halving = halving.WithGenesis(consensus.LabEpoch-10, 0x2007ffff)
	return []scenario{
		withoutNodes(scenario{Name: "TestArithmetic", Run: vectors,
			Doc:   "genesis, targets, work, retargets and supply of the main network, bit for bit",
			Paper: "Bitcoin Core's tests", Seeds: 1}),
		{Name: "TestHalving", Doc: "the reward halves every seven blocks until it is zero",
			Paper: "§6", Seeds: 3, Setup: setup{Nodes: 3, Params: halving}, Run: halvings},
	}
}

func vectors(n *network) {
	w := n.World
	p := consensus.MainNet()
	equal := func(what contract.Message, got, want any) {
		w.Count(countVectors)
		if g, v := fmt.Sprint(got), fmt.Sprint(want); g != v {
			w.FailCheck(bitcoinArithmetic, "%s%s: %s, not %s", contract.Difference(g, v), what, g,
				v)
		}
	}
	equal(contract.Say("genesis"), p.Genesis.Hash(),
		"000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f")
	for _, v := range []struct {
		in       uint32
		value    string
		negative bool
		out      uint32
	}{
		{0x01003456, "0", false, 0}, {0x01123456, "12", false, 0x01120000},
		{0x01fedcba, "7e", true, 0x01fe0000},
		{0x02123456, "1234", false, 0x02123400}, {0x04123456, "12345600", false, 0x04123456},
		{0x04923456, "12345600", true, 0x04923456}, {0x05009234, "92340000", false, 0x05009234},
	} {
		n, negative, overflow := consensus.DecodeCompact(v.in)
		equal(contract.Say("%08x decoded", v.in), fmt.Sprintln(n, negative, overflow),
			fmt.Sprintln(v.value, v.negative, false))
		equal(contract.Say("%08x encoded again", v.in), consensus.EncodeCompact(n, negative),
			v.out)
	}
	equal(contract.Say("0x80 encoded"),
		consensus.EncodeCompact(consensus.Uint256From(0x80), false), 0x02008000)
	equal(contract.Say("truncated, not rounded"),
		consensus.EncodeCompact(consensus.Uint256From(0x123456ffff), false), 0x05123456)
	_, _, overflow := consensus.DecodeCompact(0xff123456)
	equal(contract.Say("ff123456 overflows"), overflow, true)
	for bits, work := range map[uint32]string{0x1d00ffff: "100010001", 0x1b0404cb: "3fb3ab764c00",
		0x207fffff: "2"} {
		target, _, _ := consensus.DecodeCompact(bits)
		equal(contract.Say("work of %08x", bits), consensus.Work(target), work)
	}
	for _, v := range []struct{ bits, first, last, want uint32 }{
		{0x1d00ffff, 1261130161, 1262152739, 0x1d00d86a},
		{0x1d00ffff, 1231006505, 1233061996, 0x1d00ffff},
		{0x1c05a3f4, 1279008237, 1279297671, 0x1c0168fd},
		{0x1c387f6f, 1263163443, 1269211443, 0x1d00e1fd},
	} {
		equal(contract.Say("retarget of %08x", v.bits), p.NextBits(v.bits, v.first, v.last),
			v.want)
	}
	equal(contract.Say("all the money"), p.Supply(33*210_000), int64(2_099_999_997_690_000))
	equal(contract.Say("era 33"), p.Subsidy(33*210_000), 0)
	w.AtLeast(countVectors, 25)
}

func halvings(n *network) {
	n.Start()
	n.Grow(0, 50)
	n.Agree()
	// The oracle checks that no block pays too much. This loop checks that none pays too little.
	for i := range n.N {
		s, ok := n.Status(i)
		var want int64
		for h := 1; h <= s.Height; h++ {
			want += n.oracle.subsidy(h)
		}
		if !ok || int64(s.Supply) != want {
			n.FailCheck(supplyFollowsSchedule,
				"On the chain of %s, all coins add up to %d at height %d, but the reward "+
					"schedule gives %d.", n.names[i], s.Supply, s.Height, want)
		}
	}
	n.AtLeast(countMoved, 100)
}
