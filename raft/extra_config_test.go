package raft

import (
	"log/slog"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/loop"
)

func TestEachSettingHasItsDefault(t *testing.T) {
	const ms = time.Millisecond
	r, host, logger := rand.New(rand.NewPCG(1, 1)), &testHost{}, slog.New(slog.DiscardHandler)
	complete := func(given Config) Config {
		return newConfig([]func(*Config){func(c *Config) { *c = given }})
	}
	want := Config{Rand: r, ElectionTimeout: 300 * ms, Heartbeat: 100 * ms, DiskTimeout: 3000 * ms,
		MaxTransferBytes: 1 << 30, MaxSnapshotBytes: math.MaxInt, Host: loop.Real,
		Logger: slog.Default(), MaxOfferedBytes: 64 << 20}
	require.Equal(t, want, complete(Config{Rand: r}))
	require.NotNil(t, complete(Config{}).Rand)
	require.Equal(t, 7, complete(Config{MaxTransferBytes: 7}).MaxSnapshotBytes)
	require.Equal(t, 3000*ms, complete(Config{ElectionTimeout: ms}).DiskTimeout)
	require.Equal(t, 5000*ms, complete(Config{ElectionTimeout: 500 * ms}).DiskTimeout)
	want = Config{Rand: r, ElectionTimeout: 1, Heartbeat: 2, DiskTimeout: 3, MaxTransferBytes: 4,
		MaxSnapshotBytes: 5, Host: host, Logger: logger, MaxOfferedBytes: 6}
	require.Equal(t, want, complete(want), "what is set stays")
}
