package trial

import (
	"math/rand/v2"

	"6.824/pow/powtest"
)

// Undoes estimates how likely an attacker with a share q of the hash power undoes a payment with z
// confirmations. It is a model: a coin flip decides who finds each block, and no node runs.
func Undoes(q float64, z int) float64 {
	const races = 1_000_000
	return float64(powtest.Races(rand.New(rand.NewPCG(1, uint64(z))), q, z, races)) / races
}
