package syllabus

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRowsNameLabsAndPackagesThatExist(t *testing.T) {
	dirs := strings.NewReplacer("6.824/", "../../../", "6.5840/", "../../../main/6.5840/")
	for _, lab := range Labs {
		others := []string{lab.Name, lab.VariantOf, lab.Next, lab.Code.WithTester}
		for _, name := range slices.Concat(others, lab.BuildsOn, lab.Handout.Solved) {
			require.Equal(t, name, Of(name).Name, lab.Name)
		}
		for _, pkg := range append([]string{lab.Suite, lab.Reference(), lab.Small},
			lab.Handout.Support...) {
			if pkg != "" {
				require.DirExists(t, dirs.Replace(pkg), lab.Name)
			}
		}
	}
	for _, year := range Years {
		for name := range year.Numbers {
			require.True(t, Of(name).IsIn(year.Year), "%s in %d", name, year.Year)
		}
		for _, test := range slices.Concat(year.AddedTests, year.RemovedTests) {
			name, _, _ := strings.Cut(test, "/")
			require.True(t, Of(name).IsIn(year.Year), "%s in %d", test, year.Year)
		}
	}
}

func TestNamesOfParts(t *testing.T) {
	for _, c := range []struct {
		lab        string
		year       int
		part, want string
	}{
		{"raft", 0, "2A", "2A"},
		{"raft", 2023, "2D", "2D"},
		{"raft", 2024, "2D", "3D"},
		{"raft", 2026, "2A", "3A"},
		{"raft", 2026, "beyond", "beyond"},
		{"raft", 2026, "4A", "4A"}, // a teacher's
		{"shardkv", 2024, "4B", "5B"},
		{"rsm", 2026, "4A", "4A"},
		{"mr", 2026, "1", "1"},
		{"no lab", 2026, "2A", "2A"},
	} {
		require.Equal(t, c.want, Of(c.lab).PartIn(c.year, c.part), c)
	}
}

func TestWhatAYearRequires(t *testing.T) {
	require.True(t, Of("raft").MayLack(2020, "snapshots"))
	require.False(t, Of("raft").MayLack(2021, "snapshots"))
	require.False(t, Of("kvraft").MayLack(2020, "snapshots"))
	require.False(t, Of("rsm").MayLack(2025, "stops"))
	require.True(t, Of("rsm").MayLack(2026, "stops"))
	require.True(t, Of("kvsrv").Predecessor().IsIn(2024))
	require.False(t, Of("kvsrv").Predecessor().IsIn(2025))
	require.Empty(t, Of("raft").Predecessor().Name)
	require.False(t, Of("pow").IsIn(2026))
}
