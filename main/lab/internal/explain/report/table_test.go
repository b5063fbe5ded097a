package report

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// Faults counts each message or line that a fault has touched, and Struck the faults themselves.
func TestTableCountsTheFaultsThatStruck(t *testing.T) {
	for want, struck := range map[string]*int64{"0": new(int64(0)), "6": new(int64(3)), "80": nil} {
		sum := tally("TestGood", nil)
		for range 2 {
			sum.Add(runner.Sums{Faults: 40, Struck: struck})
		}
		cells := scenarioCells(screen.Plain(io.Discard), sum)
		require.Equal(t, want, cells[len(cells)-1])
	}
}
