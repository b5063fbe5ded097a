package mutants_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

// saveCase writes a regression case of a test. It names the patch, unless that is "".
func saveCase(t *testing.T, root, name, test, patch string) {
	text := `{"case":"fake/` + test + `","package":".","test":"` + test + `"}` + "\n"
	if patch != "" {
		text = "# fails on the patch " + patch + ".patch\n" + text
	}
	write(t, filepath.Join(root, "testdata", "regressions", name+".case"), text)
}

func TestACaseMustFailOnItsPatchAlone(t *testing.T) {
	fails := func(test string) fakebin.Plan {
		return fakebin.Plan{Fail: map[string][]int64{test: {1}}}
	}
	plans := map[string]fakebin.Plan{"found": fails("TestOne"), "missed": {}}
	mt := newTester(t, fails("TestTwo"), plans)
	root := mt.Suite.Root
	for name := range plans {
		write(t, filepath.Join(root, name+".patch"), "Name: "+name+"\nBreaks: a rule\n"+
			strings.Replace(patchOfP, "package q", "package "+name, 1))
	}
	saveCase(t, root, "1-good", "TestOne", "found")
	saveCase(t, root, "2-expired", "TestOne", "missed")
	saveCase(t, root, "3-red", "TestTwo", "found")
	saveCase(t, root, "4-of-a-user", "TestOne", "")
	saveCase(t, root, "5-of-another-suite", "TestFour", "found")

	cases, err := mutants.LoadCases(root, root, scenarios)
	require.NoError(t, err)
	require.Len(t, cases, 3)
	assert.NoError(t, mt.CheckCase(t.Context(), cases[0]))
	assert.ErrorIs(t, mt.CheckCase(t.Context(), cases[1]), mutants.ErrExpired)
	assert.ErrorContains(t, mt.CheckCase(t.Context(), cases[2]), "even without")

	saveCase(t, root, "6-misspelt", "TestOne", "fuond")
	_, err = mutants.LoadCases(root, root, scenarios)
	assert.ErrorContains(t, err, "6-misspelt.case")
}

func TestEachCaseOfTheLabsNamesItsPatch(t *testing.T) {
	const repository = "../../../.."
	paths, err := filepath.Glob(repository + "/*/testdata/regressions/*.case")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		header, err := testbin.ReadCase(path)
		require.NoError(t, err)
		assert.FileExists(t, filepath.Join(repository, header.FailsOn),
			"%s needs the line: # fails on the patch FILE", path)
	}
}
