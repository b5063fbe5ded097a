package staketest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/progress"
)

// checks is the set of all checks that this package can report. A check that is used in only one
// file is declared in that file.
var checks = sim.NewCheckSet(
	progress.MissedBlocksAreFetched,
	progress.FinalityGoesOn,
	progress.LiarsLoseDeposits,
	progress.FinalityNeedsTwoThirds,
	progress.ChainGrowsWithoutFinality,
	progress.EvidencePoolsNameCulprits,
	progress.DeepBlocksStay,
	progress.ChangeIsPassedOnOnce,
)

var leaderLotteryIsUnbiased = checks.Add(sim.Check{
	Name: "nobody can steer the draw of the leaders",
	Kind: contract.Safety,
})
