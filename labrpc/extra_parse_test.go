package labrpc

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachTokenOfADistIsNeeded(t *testing.T) {
	for _, text := range []string{"constant ( 1ms )", "exponential ( 1ms )", "uniform ( 0s , 0s )",
		"bimodal ( constant ( 1ms ) , uniform ( 1ms , 2ms ) , 0.5 )"} {
		_, err := ParseDist(text)
		require.NoError(t, err)
		tokens := strings.Fields(text)
		for i := range tokens {
			before, after := strings.Join(tokens[:i], " "), strings.Join(tokens[i+1:], " ")
			for _, instead := range []string{" ", " x ", " -1ms "} {
				d, err := ParseDist(before + instead + after)
				require.Error(t, err, before+instead+after)
				require.Zero(t, d)
			}
		}
	}
}

func TestLimitsOfADist(t *testing.T) {
	nested := func(depth int) string {
		return strings.Repeat("bimodal(1ms, ", depth) + "1ms" + strings.Repeat(", 0.5)", depth)
	}
	for last, beyond := range map[string]string{
		"bimodal(1ms, 2ms, 0)": "bimodal(1ms, 2ms, -0.001)",
		"bimodal(1ms, 2ms, 1)": "bimodal(1ms, 2ms, 1.001)",
		"uniform(2ns, 2ns)":    "uniform(2ns, 1ns)",
		"0s":                   "-1ns",
		nested(maxDistDepth):   nested(maxDistDepth + 1),
	} {
		_, err := ParseDist(last)
		require.NoError(t, err)
		_, err = ParseDist(beyond)
		require.Error(t, err, beyond)
	}
	require.Equal(t, ms, Bimodal(Constant(ms), Constant(2*ms), 0).Sample(0, 0))
}
