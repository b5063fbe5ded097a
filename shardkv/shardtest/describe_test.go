package shardtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/shardkv"
)

func TestAGroupIsDescribedByWhatItDoesWithItsShards(t *testing.T) {
	group := shardkv.Transition{GID: 101, Num: 2}
	require.Equal(t, "group 101 in configuration 2 has no shards", describe(group).String())

	for _, shard := range []int{0, 1, 2, 4, 8, 9} {
		group.States[shard] = shardkv.Serving
	}
	group.States[5] = shardkv.Leaving
	require.Equal(t, "group 101 in configuration 2 serves shards 0-2,4,8-9, hands over shard 5",
		describe(group).String())
}
