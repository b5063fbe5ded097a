package ctrltest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm/rsmtest"
)

func TestAJoinIsLostOnlyIfALaterOneIsThere(t *testing.T) {
	var js joins
	lost := func(gids ...int) int {
		j, _, _ := js.lost(Config{Groups: groups(gids...)})
		return j.gid
	}
	first, second := js.begin("a", groups(1)), js.begin("b", groups(2))
	first(rsmtest.Answer{})
	second(rsmtest.Answer{})
	require.Zero(t, lost(), "an old configuration")
	require.Zero(t, lost(2), "the joins overlap")

	js.begin("a", groups(3, 2))(rsmtest.Answer{})
	js.begin("a", groups(4))
	require.Equal(t, 1, lost(2, 4))
	require.Zero(t, lost(1, 2, 4), "the join of 3 was invalid")
	js.forget([]int{1})
	require.Zero(t, lost(2, 4), "1 may have left")
}
