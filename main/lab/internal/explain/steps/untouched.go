package steps

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/learn/skeleton"
)

// Untouched reports whether the Go files of a module are still those of its skeleton, but for
// comments and layout.
func Untouched(dir, lab string) bool {
	module := os.DirFS(dir)
	untouched := false
	_ = fs.WalkDir(module, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case e.IsDir() && ((name != "." && e.Name()[0] == '.') || name == course.Earlier):
			return fs.SkipDir
		case strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
			text, err := fs.ReadFile(module, name)
			untouched = err == nil && slices.EqualFunc(tokens(text),
				tokens(skeleton.File(lab, name)), func(is, was string) bool {
					return is == was || strings.Contains(is, "/"+course.Earlier+"/") // an import
				})
			if !untouched {
				return fs.SkipAll
			}
		}
		return nil
	})
	return untouched
}

// tokens returns those of a Go file, without its comments.
func tokens(text []byte) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		all = append(all, kind.String()+literal)
	}
	return all
}
