package cover

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTakeReturnsTheMarksOfOneSeed(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	enabled.Store(false)
	require.Nil(t, Take(), "the binary has no marks")

	Enable()
	for _, block := range []uint{64, 0, 63, 64, Capacity - 1} {
		Mark(block)
	}
	require.Equal(t, []int{0, 63, 64, Capacity - 1}, Take())
	require.Equal(t, []int{}, Take(), "a seed that ran nothing is known to have")

	runtime.GOMAXPROCS(2)
	require.Nil(t, Take(), "two seeds may have run")
}
