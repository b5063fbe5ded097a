package shardctrler

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// randomChange returns a request of any kind that Apply takes. Many are invalid.
func randomChange(r *rand.Rand, m *extended) op {
	kinds := []kind{join, leave, move, replace, relocate, claim, report, acceptLoss}
	gid := r.IntN(5)
	return op{Kind: kinds[r.IntN(len(kinds))], GID: gid, GIDs: []int{gid},
		Groups: map[int][]string{gid: [][]string{nil, {"a"}, {"b"}, {"a", "c"}}[r.IntN(4)]},
		Shard:  r.IntN(NShards + 1), Cluster: r.Uint64N(3), Steps: r.Int64N(9),
		Num: r.IntN(len(m.configs) + 2), Excused: m.standings[gid].Excused}
}

// eachChange applies random requests. It calls check with the machine after each request, and with
// one that was restored from a snapshot that was captured before the request and encoded after it.
func eachChange(t *testing.T, check func(before, after *extended, o op, r result)) {
	for seed := range uint64(10) {
		r, m := rand.New(rand.NewPCG(seed, 1)), newExtended()
		before := newExtended() // reused, since a snapshot must replace any state
		for range 60 {
			o, state, encode := randomChange(r, m), fmt.Sprint(*m), m.Capture()
			got := m.Apply(o)
			snapshot, err := encode()
			require.NoError(t, err)
			require.NoError(t, before.Restore(snapshot))
			require.Equal(t, state, fmt.Sprint(*before), "the snapshot before %+v", o)
			check(before, m, o, got)
			before.Apply(randomChange(r, before))
		}
	}
}

func TestRefusedRequestChangesNothing(t *testing.T) {
	refused := map[kind]bool{}
	eachChange(t, func(before, after *extended, o op, r result) {
		if r.Err != "" {
			refused[o.Kind] = true
			require.Contains(t, refusals, r.Err)
			require.Equal(t, before, after, "%+v", o)
		}
	})
	require.Len(t, refused, 8, "the kinds that were refused")
}

func TestRequestAddsAtMostOneConfiguration(t *testing.T) {
	eachChange(t, func(before, after *extended, o op, r result) {
		n, old := len(before.configs), before.latest()
		require.Equal(t, before.configs, after.configs[:n], "configurations never change")
		adds := slices.Contains([]kind{join, leave, move, replace}, o.Kind) ||
			o.Kind == relocate && old.Groups[o.GID] != nil &&
				!slices.Equal(old.Groups[o.GID], o.Groups[o.GID])
		if !adds || r.Err != "" {
			require.Len(t, after.configs, n, "%+v", o)
			return
		}
		require.Equal(t, []int{n, n}, []int{r.Num, after.latest().Num}, "%+v", o)
		switch next := after.latest(); o.Kind {
		case join, leave:
			old.Groups = next.Groups
			require.Equal(t, old.Balanced().Shards, next.Shards, "%+v", o)
		case replace, relocate:
			require.Equal(t, old.Shards, next.Shards, "%+v", o)
			require.Equal(t, o.Groups[o.GID], next.Groups[o.GID], "%+v", o)
		}
	})
}

// Shards may be on their way to a group that has left, so its servers are never forgotten.
func TestLocateReturnsTheServersThatWereNamedLast(t *testing.T) {
	afterLeaving := 0
	eachChange(t, func(before, after *extended, o op, r result) {
		want := maps.Clone(before.servers)
		if o.Kind == relocate {
			valid := want[o.GID] != nil && o.Groups[o.GID] != nil
			require.Equal(t, valid, r.Err == "", "%+v", o)
			if valid && after.latest().Groups[o.GID] == nil {
				afterLeaving++
			}
		}
		if r.Err == "" && slices.Contains([]kind{join, replace, relocate}, o.Kind) {
			maps.Copy(want, o.Groups)
		}
		for gid := range 5 {
			got := after.Read(op{Kind: locate, GID: gid}).Config.Groups[gid]
			require.Equal(t, want[gid], got, "group %d after %+v", gid, o)
		}
	})
	require.Positive(t, afterLeaving)
}

func TestStandingsOnlyAdvance(t *testing.T) {
	eachChange(t, func(before, after *extended, o op, r result) {
		latest := after.latest()
		for gid := range 5 {
			old, now := before.standings[gid], after.standings[gid]
			what := fmt.Sprintf("group %d, from %+v to %+v by %+v", gid, old, now, o)
			require.True(t, old.Done <= now.Done && now.Done <= latest.Num, what)
			require.True(t, old.Excused <= now.Excused && now.Excused <= latest.Num, what)
			switch serves := slices.Contains(latest.Shards[:], gid) && gid != 0; {
			case gid != o.GID || r.Err != "":
				require.Equal(t, old, now, what)
			case o.Kind == acceptLoss:
				require.True(t, gid > 0 && o.Cluster != 0, what)
				require.Equal(t, Standing{o.Cluster, 1, old.Done, latest.Num}, now, what)
			case old.Cluster == now.Cluster:
				require.LessOrEqual(t, old.Steps, now.Steps, what)
			case old.Cluster != 0:
				require.False(t, serves, "a cluster with shards is replaced: %s", what)
			}
			if latest.Groups[gid] != nil {
				require.Equal(t, result{}, after.Read(op{Kind: dispensable, GID: gid}), what)
			}
		}
	})
}

func TestTruncatedSnapshotOfAnyVersionIsRefused(t *testing.T) {
	m := newExtended()
	m.Apply(op{Kind: join, Groups: map[int][]string{5: {"a"}}})
	configs := []Config{{}, m.latest()} // earlier releases have lost empty maps
	v1, err := storedCodecV1.Append(nil, configs)
	require.NoError(t, err)
	v2, err := storedCodecV2.Append(nil, storedV2{Configs: configs})
	require.NoError(t, err)
	v3, err := m.Capture()()
	require.NoError(t, err)
	readers := []func(*extended, []byte) error{
		(*extended).restoreV1, (*extended).restoreV2, (*extended).Restore}
	for i, b := range [][]byte{v1, v2, v3} {
		restored := newExtended()
		for n := range b {
			require.Error(t, readers[i](restored, b[:n]), "version %d, %d bytes", i+1, n)
			require.Equal(t, newExtended(), restored)
		}
		require.NoError(t, readers[i](restored, b))
		require.Equal(t, m, restored, "version %d", i+1)
	}
}
