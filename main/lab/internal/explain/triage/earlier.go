package triage

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/run/runner"
)

// addEarlier says so if the act of a failure is in the copy of one of the learner's earlier labs.
func addEarlier(f runner.FailedSeed) {
	name, line := findAct(f, filepath.Join(f.Tally.Job.Binary.Dir, course.Earlier))
	if lab, _, found := strings.Cut(name, "/"); found {
		f.Origin = contract.Say("%s:%d is in your earlier lab %s. If you "+
			"fix it in that module,\nlab new -update -from DIR brings the fix here.",
			course.Earlier+"/"+name, line, lab)
	}
}

// findAct returns the file below dir that has the act of a failure, "" if none has, and its line.
func findAct(f runner.FailedSeed, dir string) (file string, line int) {
	act, _ := runner.ActOf(&f.Report().Failure)
	code := os.DirFS(dir)
	_ = fs.WalkDir(code, ".", func(name string, _ fs.DirEntry, _ error) error { // it may not exist
		if path.Base(name) != path.Base(act.File) {
			return nil
		}
		text, _ := fs.ReadFile(code, name)
		lines := strings.Split(string(text), "\n")
		if act.Line < 1 || act.Line > len(lines) || !beginAlike(lines[act.Line-1], act.Code) {
			return nil
		}
		file = name
		return fs.SkipAll
	})
	return file, act.Line
}

// beginAlike reports whether a line of a file is the one of a quote, which may be longer or cut.
func beginAlike(line, quote string) bool {
	line, quote = strings.Join(strings.Fields(line), ""), strings.Join(strings.Fields(quote), "")
	n := min(len(line), len(quote), 20)
	return n > 1 && line[:n] == quote[:n]
}
