package grade

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/sweep"
)

func TestGradesOfTwoRuntimesDoNotMix(t *testing.T) {
	seeded := NewRuntime("go1.27.5", SeededRuntime)
	share := func(index int, name string, runtime Runtime) *ClassResults {
		return &ClassResults{
			Header: Header{Share: sweep.Share{Index: index, Count: 2},
				Submissions: []string{"ann", "bob"}},
			Reports: []*Report{{Submission: name, Runtime: runtime}},
		}
	}
	ann := share(1, "ann", seeded)
	for runtime, fits := range map[Runtime]bool{
		seeded:                                true,
		NoRuntime:                             true,
		NewRuntime("go1.27.5", RealProcesses): true,
		NewRuntime("go1.27.5", StockRuntime):  false,
		NewRuntime("go1.28.0", SeededRuntime): false,
	} {
		require.NoError(t, ann.CheckRuntime("ann", runtime), "it replaces her own grade")
		require.Equal(t, fits, ann.CheckRuntime("bob", runtime) == nil, runtime)
		_, err := Merge([]*ClassResults{ann, share(2, "bob", runtime)})
		require.Equal(t, fits, err == nil, "%s: %v", runtime, err)
	}

	_, err := Merge([]*ClassResults{ann, share(2, "bob", "")})
	require.ErrorContains(t, err, "bob is of an earlier release")
	_, err = Merge([]*ClassResults{share(1, "ann", ""), share(2, "bob", "")})
	require.NoError(t, err)
}
