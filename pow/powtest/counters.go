package powtest

import "6.824/pow"

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countAnswers                    = "answers"
	countBaits                      = "baits"
	countBalances                   = "balances"
	countBanned                     = string(pow.Banned)
	countBehind                     = "behind"
	countBlocks                     = "blocks"
	countBlocksFewer                = "blocks fewer"
	countBothAccepted               = "both accepted"
	countChainsFound                = "chains found"
	countConfirmed                  = "confirmed"
	countCrashedInReorg             = "crashed in a reorg"
	countDecided                    = "decided"
	countDelays                     = "delays"
	countEclipsed                   = "eclipsed"
	countFailedStarts               = "failed starts"
	countFullPools                  = "full pools"
	countHonestBodiesAccepted       = "honest bodies accepted"
	countHonestChainsAccepted       = "honest chains accepted"
	countLateBlocks                 = "late blocks"
	countLies                       = "lies"
	countLongerChainsWithLessWork   = "longer chains with less work"
	countMined                      = string(pow.Mined)
	countMoved                      = "moved"
	countPartsRead                  = "parts read"
	countPayments                   = "payments"
	countQualities                  = "qualities"
	countRaces                      = "races"
	countRacesWon                   = "races won"
	countRefused                    = string(pow.Refused)
	countRefusedBlocks              = "refused blocks"
	countRefusedDisks               = "refused disks"
	countRefusedForLackOfRoom       = "refused for lack of room"
	countReordered                  = "reordered"
	countReorgs                     = "reorgs"
	countReplaysAccepted            = "replays accepted"
	countReplaysRefused             = "replays refused"
	countRequestsAnswered           = "requests answered"
	countRequestsToPeerThatIsBehind = "requests to a peer that is behind"
	countRottenDisks                = "rotten disks"
	countRows                       = "rows"
	countSelfishBlocks              = "selfish blocks"
	countShown                      = "shown"
	countSlowAnswers                = "slow answers"
	countSlowRequests               = "slow requests"
	countStalled                    = string(pow.Stalled)
	countStoppedNodes               = "stopped nodes"
	countTies                       = "ties"
	countTrials                     = "trials"
	countValidSignaturesSeen        = "valid signatures seen"
	countVectors                    = "vectors"
	countWrongDates                 = "wrong dates"
)
