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

// Untouched reports whether the module in dir still contains only the skeleton (starter code) that
// "lab new" wrote for lab. It ignores tests, comments and formatting.
func Untouched(dir, lab string) bool {
	module := os.DirFS(dir)
	files := listSourceFiles(module)
	for _, name := range files {
		source, err := fs.ReadFile(module, name)
		if err != nil || !matchesSkeleton(source, skeleton.File(lab, name)) {
			return false
		}
	}
	return len(files) > 0
}

// listSourceFiles returns the Go files of a module, without its tests. It skips hidden
// directories, unreadable directories, and the copy of the learner's earlier labs.
func listSourceFiles(module fs.FS) []string {
	var files []string
	_ = fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		isHidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		if entry.IsDir() && (isHidden || name == course.EarlierLabsDir) {
			return fs.SkipDir
		}
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			files = append(files, name)
		}
		return nil
	})
	return files
}

// matchesSkeleton reports whether source has the same tokens as the skeleton's original file.
// Imports of the learner's earlier labs may differ, because "lab new -from" rewrites them.
func matchesSkeleton(source, original []byte) bool {
	return slices.EqualFunc(tokenize(source), tokenize(original), func(got, want string) bool {
		importsEarlierLab := strings.Contains(got, "/"+course.EarlierLabsDir+"/")
		return got == want || importsEarlierLab
	})
}

// tokenize returns the tokens of a Go file, without its comments.
func tokenize(source []byte) []string {
	file := token.NewFileSet().AddFile("", -1, len(source))
	var s scanner.Scanner
	s.Init(file, source, nil, 0)

	var tokens []string
	for {
		_, kind, literal := s.Scan()
		if kind == token.EOF {
			return tokens
		}
		tokens = append(tokens, kind.String()+literal)
	}
}
