package rafttest

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/linear"
)

func TestDroppingUnreadPutsChangesNoVerdict(t *testing.T) {
	plain := registerModel()
	plain.Partition = nil
	r, seen := rand.New(rand.NewPCG(1, 2)), map[bool]int{}
	for range 1000 {
		var history []*linear.Operation
		var now [2]linear.Moment // by client
		for n := range 6 {
			client := n % len(now)
			call := now[client]
			now[client].Seq += r.IntN(2)
			history = append(history, &linear.Operation{Client: client, N: uint64(n),
				Input: Op{Put: r.IntN(3) > 0, Value: 1 + n}, Output: r.IntN(7),
				Call: call, Return: now[client], Answered: r.IntN(3) > 0})
		}
		legal := linear.Check(plain, history, time.Minute) == ""
		seen[legal]++
		require.Equal(t, legal, linear.Check(registerModel(), history, time.Minute) == "")
	}
	require.Greater(t, min(seen[true], seen[false]), 100)
}
