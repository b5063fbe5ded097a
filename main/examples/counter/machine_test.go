package main

import (
	"math/rand/v2"
	"testing"

	"6.824/raft/rsm/rsmtest"
)

func TestTotal(t *testing.T) {
	newTotal := func() *total { return &total{} }
	rsmtest.TestMachine(t, newTotal, func(r *rand.Rand) (n int, read bool) {
		return r.IntN(10), r.IntN(3) == 0
	})
}
