package report

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/lastrun"
)

func TestDoubtsSayHowOftenTheBugShowed(t *testing.T) {
	var b bytes.Buffer
	v := Verdict{Changes: Changes{UnconfirmedFixes: []UnconfirmedFix{
		{"x", 120, lastrun.ViolationStats{Seed: 7, Failed: 1, Total: 50}},
		{"y", 1, lastrun.ViolationStats{Seed: 79, Failed: 1, Total: 1}}}}}
	v.printChanges(screen.Plain(&b))
	require.Equal(t, `not seen in 120 seeds; before, it showed in 1 of 50: x
not seen in 1 seed; before, it showed in seed 79: y
`, b.String())
	require.NoError(t, v.Err())
}
