package main

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/fault"
)

func TestEachEffectIsDrawnAsAValidSetting(t *testing.T) {
	targets := "  WHOM is a role:\n  any  one server\n  client  a client\n  leader  the leader\n" +
		"  EVENT is one of:\n  commit  a commit"
	words, err := parseAimWords(fault.AimHelp(func(fault.Fault) bool { return true }, targets))
	require.NoError(t, err)
	r := rand.New(rand.NewPCG(1, 0))
	for range 2000 {
		aim := words.draw(r, time.Second)
		require.NoError(t, new(fault.Added).Set(aim), aim)
	}
}
