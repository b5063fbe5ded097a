package grade

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/sweep"
)

// The checksum stands in for the ledger's earlier parts, and must still tell all terms apart.
func TestChecksumTellsLedgersApart(t *testing.T) {
	seen := map[uint32]bool{}
	parts := []string{"", "chain", "work", "theft", "beyond", "2A"}
	for _, part := range parts {
		for _, points := range []float64{0, 1} {
			s, err := Parse(DefaultYAML)
			require.NoError(t, err)
			s["pow"][1].Points += points
			if part != "" {
				require.NoError(t, s.SelectPart(part, "", 0))
			}
			seen[s.Checksum()] = true
		}
	}
	require.Len(t, seen, 2*len(parts))
}

// Grades of the earlier ledger would stand in the wrong columns of a table with today's.
func TestLedgersAreNotMixed(t *testing.T) {
	today := defaultScheme()
	earlier := today.withLegacyPowParts()
	share := func(i int, lab string, s Scheme) *ClassResults {
		h := Header{Share: sweep.Share{Index: i, Count: 2}, Submissions: []string{"ann", "ben"}}
		r := &Report{Submission: h.SubmissionsInShare()[0], Lab: lab}
		for _, p := range s[lab] {
			r.Parts = append(r.Parts, PartReport{Part: p.Name, MaxPoints: p.Points})
		}
		return &ClassResults{Header: h, Reports: []*Report{r}}
	}
	require.ErrorContains(t, share(1, "pow", earlier).CheckPowParts(today), "other parts")
	require.NoError(t, share(1, "pow", earlier).CheckPowParts(earlier))
	require.NoError(t, share(1, "pow", today).CheckPowParts(today))
	require.NoError(t, share(1, "raft", earlier).CheckPowParts(today))

	_, err := Merge([]*ClassResults{share(1, "pow", earlier), share(2, "pow", today)})
	require.ErrorContains(t, err, "other parts")
	_, err = Merge([]*ClassResults{share(1, "pow", earlier), share(2, "pow", earlier)})
	require.NoError(t, err)
}
