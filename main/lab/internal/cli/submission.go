package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/skeleton"
	"6.824/main/lab/internal/suites"
)

// A submission is somebody's code: a repository of the course, or a module that lab new has begun.
type submission struct {
	name string       // its directory, as it was given
	dir  string       // the same, absolute
	own  string       // the lab of such a module, "" for a repository
	repo *course.Repo // nil for a module
	note string       // about the build of the lab that is being graded
}

// openSubmission finds out what a directory has.
func openSubmission(name string) (*submission, error) {
	dir, err := filepath.Abs(name)
	if err != nil {
		return nil, err
	}
	s := &submission{name: name, dir: dir}
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
		s.own = labOf(dir)
	}
	if s.own == "" {
		s.repo, err = course.Open(dir)
	}
	return s, err
}

var packageLine = regexp.MustCompile(`(?m)^package (\w+)`)

// labOf returns the lab whose package is in a directory, "" if there is none.
func labOf(dir string) string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		if m := packageLine.FindSubmatch(text); m != nil &&
			slices.Contains(grade.Labs(), string(m[1])) {
			return string(m[1])
		}
	}
	return ""
}

// labs lists the labs that the submission has a package for.
func (s *submission) labs() (all []string) {
	for _, lab := range grade.Labs() {
		if lab == s.own || s.repo != nil && course.Has(lab) && s.repo.Dir(lab) != "" {
			all = append(all, lab)
		}
	}
	return all
}

// open builds the tests of a lab for the submission.
func (h *house) openSubmitted(ctx context.Context, s *submission, lab string,
	race bool) (*opened, error) {
	if s.own == "" {
		all, err := h.openCourse(ctx, s.repo, []string{lab}, gotool.BuildOptions{Race: race})
		if err != nil {
			return nil, err
		}
		return all[0], nil
	}
	if s.own != lab {
		return nil, fmt.Errorf("it has no %s, but %s", lab, s.own)
	}
	overlay, err := h.adopt(s)
	if err != nil {
		return nil, err
	}
	return h.build(ctx, 0, suites.Suite{Name: lab, ImportPath: s.module(), Dir: s.dir},
		gotool.BuildOptions{Race: race, Overlay: overlay})
}

var moduleLine = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)

// module returns the path of the submission's module.
func (s *submission) module() string {
	text, _ := os.ReadFile(filepath.Join(s.dir, "go.mod"))
	if m := moduleLine.FindSubmatch(text); m != nil {
		return string(m[1])
	}
	return "." // the go command will say what is wrong
}

// adopt lets the go command see a module with our tests instead of its own, and with this tree
// instead of the one that it was written for. Nothing in the module is changed. adopt returns the
// file for go build -overlay.
func (h *house) adopt(s *submission) (overlay string, err error) {
	test, err := skeleton.Test(s.own)
	if err != nil {
		return "", err
	}
	mod, err := os.ReadFile(filepath.Join(s.dir, "go.mod"))
	if err != nil {
		return "", err
	}
	theirs, _ := os.ReadFile(filepath.Join(s.dir, "go.sum")) // there may be none
	kit := h.catalog.Labs[0].Root
	ours, err := os.ReadFile(filepath.Join(kit, "go.sum"))
	if err != nil {
		return "", err
	}
	newer := bytes.Contains(mod, []byte(suites.Newer+" "))
	mod = append(oldKit.ReplaceAll(mod, nil), skeleton.Requirements(kit, newer)...)
	replace := map[string]string{
		filepath.Join(s.dir, "lab_grade_test.go"): filepath.Join(h.scratch, "lab_grade_test.go"),
	}
	tests, err := filepath.Glob(filepath.Join(s.dir, "*_test.go"))
	for _, file := range tests {
		replace[file] = "" // deleted
	}
	list, e := json.Marshal(map[string]any{"Replace": replace})
	overlay = filepath.Join(h.scratch, "overlay.json")
	for name, text := range map[string][]byte{"lab_grade_test.go": test, "go.mod": mod,
		"go.sum": append(append(theirs, '\n'), ours...), "overlay.json": list} {
		err = errors.Join(err, e, os.WriteFile(filepath.Join(h.scratch, name), text, 0o644))
	}
	h.tool = h.tool.In(s.dir, "GOWORK=off", "GOFLAGS="+strings.TrimSpace(os.Getenv("GOFLAGS")+
		" -mod=mod -modfile="+filepath.Join(h.scratch, "go.mod")))
	return overlay, err
}

// oldKit matches the lines of a go.mod that require our modules, or say where they are.
var oldKit = regexp.MustCompile(`(?m)^\s*((require|replace)\s+)?(` +
	regexp.QuoteMeta(suites.Module) + `|` + regexp.QuoteMeta(suites.Newer) + `)\s.*$`)
