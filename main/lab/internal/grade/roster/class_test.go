package roster

import (
	"archive/zip"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/charset"
	"6.824/main/lab/internal/grade/handin"
)

// listed returns the students' names in grades for a class with some files. The roster "" is
// none.
func listed(t *testing.T, roster string, files ...string) (all []string) {
	class, err := os.Create(filepath.Join(t.TempDir(), "class.zip"))
	require.NoError(t, err)
	w := zip.NewWriter(class)
	for _, name := range files {
		_, err = w.Create(name)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	require.NoError(t, class.Close())
	var knows handin.Roster
	if roster != "" {
		knows = mustRead(t, roster).Identify
	}
	entries, err := handin.List(t.Context(), class.Name(), t.TempDir(), nil, knows,
		charset.Encoding{})
	require.NoError(t, err)
	for _, e := range entries {
		all = append(all, e.FeedbackDir)
	}
	return all
}

func TestGroupsOfCanvas(t *testing.T) {
	files := []string{"team_3_101_9001_x.go", "team_3_101_9002_y.go", "4_103_9003_x.go",
		"1_2_LATE_104_9004_x.go", "team_5_105_text.html", "late_106_9006_x.go", "_107_9007_x.go",
		"doejane_108_9008_2021001_lab.zip"}
	want := []string{"team_3_101", "4_103", "1_2_104", "team_5_105", "late_106", "107",
		"doejane_108"}
	require.ElementsMatch(t, want, listed(t, "", files...))

	const roster = "Student,ID,SIS Login ID,Section\n" +
		"A,101\nB,105\nC,109\nJane Doe,108\nLi Wei,42\n"
	require.ElementsMatch(t, slices.Concat(want, []string{"cs_2024_109", "liwei_42"}),
		listed(t, roster,
			append(files, "cs_2024_109_9009_x.go", "liwei_42_101_2021001_lab.zip")...))
}
