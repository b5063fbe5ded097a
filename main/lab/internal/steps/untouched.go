package steps

import (
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/skeleton"
)

// Untouched reports whether the Go files of a module are still those of its skeleton, but for
// comments and layout.
func Untouched(dir, lab string) bool {
	entries, _ := os.ReadDir(dir)
	found := false
	for _, e := range entries {
		name := e.Name()
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil || !slices.Equal(tokens(text), tokens(skeleton.File(lab, name))) {
				return false
			}
			found = true
		}
	}
	return found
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
