package shardctrler

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/raft/rsm"
)

// without returns a struct with all but the last n fields of T.
func without[T any](n int) any {
	fields := slices.Collect(reflect.TypeFor[T]().Fields())
	return reflect.New(reflect.StructOf(fields[:len(fields)-n])).Interface()
}

func TestStoredLayout(t *testing.T) {
	require.NoError(t, format.CheckLayout(1, without[op](3), without[result](2), []Config{}))
	require.NoError(t, format.CheckLayout(2, without[op](2), without[result](2), storedV2{}))
	require.NoError(t, format.CheckLayout(rsm.VersionOf(withExtras()), op{}, result{}, stored{}))
}

// The cluster whose claim version 2 has granted is the group, in a log and in a snapshot.
func TestClaimsOfVersion2(t *testing.T) {
	m := newExtended()
	m.applyV2(op{Kind: join, Groups: map[int][]string{1: {"a"}, 2: {"b"}}})
	m.applyV2(op{Kind: claim, GID: 1, Cluster: 10})
	m.applyV2(op{Kind: claim, GID: 2, Cluster: 20})
	m.applyV2(op{Kind: leave, GIDs: []int{1}})
	m.applyV2(op{Kind: claim, GID: 1, Cluster: 11})
	m.applyV2(op{Kind: claim, GID: 2, Cluster: 21})
	want := map[int]Standing{1: {Cluster: 11}, 2: {Cluster: 20}}
	require.Equal(t, want, m.standings)

	b, err := storedCodecV2.Append(nil, storedV2{m.configs, nil, map[int]uint64{1: 11, 2: 20}})
	require.NoError(t, err)
	m = newExtended()
	require.NoError(t, m.restoreV2(b))
	require.Equal(t, want, m.standings)
	require.Equal(t, "ErrClaimed", m.Apply(op{Kind: claim, GID: 1, Cluster: 12}).Err)
}
