package ctrltest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestProgressCountsOnlyChangesThatMustMakeAConfiguration(t *testing.T) {
	var p progress
	first, second := p.join(groups(1)), p.join(groups(2, 3))
	require.Zero(t, p.known(), "they have not finished")
	first()
	second()
	require.Equal(t, 2, p.known())
	p.leave([]int{1})()
	require.Equal(t, 3, p.known())

	p.leave([]int{1})()
	p.leave([]int{7})()
	p.leave(nil)()
	p.join(groups(2))()
	p.join(map[int][]string{8: nil})()
	joined := p.join(groups(9))
	p.leave([]int{9})() // it may be executed first
	joined()
	require.Equal(t, 3, p.known())
}
