package grader

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

const separator = string(filepath.Separator)

// findGo asks the go command for its directories, which appear in tracebacks.
func (g *Grader) findGo(ctx context.Context) error {
	if g.goDirs != nil {
		return nil
	}
	out, err := g.Tool.Output(ctx, "env", "GOROOT", "GOMODCACHE")
	if err != nil {
		return err
	}
	root, modules, ok := strings.Cut(out, "\n")
	if !ok {
		return fmt.Errorf("go env: no module cache beside %s", root)
	}
	g.goDirs = []string{root, modules}
	return nil
}

// absolute returns a path that is valid in any directory, if possible.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// original returns the folder or archive that was handed in.
func (s *submission) original() string {
	if s.entry.Transient {
		return absolute(s.entry.Name)
	}
	return absolute(s.entry.Path)
}

// folder returns the directory of the feedback.
func (s *submission) folder() string {
	return absolute(filepath.Join(s.Feedback, s.entry.Folder))
}

// evidence returns the directory to which tests write traces, cases and pages.
func (s *submission) evidence() string {
	if s.Feedback == "" {
		return filepath.Join(s.Traces, s.entry.Folder)
	}
	return filepath.Join(s.scratch, "evidence")
}

// local replaces the temporary paths in a text by those that last on this machine.
func (a *attempt) local(text string) string {
	var pairs []string
	code := a.original()
	if a.entry.Transient {
		code = "DIR"
	}
	if a.Feedback != "" {
		for _, file := range a.cases {
			kept := a.folder() + strings.TrimPrefix(file, a.evidence())
			pairs = append(pairs, "lab replay "+shell.Path(file),
				"lab replay "+shell.Path(kept)+" -code "+shell.Path(code))
		}
		pairs = append(pairs, a.evidence(), a.folder())
	}
	if a.copy != nil && !a.copy.Moved && !a.entry.Transient {
		dir := shell.Path(filepath.Join(a.original(), a.code.Dir))
		pairs = append(pairs, " -code DIR", " -code "+dir, "go -C DIR ", "go -C "+dir+" ")
	} else {
		pairs = append(pairs, " -code DIR", " -code "+shell.Path(code))
	}
	// On Windows, tracebacks have slashes.
	pairs = append(pairs, filepath.ToSlash(a.top()), filepath.ToSlash(a.original()))
	return strings.NewReplacer(append(pairs, a.top(), a.original(), a.scratch+separator, "")...).
		Replace(text)
}

// portable returns what removes the paths of this machine from text, JSON and HTML. Those of code
// become relative to the submission, and those of evidence to the folder of the feedback.
func (a *attempt) portable() *strings.Replacer {
	var pairs []string
	replace := func(old, with string) {
		for _, form := range spellings(old) {
			pairs = append(pairs, form, with)
		}
	}
	for _, file := range a.cases {
		rel := filepath.ToSlash(strings.TrimPrefix(file, a.evidence()+separator))
		replace("lab replay "+shell.Path(file), "lab replay "+rel+" -code DIR")
	}
	for _, dir := range []string{a.evidence(), a.top(), a.scratch} {
		replace(dir+separator, "")
		replace(dir, ".")
	}
	replace(a.goDirs[0]+separator, "GOROOT/")
	replace(a.goDirs[1]+separator, "GOMODCACHE/")
	replace(a.Kit+separator, suites.Module+"/")
	replace("replaced by "+a.Kit, "replaced by lab's own")
	if cache, err := gotool.CacheDir(); err == nil { // it may have a link to GOROOT
		replace(cache+separator, "")
	}
	return strings.NewReplacer(pairs...)
}

// spellings returns the ways in which tracebacks, traces and pages write a text.
func spellings(text string) (all []string) {
	for _, text := range []string{text, filepath.ToSlash(text)} {
		page := html.EscapeString(text)
		all = append(all, text, page, strings.ReplaceAll(page, "+", "&#43;"))
		for _, escape := range []bool{false, true} {
			var quoted strings.Builder
			e := json.NewEncoder(&quoted)
			e.SetEscapeHTML(escape)
			_ = e.Encode(text) // a string always works
			all = append(all, strings.TrimSuffix(quoted.String()[1:], "\"\n"))
		}
	}
	return all
}
