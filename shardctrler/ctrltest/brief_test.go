package ctrltest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBriefShowsTheShardsOfAGroupThatHasLeft(t *testing.T) {
	c := Config{Num: 2, Groups: groups(1), Shards: [10]int{1, 1, 1, 7, 7, 7}}
	require.Equal(t,
		"configuration 2 (group 1: shards 0-2; group 7: shards 3-5; no group: shards 6-9)",
		brief(c).String())
}
