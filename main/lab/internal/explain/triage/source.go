package triage

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/run/runner"
)

// addEarlier says so if the act of a failure is in the copy of one of the learner's earlier labs.
func addEarlier(f runner.FailedSeed) {
	act, _ := runner.ActOf(&f.Report().Failure)
	name, _ := findLine(filepath.Join(f.Tally.Job.Binary.Dir, course.Earlier), act)
	if lab, _, found := strings.Cut(name, "/"); found {
		f.Origin = contract.Say("%s:%d is in your earlier lab %s. If you "+
			"fix it in that module,\nlab new -update -from DIR brings the fix here.",
			course.Earlier+"/"+name, act.Line, lab)
	}
}

// addContext gives quoted lines their neighbours.
func addContext(quotes []playpage.Quote, dir string) {
	for _, q := range quotes {
		for i := range q.Lines {
			l := &q.Lines[i]
			quoted := contract.SourceLine{File: l.File, Line: l.Number, Code: l.Code}
			_, all := findLine(dir, quoted)
			if k := l.Number - 1; all != nil {
				l.Before = all[max(0, k-1):k]
				l.Code = all[k]
				l.After = all[k+1 : min(len(all), k+2)]
			}
		}
	}
}

// findLine returns the name and the lines of the file below dir that has a quoted line. A quote
// has only the name of its file, so exactly one file of that name must have its text in that line.
func findLine(dir string, l contract.SourceLine) (file string, lines []string) {
	code := os.DirFS(dir)
	found := 0
	_ = fs.WalkDir(code, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || d.Name() != path.Base(l.File) {
			return nil // dir need not exist
		}
		text, _ := fs.ReadFile(code, name)
		all := strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n")
		if 0 < l.Line && l.Line <= len(all) && beginAlike(all[l.Line-1], l.Code) {
			file = name
			lines = all
			found = found + 1
		}
		return nil
	})
	if found != 1 {
		return "", nil
	}
	return file, lines
}

// beginAlike reports whether a line of a file is the one of a quote, which may be longer or cut.
func beginAlike(line, quote string) bool {
	line = strings.Join(strings.Fields(line), "")
	quote = strings.Join(strings.Fields(quote), "")
	n := min(len(line), len(quote), 20)
	return n > 1 && line[:n] == quote[:n]
}
