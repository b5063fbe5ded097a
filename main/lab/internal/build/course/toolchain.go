package course

import (
	"cmp"
	"fmt"
	"go/scanner"
	"go/version"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
)

// goFiles returns the repository's go.work and go.mod, the one that decides first. They need not
// exist.
func (w *writer) goFiles() []string {
	return []string{workFile(w.repo.root, w.repo.top), modFile(w.repo.root, w.repo.top)}
}

// goVersion returns the newest version of Go that the repository or the kit asks for. Code without
// a go.mod may use all that the installed Go has.
func (w *writer) goVersion() string {
	all := []string{"go1.26"}
	for _, file := range append(w.goFiles(), filepath.Join(w.kit.Dir, "go.mod")) {
		for _, words := range directives(file, "go") {
			all = append(all, "go"+words[0])
		}
	}
	if w.repo.module == "" {
		all = append(all, goenv.Read().Context().ReleaseTags...)
	}
	return slices.MaxFunc(all, version.Compare)
}

// settings returns the repository's directives that count only in a main module.
func (w *writer) settings() (lines string) {
	files := w.goFiles()
	for _, verb := range []string{"toolchain", "godebug"} {
		for _, words := range directives(cmp.Or(files...), verb) {
			// Virtual time needs today's timers, and a grader may be unable to get a toolchain.
			key, _, _ := strings.Cut(words[0], "=")
			if key != "asynctimerchan" && key != "default" &&
				(verb == "godebug" || w.repo.top == "") {
				lines += verb + " " + words[0] + "\n"
			}
		}
	}
	return lines
}

// syntaxError shortens a list of syntax errors to the first one and a count. If the code is for a
// newer Go than lab's parser, the result is no [scanner.Error], since the code may be right.
func (w *writer) syntaxError(err error) error {
	if list, ok := err.(scanner.ErrorList); ok && len(list) > 1 {
		err = fmt.Errorf("%w, and %d more errors", list[0], len(list)-1)
	}
	ours, _, _ := strings.Cut(runtime.Version(), " ")
	if theirs := version.Lang(w.goVersion()); version.Compare(theirs, ours) > 0 {
		return fmt.Errorf("%v\nThis lab was built with %s. If the code is valid in %s, install "+
			"lab again with that version", err, ours, theirs)
	}
	return err
}
