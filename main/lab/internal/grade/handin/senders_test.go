package handin

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func nobody(string, Sender) Evidence { return Unknown }

// describe returns a line for each submission of a class: its name, its sender and its files.
func describe(t *testing.T, class string) (lines []string) {
	entries, err := List(t.Context(), class, filepath.Join(t.TempDir(), "class"), nil, nobody,
		noFlag)
	require.NoError(t, err)
	for _, e := range entries {
		if e.IgnoreReason != "" {
			continue
		}
		var has string
		c, err := Unpack(t.Context(), e, t.TempDir(), []string{"raft"}, nil, noFlag)
		if err != nil {
			has = "refused"
		} else {
			has = strings.Join(c.fileNames(), " ")
		}
		s := e.Sender
		lines = append(lines, fmt.Sprintf("%s {%s %s %s %v} %s%v", e.FeedbackDir, s.System, s.ID,
			s.Name,
			s.IsLate, has, e.Remarks))
	}
	return lines
}

func TestExportsAreReadBySender(t *testing.T) {
	const newer, older = code + "func Make() {}", code + "func Make() { /* older */ }"
	packed := files{"raft/raft.go": code}.zip(t)
	for name, c := range map[string]struct {
		export files
		want   []string
	}{
		"Canvas": {files{
			"anon_x7Ab2_8_raft.go":           code,
			"doe_LATE_101_10_raft-1.go":      newer,
			"doe_101_9_raft.go":              older,
			"doe_LATE_101_11_raft_test-2.go": code,
			"li_102_20_lab.zip":              "damaged",
			"li_102_21_lab-1.zip":            packed,
			"ng_103_30_part-1.go":            code + "var a int",
			"ng_103_31_part-2.go":            code + "var b int",
			"o_neil_104_link.html":           "",
			"wu_105_50_lab.zip":              "damaged",
			"张三_106_60_实验_1_2_报告.pdf":        "",
		}, []string{
			"anon_x7Ab2 {Canvas anon_x7Ab2  false} src/raft/raft.go[]",
			"doe_101 {Canvas 101 doe true} src/raft/raft.go src/raft/raft_test.go" +
				"[a newer upload replaces raft.go]",
			"li_102 {Canvas 102 li false} lab.zip.d/raft/raft.go[a newer upload replaces lab.zip]",
			"ng_103 {Canvas 103 ng false} src/raft/1-part.go src/raft/part.go[]",
			"o_neil_104 {Canvas 104 o_neil false} link.html[]",
			"wu_105 {Canvas 105 wu false} refused[]",
			"张三_106 {Canvas 106 张三 false} 实验_1_2_报告.pdf[]",
		}},
		"Moodle": {files{
			"Ann Lee_7_assignsubmission_file/raft.go":               code,
			"Ann Lee_7_assignsubmission_onlinetext/onlinetext.html": "",
			"Ann Lee_8_assignsubmission_file_/lab.zip":              packed,
			"Default group_assignsubmission_file/raft.go":           code,
			"José_9_assignsubmission_file_raft.go":                  code,
			"José_9_assignsubmission_file_util-1.go":                code,
		}, []string{
			"Ann Lee_7 {Moodle 7 Ann Lee false} file/src/raft/raft.go " +
				"onlinetext/onlinetext.html[]",
			"Ann Lee_8 {Moodle 8 Ann Lee false} lab.zip.d/raft/raft.go[]",
			"Default group {Moodle  Default group false} src/raft/raft.go[]",
			"José_9 {Moodle 9 José false} src/raft/raft.go src/raft/util-1.go[]",
		}},
		"names that only look like Canvas's": {files{"lab_1_2024_ann.zip": packed,
			"lab_1_2024_bob.zip": packed, "eve.go": code, "Thumbs.db": ""}, []string{
			"eve.go {   false} src/raft/eve.go[]",
			"lab_1_2024_ann {   false} raft/raft.go[]",
			"lab_1_2024_bob {   false} raft/raft.go[]",
		}},
	} {
		wrapped := files{"__MACOSX/a/._x": ""}
		for file, text := range c.export {
			wrapped["a/"+file] = text
		}
		for _, class := range []string{c.export.folder(t), saved(t, c.export.zip(t)),
			saved(t, wrapped.zip(t))} {
			require.Equal(t, c.want, describe(t, class), name)
		}
	}
}

func TestStudentKeepsOneName(t *testing.T) {
	name := func(class string, roster Roster) [2]string {
		entries, err := List(t.Context(), class, filepath.Join(t.TempDir(), "class"), nil, roster,
			noFlag)
		require.NoError(t, err)
		require.Len(t, entries, 1)
		return [2]string{entries[0].FeedbackDir, entries[0].Sender.Student}
	}
	for _, export := range []files{
		{"doe_101_9_lab.zip": ""},
		{"doe_LATE_101_10_lab-1.zip": ""},
		{"doe_101_9_raft.go": ""},
		{"doe_101_9_raft.go": "", "doe_LATE_101_10_raft-1.go": ""},
		{"doe_late_101_9_lab.zip": "", "doe_late_101_10_notes.pdf": ""},
		{"doe_101_assignsubmission_file/raft.go": ""},
		{"doe_101_assignsubmission_file/raft.go": "", "doe_101_assignsubmission_onlinetext/a": ""},
	} {
		want := [2]string{"doe_101", "doe_101"}
		require.Equal(t, want, name(saved(t, export.zip(t)), nil), export)
		require.Equal(t, want, name(export.folder(t), nobody), export)
	}
	require.Equal(t, [2]string{"doe_101_9_lab", ""},
		name(files{"doe_101_9_lab.zip": ""}.folder(t), nil), "the name in release 184a5fc5")
}

func TestStudentsWithLikeNamesKeepTheirRows(t *testing.T) {
	for _, names := range [][]string{
		{"ann_2024_01_raft.go", "bob_2024_02_raft.go", "eve_2025_01_raft.go"},
		{"lab_3_2021001_raft.go", "lab_3_2021002_raft.go"},
		{"lab_3_2021001_ann.zip", "lab_3_2021002_bob.zip", "lab_3_2021003_eve (1).zip"},
	} {
		class := files{}
		for _, name := range names {
			class[name] = code
		}
		require.Len(t, describe(t, class.folder(t)), len(names), names)
	}
}

func TestDamagedExportIsNotGradedInPart(t *testing.T) {
	export := files{"ann/raft.go": code}.zip(t)
	for text, want := range map[string]string{
		export[:len(export)-30]:                          "nor a complete .zip",
		strings.Replace(export, "package", "pickage", 1): "checksum",
		files{"../ann.go": code}.zip(t):                  "leads out",
	} {
		_, err := List(t.Context(), saved(t, text), filepath.Join(t.TempDir(), "class"),
			nil, nil, noFlag)
		require.ErrorContains(t, err, want)
	}
}
