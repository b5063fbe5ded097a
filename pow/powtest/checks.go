package powtest

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet()

var (
	chainWithMostWorkIsBest = checks.Add(sim.Check{
		Name:  "the chain with the most work is the best",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	workCountsNotLength = checks.Add(sim.Check{
		Name:     "work counts, not length",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	tieStaysWithBlockSeenFirst = checks.Add(sim.Check{
		Name:  "a tie stays with the block seen first",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	staleRateFollowsFromDelay = checks.Add(sim.Check{
		Name:     "the stale rate follows from the delay",
		Kind:     contract.Safety,
		Paper:    "Decker and Wattenhofer, §IV",
		Scripted: true,
	})
	chainGrowth = checks.Add(sim.Check{
		Name:  "chain growth",
		Kind:  contract.Liveness,
		Paper: `Garay, Kiayias and Leonardos, "The Bitcoin Backbone Protocol", Theorem 13`,
	})
	commonPrefixCheck = checks.Add(sim.Check{
		Name:     "common prefix",
		Kind:     contract.Safety,
		Paper:    "Garay, Kiayias and Leonardos, Theorem 15",
		Scripted: true,
	})
	nodeKeepsChainOnDisk = checks.Add(sim.Check{
		Name:     "a node keeps its chain on its disk",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	catchesUpFromOnePeer = checks.Add(sim.Check{
		Name:  "a node catches up from any one honest peer",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5",
	})
	confirmationsMatchChain = checks.Add(sim.Check{
		Name:           "confirmations follow from the chain",
		Kind:           contract.Safety,
		Paper:          "Bitcoin paper, §11",
		UnderAnyFaults: true,
		Act:            &sim.Act{Func: "Confirmations"},
	})
	scenarioOwnLedgerOpens = checks.Add(sim.Check{
		Name: "the scenario's own ledger opens",
		Kind: contract.Setup,
	})
	peerThatLiesIsBanned = checks.Add(sim.Check{
		Name:     "a peer that lies is banned",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	eachPaymentHappensOnce = checks.Add(sim.Check{
		Name:           "each payment happens once",
		Kind:           contract.Safety,
		Paper:          "Bitcoin paper, §2",
		UnderAnyFaults: true,
	})
	tipMovesToMoreWork = checks.Add(sim.Check{
		Name:  "the tip moves to more work, and to nothing else",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	noMoneyIsMadeOrLost = checks.Add(sim.Check{
		Name:           "no money is made or lost",
		Kind:           contract.Safety,
		Paper:          "Bitcoin paper, §6",
		UnderAnyFaults: true,
		Act:            &sim.Act{Fields: []*regexp.Regexp{balanceNames}},
	})
	honestPaymentConfirms = checks.Add(sim.Check{
		Name:  "an honest payment confirms",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5",
		Act:   &sim.Act{Fields: []*regexp.Regexp{poolNames}},
	})
	validPaymentIsAccepted = checks.Add(sim.Check{
		Name:     "a valid payment is accepted",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	closedFormIsRight = checks.Add(sim.Check{
		Name:  "the closed form",
		Kind:  contract.Safety,
		Paper: "Eyal and Sirer, equation 8",
	})
	oneGenesisBlock = checks.Add(sim.Check{
		Name:  "all chains begin with one genesis block",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §3",
	})
	eachBlockNamesOneBefore = checks.Add(sim.Check{
		Name:  "each block names the one before",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §3",
	})
)

// scripted marks one use of a check as depending on the steps of its scenario, which added faults
// may upset. The monitors' uses of the same check still count under such faults.
func scripted(c sim.Check) sim.Check {
	c.Scripted = true
	return c
}
