package byzantine_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/fault"
	"6.824/main/agreement/internal/byzantine"
)

// A campaign is the same for the same numbers, is valid, ends in time, and hits no link between
// two replicas that are honest. Over some seeds all kinds of trouble appear, alone and together.
func TestCampaign(t *testing.T) {
	replicas := []string{"a", "b", "c", "d"}
	const span = 2 * time.Second
	seen := map[string]int{}
	for seed := range uint64(50) {
		draw := func() fault.Schedule {
			r := rand.New(rand.NewPCG(seed, 0))
			return byzantine.Campaign(r, replicas, []string{"b"}, span)
		}
		s := draw()
		require.Equal(t, s, draw())
		require.NoError(t, s.Validate(append(replicas, "b'")))
		kinds := map[string]bool{}
		for _, f := range s {
			kinds[f.Kind] = true
			require.LessOrEqual(t, f.At+f.For, span+time.Millisecond)
			if len(f.Groups) > 0 {
				require.Contains(t, []string{"b", "b'"}, f.Groups[0][0])
				require.Len(t, f.Groups[0], 1)
				continue
			}
			require.Equal(t, []string{"b"}, slices.Concat(f.Nodes, f.From))
		}
		for kind := range kinds {
			seen[kind]++
		}
	}
	for _, kind := range []string{"twin", "partition", "lie", "cut", "hold", "link"} {
		require.Greater(t, seen[kind], 10, kind)
		require.Less(t, seen[kind], 45, kind)
	}
}

func TestLiars(t *testing.T) {
	replicas := []string{"a", "b", "c", "d"}
	r := rand.New(rand.NewPCG(1, 0))
	seen := map[string]bool{}
	for range 50 {
		liars := byzantine.Liars(r, replicas, 2)
		require.Len(t, liars, 2)
		require.NotEqual(t, liars[0], liars[1])
		seen[liars[0]] = true
	}
	require.Len(t, seen, 4)
	require.Equal(t, []string{"a", "b", "c", "d"}, replicas)
}
