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

// This file locates the source lines quoted by a failure report in the user's files.

// A sourceFile is a file of the user's code.
type sourceFile struct {
	path  string // slash-separated, relative to the directory that was searched
	lines []string
}

// addEarlierLabNote adds a note if the source line suspected of causing a failure belongs to one
// of the learner's earlier labs. The module contains only a copy of that lab, so the note explains
// how to bring a fix into the copy.
func addEarlierLabNote(f runner.FailedSeed) {
	blamedLine, _ := runner.BlamedLine(&f.Report().Failure)
	file, ok := findSourceFile(filepath.Join(f.Tally.Job.Binary.Dir, course.EarlierLabsDir),
		blamedLine)
	if !ok {
		return
	}
	if lab, _, ok := strings.Cut(file.path, "/"); ok {
		f.OriginNote = contract.Say("%s:%d is in your earlier lab %s. If you "+
			"fix it in that module,\nlab new -update -from DIR brings the fix here.",
			course.EarlierLabsDir+"/"+file.path, blamedLine.Line, lab)
	}
}

// addSurroundingLines adds the previous and the next source line to each quoted line. It reads the
// source files below dir.
func addSurroundingLines(quotes []playpage.CodeQuote, dir string) {
	for _, quote := range quotes {
		for i := range quote.Lines {
			line := &quote.Lines[i]
			quoted := contract.SourceLine{File: line.File, Line: line.Number, Code: line.Code}
			file, ok := findSourceFile(dir, quoted)
			if !ok {
				continue
			}

			index := line.Number - 1
			line.Before = file.lines[max(0, index-1):index]
			line.Code = file.lines[index]
			line.After = file.lines[index+1 : min(len(file.lines), index+2)]
		}
	}
}

// findSourceFile returns the file below dir that contains a quoted line. A quote gives only the
// base name of its file, so the text of the line must match too. findSourceFile returns false
// unless exactly one file matches. dir need not exist.
func findSourceFile(dir string, quoted contract.SourceLine) (sourceFile, bool) {
	tree := os.DirFS(dir)
	var matches []sourceFile
	_ = fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || entry.Name() != path.Base(quoted.File) {
			return nil
		}
		content, err := fs.ReadFile(tree, name)
		if err != nil {
			return nil // An unreadable file is not a match.
		}

		lines := strings.Split(strings.ReplaceAll(string(content), "\r\n", "\n"), "\n")
		hasLine := 1 <= quoted.Line && quoted.Line <= len(lines)
		if hasLine && matchesQuote(lines[quoted.Line-1], quoted.Code) {
			matches = append(matches, sourceFile{path: name, lines: lines})
		}
		return nil
	})

	if len(matches) != 1 {
		return sourceFile{}, false
	}
	return matches[0], true
}

// matchesQuote reports whether a source line and a quote begin with the same text, ignoring white
// space. Their ends can differ, because a quote may be truncated or may span several lines.
func matchesQuote(line, quote string) bool {
	const (
		minPrefix = 2 // A lone brace would match in too many files.
		maxPrefix = 20
	)
	line = strings.Join(strings.Fields(line), "")
	quote = strings.Join(strings.Fields(quote), "")
	n := min(len(line), len(quote), maxPrefix)
	return n >= minPrefix && line[:n] == quote[:n]
}
