package grader

import (
	"encoding/json"
	"html"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// Tests run in a temporary copy of a submission, so their output contains paths that no longer
// exist after grading. This file rewrites those paths, either for the teacher's machine or for the
// student's. In commands, the placeholder DIR stands for the directory of the student's code.

const separator = string(filepath.Separator)

// localizePaths replaces the temporary paths in text by permanent paths on this machine. It also
// fills in DIR where possible.
func (a *attempt) localizePaths(text string) string {
	var pairs []string
	replace := func(from, to string) { pairs = append(pairs, from, to) }

	submissionArg := shell.Path(a.originalPath())
	if a.entry.IsTransient { // The submission has no path that a command could refer to.
		submissionArg = "DIR"
	}
	for _, file := range a.caseFiles {
		command := "lab replay " + shell.Path(a.savedArtifactPath(file))
		if a.FeedbackRoot != "" { // Otherwise the case file names the code.
			command += " -code " + submissionArg
		}
		replace("lab replay "+shell.Path(file), command)
	}
	replace(a.artifactDir(), a.savedArtifactDir())

	hasOriginalLayout := a.files != nil && !a.files.LayoutChanged && !a.entry.IsTransient
	if hasOriginalLayout {
		codeArg := shell.Path(filepath.Join(a.originalPath(), a.code.Dir))
		replace(" -code DIR", " -code "+codeArg)
		replace("go -C DIR ", "go -C "+codeArg+" ")
	} else {
		replace(" -code DIR", " -code "+submissionArg)
	}

	// Stack traces use forward slashes even on Windows.
	replace(filepath.ToSlash(a.copyDir()), filepath.ToSlash(a.originalPath()))
	replace(a.copyDir(), a.originalPath())
	replace(a.scratch+separator, "")
	return strings.NewReplacer(pairs...).Replace(text)
}

// savedArtifactPaths returns a replacer that gives artifacts their saved paths in plain text, JSON
// and HTML.
func (a *attempt) savedArtifactPaths() *strings.Replacer {
	var pairs []string
	saved := escapedForms(a.savedArtifactDir())
	for i, temporary := range escapedForms(a.artifactDir()) {
		pairs = append(pairs, temporary, saved[i])
	}
	return strings.NewReplacer(pairs...)
}

// portablePaths returns a replacer that removes this machine's paths from plain text, JSON and
// HTML. Source files become relative to the submission, and traces to the feedback folder.
func (a *attempt) portablePaths() *strings.Replacer {
	var pairs []string
	replace := func(from, to string) {
		for _, form := range escapedForms(from) {
			pairs = append(pairs, form, to)
		}
	}

	for _, file := range a.caseFiles {
		relative := filepath.ToSlash(strings.TrimPrefix(file, a.artifactDir()+separator))
		replace("lab replay "+shell.Path(file), "lab replay "+relative+" -code DIR")
	}
	for _, dir := range []string{a.artifactDir(), a.copyDir(), a.scratch} {
		replace(dir+separator, "")
		replace(dir, ".")
	}
	replace(a.goRoot+separator, "GOROOT/")
	replace(a.goModCache+separator, "GOMODCACHE/")
	replace(a.LibraryDir+separator, suites.Module+"/")
	replace("replaced by "+a.LibraryDir, "replaced by lab's own")

	// A build may reach GOROOT through a link in the lab command's cache directory.
	if cache, err := gotool.CacheDir(); err == nil {
		replace(cache+separator, "")
	}
	return strings.NewReplacer(pairs...)
}

// escapedForms returns the forms that a text with paths can take in plain text, HTML and JSON,
// both with native separators and with forward slashes.
func escapedForms(text string) []string {
	var forms []string
	for _, plain := range []string{text, filepath.ToSlash(text)} {
		inHTML := html.EscapeString(plain)
		inTemplate := strings.ReplaceAll(inHTML, "+", "&#43;") // html/template also escapes "+".
		forms = append(forms, plain, inHTML, inTemplate)
		for _, escapeHTML := range []bool{false, true} {
			forms = append(forms, escapeJSON(plain, escapeHTML))
		}
	}
	return forms
}

// escapeJSON returns text as it appears between the quotes of a JSON string.
func escapeJSON(text string, escapeHTML bool) string {
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(escapeHTML)
	_ = encoder.Encode(text) // Encoding a string cannot fail.
	return strings.TrimSuffix(strings.TrimPrefix(quoted.String(), `"`), "\"\n")
}
