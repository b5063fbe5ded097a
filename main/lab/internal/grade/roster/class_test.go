package roster

import (
	"archive/zip"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"

	"6.824/main/lab/internal/grade/handin"
)

// listed returns the students' names in grades for a class with some files, whose names are not
// marked as UTF-8. The roster "" is none.
func listed(t *testing.T, roster string, page encoding.Encoding, files ...string) (all []string) {
	class, err := os.Create(filepath.Join(t.TempDir(), "class.zip"))
	require.NoError(t, err)
	w := zip.NewWriter(class)
	for _, name := range files {
		name, err := page.NewEncoder().String(name)
		require.NoError(t, err)
		_, err = w.CreateHeader(&zip.FileHeader{Name: name, NonUTF8: true})
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	require.NoError(t, class.Close())
	var knows handin.Roster
	if roster != "" {
		knows = mustRead(t, roster).Identify
	}
	entries, err := handin.List(t.Context(), class.Name(), t.TempDir(), nil, knows)
	require.NoError(t, err)
	for _, e := range entries {
		all = append(all, e.FeedbackDir)
	}
	return all
}

func TestNamesOfAClassHaveOneEncoding(t *testing.T) {
	gbk, utf8 := simplifiedchinese.GBK, encoding.Nop
	for _, c := range []struct {
		roster string
		page   encoding.Encoding
		names  []string
	}{
		{"", gbk, []string{"张三", "郑伟", "毛茅"}}, // all but the first are also UTF-8
		{"", gbk, []string{"郑伟", "谢强"}},
		{"name\n毛茅\n谢小", gbk, []string{"毛茅", "谢小"}},
		{"name\n毛茅", utf8, []string{"José", "Иван", "张三", "毛茅"}},
		{"", utf8, []string{"José", "Иван", "Алëна", "Γιώργος"}},
		{"", charmap.CodePage850, []string{"Jürgen Müller", "Søren"}},
		{"name\nИван Петров", charmap.CodePage866, []string{"Иван Петров", "Ольга"}},
	} {
		var files []string
		for _, name := range c.names {
			files = append(files, name+"/x.go")
		}
		require.ElementsMatch(t, c.names, listed(t, c.roster, c.page, files...))
	}
	require.ElementsMatch(t, []string{"王", "José", "张三"},
		listed(t, "", utf8, "\xcd\xf5/x.go", "José/x.go", "张三/x.go"), "from several machines")
}

func TestGroupsOfCanvas(t *testing.T) {
	files := []string{"team_3_101_9001_x.go", "team_3_101_9002_y.go", "4_103_9003_x.go",
		"1_2_LATE_104_9004_x.go", "team_5_105_text.html", "late_106_9006_x.go", "_107_9007_x.go",
		"doejane_108_9008_2021001_lab.zip"}
	want := []string{"team_3_101", "4_103", "1_2_104", "team_5_105", "late_106", "107",
		"doejane_108"}
	require.ElementsMatch(t, want, listed(t, "", encoding.Nop, files...))

	const roster = "Student,ID,SIS Login ID,Section\n" +
		"A,101\nB,105\nC,109\nJane Doe,108\nLi Wei,42\n"
	require.ElementsMatch(t, slices.Concat(want, []string{"cs_2024_109", "liwei_42"}),
		listed(t, roster, encoding.Nop,
			append(files, "cs_2024_109_9009_x.go", "liwei_42_101_2021001_lab.zip")...))
}
