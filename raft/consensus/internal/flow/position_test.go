package flow

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPositionsAreOrderedByIndexAndThenOffset(t *testing.T) {
	ascending := []Position{{0, 0}, {0, 5}, {1, 0}, {1, 1}, {1, 9}, {2, 0}, {2, 1}}
	for i, a := range ascending {
		for j, b := range ascending {
			require.Equal(t, i < j, a.before(b), "%v %v", a, b)
			require.Equal(t, i >= j, Span{a, b}.Empty())
			require.Equal(t, ascending[min(i, j)], earlier(a, b))
			require.Equal(t, ascending[max(i, j)], later(a, b))
		}
	}
}

func TestCutsCoverASpanWithFullFragments(t *testing.T) {
	const data = "abcde"
	for size := 1; size <= len(data)+1; size++ {
		for from := range len(data) {
			for to := from + 1; to <= len(data); to++ {
				rest, got := Span{Position{1, from}, Position{1, to}}, ""
				if to == len(data) {
					rest.To = After(1)
				}
				for !rest.Empty() {
					f, covers := rest.Cut([]byte(data), size)
					require.Equal(t, from+len(got), f.Offset)
					require.Len(t, f.Data, min(size, to-f.Offset))
					require.Equal(t, f.Offset+len(f.Data) == len(data), f.Last)
					require.Equal(t, rest.From, covers.From)
					rest.From, got = covers.To, got+string(f.Data)
				}
				require.Equal(t, data[from:to], got)
				require.Equal(t, rest.To, rest.From)
			}
		}
	}
}
