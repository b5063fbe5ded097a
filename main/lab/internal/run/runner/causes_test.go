package runner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func TestEqualTextAtOneLineIsOneCause(t *testing.T) {
	failed := func(check string, kind contract.Kind, headline string) *Tally {
		code := []contract.Quote{{Heading: contract.Verbatim("what was observed")},
			{Lines: []contract.SourceLine{{File: "a.go", Line: 1, Func: "f", Code: "x++"}}}}
		tally := new(Tally)
		tally.FirstFailure = &Failure{Check: check, Diagnosis: Diagnosis{Headline: headline},
			StoredReport: &contract.Report{Failure: contract.Failure{Kind: kind, Code: code}}}
		return tally
	}
	for headline, causes := range map[string]int{"no answer": 1, "too large": 2} {
		groups := GroupByCause([]*Tally{failed("a", contract.Safety, "no answer"),
			failed("b", contract.Liveness, headline)})
		require.Len(t, groups, causes)
		require.Len(t, groups[0].SplitByCheck(), 1)
		require.Equal(t, "a.go:1 f", groups[0][0].Location)
	}
}
