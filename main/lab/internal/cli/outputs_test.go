package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/atomicfile"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/gradescope"
)

func TestNoOutputOverwritesAnInput(t *testing.T) {
	a, b, _ := traces(t)
	dir := t.TempDir()
	files := map[string]string{"class/ann/raft.go": "package raft", "class/ann/notes": "mine",
		"class/bob.zip": "PK", "parts": string(grade.DefaultYAML), "roster": "name,id\nAnn,1\n"}
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	for _, c := range []struct{ args, want string }{
		{"diff " + a + " " + b + " -o " + b, "is the second trace itself"},
		{"view " + a + " -o @class/ann/raft.go", "it is Go code"},
		{"gradescope raft -parts @parts -o @class/../parts", "is the file of -parts itself"},
		{"grade raft @class/ann -parts @parts -gradescope @parts", "is the file of -parts itself"},
		{"grade raft @class/ann -csv @class/ann/raft.go", "it is part of the code"},
		{"grade raft @class/ann -junit @class/ann/notes", "it is part of the code"},
		{"grade raft @class/ann -o @class -csv @class/ann/raft.txt", "is named twice"},
		{"grade -class @class -html @class/bob.zip", "it is part of the class"},
		{"grade -class @class -result @new -csv @class/../new", "is the file of -result itself"},
		{"grade -class @class -roster @roster -csv @./roster", "is the roster itself"},
	} {
		args := strings.Fields(strings.ReplaceAll(c.args, "@", dir+"/"))
		_, errOut := lab(t, command.CannotRun, args...)
		require.Contains(t, errOut, c.want, c.args)
		for name, want := range files {
			text, err := os.ReadFile(filepath.Join(dir, name))
			require.NoError(t, err)
			require.Equal(t, want, string(text), c.args)
		}
	}
}

func TestEarlierExportsInTheClassAreReplaced(t *testing.T) {
	for name, roster := range map[string]string{
		"quoted":     "\ufeff\"name\",id\nAnn,1\n",
		"GBK":        "\xd0\xd5\xc3\xfb,\xd1\xa7\xba\xc5\nAnn,1\n",
		"UTF-16":     "\xff\xfei\x00d\x00\n\x001\x00\n\x00",
		"a title":    "Spring term\nname;id\nAnn;1\n",
		"empty cell": ",name,id\n1,Ann,1\n",
		"Canvas":     "LastName,FirstName,ID,SIS Login ID,Section\nLi,Ann,1,ann,A\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile("roster", []byte(roster), 0o644))
			o := gradeCommand{gradeOptions: gradeOptions{classPath: ".", gradescopeFile: "e",
				exporter: gradeExporter{csvFile: "a", junitFile: "b",
					htmlFile: "c", uploadFile: "d", rosterFile: "roster"}}}
			if name == "GBK" {
				require.ErrorContains(t, o.checkFiles(), "-roster-encoding gbk")
				require.NoError(t, o.exporter.rosterEncoding.Set("gbk"))
			}
			require.NoError(t, o.checkFiles())
			book := grade.Gradebook{
				Reports: []*grade.Report{{Submission: "ann", Lab: "raft", MaxPoints: 1}}}
			o.exporter.matchStudents(&book)
			require.NoError(t, o.exporter.writeFiles(book, io.Discard))
			require.NoError(t, atomicfile.Replace("e", gradescope.ResultsOf(book, "", nil).Write))
			require.NoError(t, o.checkFiles())

			require.NoError(t, os.WriteFile("d", []byte("My name is Ann."), 0o644))
			require.ErrorContains(t, o.checkFiles(), "it is part of the class")
		})
	}
}
