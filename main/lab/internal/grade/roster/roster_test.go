package roster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"6.824/main/internal/charset"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/export"
	"6.824/main/lab/internal/grade/handin"
)

func read(t *testing.T, text string) (*Roster, error) { return readAs(t, text, "utf-8") }

func readAs(t *testing.T, text, encodingName string) (*Roster, error) {
	var e charset.Encoding
	require.NoError(t, e.Set(encodingName))
	path := filepath.Join(t.TempDir(), "roster.csv")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	return Read(path, e)
}

func mustRead(t *testing.T, text string) *Roster {
	r, err := read(t, text)
	require.NoError(t, err, text)
	return r
}

func TestRosterNeedsAMarkOrAFlagUnlessItIsUTF8(t *testing.T) {
	for _, c := range []struct {
		encoding   encoding.Encoding
		flag, name string
	}{
		{simplifiedchinese.GBK, "gbk", "张三"},
		{charmap.Windows1252, "windows-1252", "Jürgen Müller"},
		{unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "utf-16le", "Ann"},
		{unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "", "张三"},
	} {
		text, err := c.encoding.NewEncoder().String("ID\tName\r\n1\t" + c.name + "\r\n")
		require.NoError(t, err)
		r, err := read(t, text)
		if c.flag != "" {
			require.ErrorContains(t, err, "-roster-encoding gbk")
			r, err = readAs(t, text, c.flag)
		}
		require.NoError(t, err)
		require.Equal(t, c.name+" (1)", r.students[0].String())
	}
}

func TestRostersAsExcelSavesThem(t *testing.T) {
	for text, want := range map[string]string{
		"\uFEFFStudent ID,Name\r\n007,\"Doe, Jane\"\r\n,\r\n": "Doe, Jane (007)",
		"id,name\n7.0,Ann":                                             "Ann (7)",
		"sep=;\nName;ID\nDoe, Jane;'007":                               "Doe, Jane (007)",
		"Class of 2024\n\nid,name\n=\"007\",Robert \"Bob\" Li":         `Robert "Bob" Li (007)`,
		"First name,Surname,Email\nJane,Doe,j@example.com":             "Jane Doe (j@example.com)",
		"学号\t姓名\r\n2021001\t张三\r\n":                                    "张三 (2021001)",
		"id,name,section\n1,Ann,Monday\n1,Ann,Friday\nid,name,section": "Ann (1)",
	} {
		r := mustRead(t, text)
		require.Len(t, r.students, 1, text)
		require.Equal(t, want, r.students[0].String())
	}
	for text, want := range map[string]string{
		"1,Ann\n2,Bob":                "no row is a header",
		"Identifier,Grade\nTotal,1":   `line 2: "Total" is no participant`,
		"id,name":                     "no students",
		"id,name\n2.02E+11,Ann":       "line 2: a spreadsheet has rounded",
		"id,name\n1,Ann\n01,Bob":      "lines 2 and 3 have the same ID",
		"id,name\n1,\"Ann\n2,Bob":     "quoted-field",
		"name,id\nDoe, Jane,1":        "line 2 has more cells",
		"PK\x03\x04 a workbook, name": "save it as CSV",
	} {
		_, err := read(t, text)
		require.ErrorContains(t, err, want, text)
	}
}

func TestTotalsAreNoStudents(t *testing.T) {
	const text = "id,name,quiz\n1001,Total,3\nTotal:,1,3\n,Average,3\n合计,,3\n"
	r := mustRead(t, text)
	require.Len(t, r.students, 1)
	b := book(map[string]handin.Sender{"1001": {}})
	require.Equal(t, "id,name,quiz,raft\n1001,Total,3,10\nTotal:,1,3,\n,Average,3,\n合计,,3,\n",
		strings.TrimPrefix(uploaded(t, r, b, ""), "\uFEFF"))
}

// book returns 10 of 20 points for each submission.
func book(senders map[string]handin.Sender) grade.Gradebook {
	b := grade.Gradebook{Senders: senders}
	for name := range senders {
		b.Reports = append(b.Reports,
			&grade.Report{Submission: name, Lab: "raft", Points: 10, MaxPoints: 20})
	}
	return b
}

func TestNobodyIsMatchedInDoubt(t *testing.T) {
	r := mustRead(t, "id,name\n2,Ann Lee\n02021001,Li Wei\n2021002,Li Wei\n2021003,Li Wei Ming\n"+
		"2021004,张三\n2021005,José Díaz")
	for name, want := range map[string]string{
		"2021001_lab2.zip":    "02021001",
		"li_wei_2021002":      "2021002",
		"2021004张三":           "2021004",
		"diaz-jose.tar.gz":    "2021005",
		"2":                   "2",
		"li_wei_ming_lab":     "2021003taken for Li Wei Ming (2021003) by a part of its name",
		"WeiLi":               "may be from Li Wei (02021001) or Li Wei (2021002)",
		"2021004_ann_lee.zip": "may be from Ann Lee (2) or 张三 (2021004)",
		"bob_lab2":            "matches nobody on the roster",
		"20210011":            "matches nobody on the roster",
	} {
		b := book(map[string]handin.Sender{name: {}})
		r.Assign(&b)
		author := b.Authors[name]
		require.Equal(t, want, author.ID+author.Remark, name)
		require.Equal(t, author.ID == "", author.IsUnknown)
	}

	b := book(map[string]handin.Sender{"2021004": {}, "张三.zip": {},
		"x": {System: handin.Moodle, ID: "2", Name: "José Díaz"}})
	r.Assign(&b)
	var csv strings.Builder
	require.NoError(t, export.CSV(&csv, b))
	for _, row := range []string{",remark,submission,id,name", "x,raft,10,20,,x,2021005,José Díaz",
		"another submission may also be from 张三 (2021004),张三.zip,,",
		"Li Wei,,,,no submission,,'02021001,Li Wei",
		"张三,,,,no submission that is clearly the one to grade,,2021004,张三"} {
		require.Contains(t, csv.String(), row+"\r\n")
	}
}

func TestNumbersOfCanvasAreNoStudentIDs(t *testing.T) {
	r := mustRead(t, "id,name\n1001,Li Wei")
	for name, known := range map[string]bool{"li_1001_2_raft.zip": true,
		"lab_1001_2_li_wei.zip": true, "doejane_1001_9_raft.zip": false,
		"doejane_7_1001_raft.zip": false} {
		parts := strings.Split(name, "_")
		b := book(map[string]handin.Sender{
			name: {System: handin.Canvas, Name: parts[0], ID: parts[1]}})
		r.Assign(&b)
		require.Equal(t, known, !b.Authors[name].IsUnknown, name)
	}
}

func uploaded(t *testing.T, r *Roster, b grade.Gradebook, column string) string {
	u, err := r.Upload(b, column)
	require.NoError(t, err)
	var text strings.Builder
	require.NoError(t, u.Write(&text))
	return strings.ReplaceAll(text.String(), "\r\n", "\n")
}

func TestUploadToCanvas(t *testing.T) {
	r := mustRead(t, `Student;ID;SIS User ID;SIS Login ID;Section;Lab 2 (7);Lab 3 (8);Current Score
;;;;;Manual Posting;;
    Points Possible;;;;;5,00;1.000,00;(read only)
=Doe, Jane;101;007;jd;A;5,00;;
Li, Wei;102;008;lw;A;;EX;
Li, Wei;103;009;lw2;B;;80,00;
`)
	canvas := func(id string) handin.Sender {
		return handin.Sender{System: handin.Canvas, ID: id, Name: "liwei"}
	}
	b := book(map[string]handin.Sender{"a": canvas("101"), "b": canvas("102"), "c": canvas("999")})
	require.Equal(t, "Student,ID,Section,Lab 3 (8)\n\"=Doe, Jane\",101,A,500\n",
		uploaded(t, r, b, "lab 3"))
	require.Contains(t, uploaded(t, r, b, ""), "Section,raft\nPoints Possible,,,20\n")
	r.Assign(&b)
	require.Contains(t, b.Authors["a"].Remark, "by its ID, not its name")
	require.True(t, b.Authors["c"].IsUnknown)
	_, err := r.GradeColumn("Lab 4")
	require.ErrorContains(t, err, `0 columns of the roster are called "Lab 4"`)

	b.Reports[0].Year, b.Reports[1].Year = 2020, 2024
	_, err = r.Upload(b, "")
	require.ErrorContains(t, err, "pass -year")
}

func TestUploadToMoodle(t *testing.T) {
	const header = "Identifier,Full name,Group,Grade,Maximum Grade,Last modified (grade)"
	r := mustRead(t, header+`,Feedback comments
Participant 7,Ann Lee,,,100.00,-,- good
Participant 8,Bob Ng,Blue,,100.00,-,
Participant 9,Eve Wu,Blue,,100.00,-,
Participant 10,Tom O'Hara,,,100.00,-,
`)
	moodle := func(name, id string) handin.Sender {
		return handin.Sender{System: handin.Moodle, ID: id, Name: name}
	}
	b := book(map[string]handin.Sender{"a": moodle("Blue", "7"), "b": moodle("Tom OHara", "10"),
		"c": moodle("Red", "7")})
	require.Equal(t, header+"\nParticipant 8,Bob Ng,Blue,50,100.00,-\n"+
		"Participant 9,Eve Wu,Blue,50,100.00,-\nParticipant 10,Tom O'Hara,,50,100.00,-\n",
		uploaded(t, r, b, ""))

	r = mustRead(t, "标识符,全名,状态,成绩,最高分,可更改,最后修改\n参与者7,张三,已提交,,20,是,-")
	b = book(map[string]handin.Sender{"a": moodle("张三", "7")})
	require.Contains(t, uploaded(t, r, b, "成绩"), "\n参与者7,张三,已提交,10,20,是,-\n")
	b.Reports[0].UndecidedPoints = 1
	require.NotContains(t, uploaded(t, r, b, "成绩"), "张三")
}

func TestUploadOfAPlainRosterChangesNoOtherCell(t *testing.T) {
	rows := []string{"id,name,penalty,note", "007,Ann,-5,+49 30 1234", "'008,@Bob,2.0,a;-b",
		`9,Eve ,=1+1," two` + "\n" + `lines"`, "007,Ann,,Friday", ",,-5,in all"}
	u, err := mustRead(t, strings.Join(rows, "\n")).Upload(
		book(map[string]handin.Sender{"ann": {}}), "=lab")
	require.NoError(t, err)
	want := "\uFEFF"
	for i, added := range []string{"'=lab", "10", "", "", "10", ""} {
		want += rows[i] + "," + added + "\r\n"
	}
	var got strings.Builder
	require.NoError(t, u.Write(&got))
	require.Equal(t, want, got.String())
}

func TestOnlyColumnsForPointsAreOffered(t *testing.T) {
	for text, want := range map[string]string{
		"Student,ID,SIS User ID,SIS Login ID,Integration ID,Section,Notes,Name (8),Final Score\n" +
			"Points Possible,,,,,,,20,(read only)\nAnn,1,007,ann,9,A,,,3": "Name (8)",
		"Student,ID,SIS Login ID,Section,Lab (8),Final Score\nAnn,1,ann,A,,3":     "Lab (8)",
		"Identifier,Full name,Status,Grade,Maximum Grade\nParticipant 7,Ann,,,20": "Grade",
		"标识符,全名,编号,状态,成绩,最高分,可更改,最后修改\n" +
			"参与者7,张三,1,已提交,,20,是,-": "成绩",
		"学号,First name,Surname,Email,Group,Section,Lab\n1,Ann,Lee,a@b,2,3,": "Lab",
	} {
		r := mustRead(t, text)
		for _, title := range r.header.cells {
			if _, err := r.GradeColumn(title); title == want {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, "takes no points", title)
				require.ErrorContains(t, err, `-column names one of ["`+want+`"]`)
			}
		}
	}
}

func TestUploadOfOnePartWarns(t *testing.T) {
	r, b := mustRead(t, "id,name\n007,Ann"), book(map[string]handin.Sender{"ann": {}})
	b.Reports[0].Parts = []grade.PartReport{{Part: "2A", CourseName: "3A"}}
	u, err := r.Upload(b, "Lab 3")
	require.NoError(t, err)
	require.NotContains(t, u.Summary, "Warning")
	b.Reports[0].ExcludedParts = []string{"3B", "3C"}
	u, err = r.Upload(b, "Lab 3")
	require.NoError(t, err)
	require.Contains(t, u.Summary,
		`part 3A alone makes the whole grade in "Lab 3", since -part has left out 3B, 3C`)
}
