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

func TestOptionsOfEarlierReleasesSetTheirFields(t *testing.T) {
	want := Config{Rand: rand.New(rand.NewPCG(1, 1)), ElectionTimeout: 1, Heartbeat: 2,
		SnapshotChunk: 3, Host: &testHost{}, Logger: slog.New(slog.DiscardHandler)}
	var got Config
	for _, option := range []Option{WithTiming(1, 2), WithSnapshotChunk(3), WithRand(want.Rand),
		WithHost(want.Host), WithLogger(want.Logger)} {
		option(&got)
	}
	require.Equal(t, want, got)

	var calls []int
	for i := range 2 {
		WithObserver(func(tr Transition) { calls = append(calls, tr.From+i) })(&got)
		WithRoleObserver(func(term int, _ bool) { calls = append(calls, term+i) })(&got)
	}
	got.Observe(Transition{From: 10})
	got.ObserveRole(20, true)
	require.Equal(t, []int{10, 11, 20, 21}, calls)
}
