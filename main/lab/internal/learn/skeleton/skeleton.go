// Package skeleton starts a module for somebody who wants to do a lab: the types and signatures
// that its tests need, without the solution, and the assignment, which is also a page of the site.
package skeleton

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/lang/translation"
)

// Each lab is a directory. Its files end in .txt, so that Go does not take them for this module's.
//
//go:embed labs protocol failures*.md skeleton.words
var files embed.FS

// Protocol stands in the place of a lab for a protocol of the user's own. Its skeleton has a test,
// but no assignment.
const Protocol = "protocol"

// Choices lists what lab new can begin.
func Choices() []string { return append(Labs(), Protocol) }

// Labs lists the labs that there is a skeleton for.
func Labs() (names []string) {
	entries, _ := fs.ReadDir(files, "labs") // embedded, so it can't fail
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// Test returns the file that runs the tests of a lab.
func Test(lab string) ([]byte, error) {
	return fs.ReadFile(files, path.Join("labs", lab, lab+"_test.go.txt"))
}

// File returns the text of a file of a lab, nil if it has none of that name.
func File(lab, name string) []byte {
	text, _ := fs.ReadFile(files, path.Join("labs", lab, name+".txt"))
	return text
}

// Code returns the text of all Go files of a lab.
func Code(lab string) (code string) {
	texts, _ := read(lab, words.English) // an unknown lab has none
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		if path.Ext(name) == ".go" {
			code += string(texts[name])
		}
	}
	return code
}

// Write writes the skeleton of a lab to dir, which must be new or empty. Kit is the directory of
// this module's source, and given is as for [Carried].
func Write(lab, dir, kit string, given ...string) error {
	return WriteIn(words.English, lab, dir, kit, given...)
}

// WriteIn is like [Write]. In Chinese, the comments and [Page] are Chinese, and the module
// remembers it.
func WriteIn(lang words.Language, lab, dir, kit string, given ...string) error {
	if err := RequireFresh(dir); err != nil {
		return err
	}
	kit, err := filepath.Abs(kit)
	if err != nil {
		return err
	}
	if !slices.Contains(Choices(), lab) {
		return fmt.Errorf("no skeleton for %q", lab)
	}
	texts, err := read(lab, lang)
	if err != nil {
		return err
	}
	if lang == words.Chinese {
		texts[LanguageFile] = []byte(lang + "\n")
	}
	newer := false
	for _, text := range texts {
		newer = newer || usesNewer(text)
	}
	if lab != Protocol {
		if err := addPages(texts, lab, kit, lang, given); err != nil {
			return err
		}
	}
	if texts["go.mod"], err = goMod(lab, kit, newer); err != nil {
		return err
	}
	if texts["go.sum"], err = os.ReadFile(filepath.Join(kit, "go.sum")); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if page := filepath.Join(dir, Page); texts[Page] != nil {
		err := os.Rename(page, filepath.Join(dir, OldPage))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for name, text := range texts {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// ofFreshClone matches what a new repository or folder has before anybody works in it.
var ofFreshClone = regexp.MustCompile(
	`^(\.git(ignore|attributes)?|\.DS_Store|\.idea|\.vscode|Thumbs\.db|desktop\.ini|LICENSE.*|` +
		`README\.md)$`)

// OldPage is the name that the README of a fresh clone gets, since the assignment takes its place.
const OldPage = "README.old.md"

// RequireFresh returns an error unless a directory is new, empty, or a fresh clone.
func RequireFresh(dir string) error {
	dir = filepath.Clean(dir) // as for the files in it: "" and "none/.." are the working directory
	old, err := os.ReadDir(dir)
	for _, e := range old {
		if !ofFreshClone.MatchString(e.Name()) {
			return fmt.Errorf("%s is not empty: it has %s", dir, e.Name())
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// LabOf returns the lab that a module was begun for, "" if there is no telling or it is no lab.
func LabOf(module string) string {
	if lab := ChoiceOf(module); lab != Protocol {
		return lab
	}
	return ""
}

// ChoiceOf is like [LabOf], but may also return [Protocol].
func ChoiceOf(module string) string {
	if lab := home.Handout(filepath.Join(module, home.Carried)); lab != "" {
		return lab
	}
	for _, lab := range Labs() {
		if _, err := os.Stat(filepath.Join(module, lab+"_test.go")); err != nil {
			continue
		}
		code, _ := os.ReadFile(filepath.Join(module, "raft.go"))
		if lab == "raft" && usesNewer(code) {
			return "raft1"
		}
		return lab
	}
	return ""
}

// usesNewer reports whether code imports the module of the newer labs.
func usesNewer(code []byte) bool { return bytes.Contains(code, []byte(`"`+suites.Newer+`/`)) }

// goMod returns the go.mod of a new module. It has all the requirements of the kit, so that the go
// command has nothing to look up.
func goMod(lab, kit string, newer bool) ([]byte, error) {
	ours, err := os.ReadFile(filepath.Join(kit, "go.mod"))
	if err != nil {
		return nil, err
	}
	text := bytes.Replace(ours, []byte("module "+suites.Module),
		[]byte("module example.com/"+lab), 1)
	return fmt.Appendf(text, "%s\ntool %s/main/lab\n", Requirements(kit, newer),
		suites.Module), nil
}

// read returns the files of a lab by name, without its pages. The Raft of 2025 has other types than
// that of 2022, and the same pages and tests.
func read(lab string, lang words.Language) (map[string][]byte, error) {
	dir := path.Join("labs", lab)
	if lab == Protocol {
		dir = Protocol
	}
	names, err := fs.Glob(files, path.Join(dir, "*.txt"))
	if err != nil {
		return nil, err
	}
	if lab == "raft1" {
		names = append(names, "labs/raft/raft_test.go.txt")
	}
	texts := map[string][]byte{}
	for _, from := range names {
		name := strings.TrimSuffix(path.Base(from), ".txt")
		if path.Ext(name) == ".md" || translation.IsChinese(name) {
			continue
		}
		text, err := fs.ReadFile(files, from)
		if err == nil && lang == words.Chinese && path.Ext(name) == ".go" {
			text, err = translation.ChineseCode(files, from)
		}
		if err != nil {
			return nil, err
		}
		texts[name] = []byte(Renumber(lab, string(text)))
	}
	if lab != Protocol {
		texts[namesFile], err = testNames(lab)
	}
	return texts, err
}

// SuiteOf returns the lab whose suite, assignment and tour a lab of lab new has.
func SuiteOf(lab string) string {
	if lab == "raft1" {
		return "raft"
	}
	return lab
}

// Requirements returns the lines of a go.mod that require this module from the directory kit, and
// that of the newer labs if they are needed.
func Requirements(kit string, newer bool) string {
	text := ""
	for _, m := range []struct{ path, dir string }{{suites.Module, "."},
		{suites.Newer, suites.NewerDir}} {
		if newer || m.path == suites.Module {
			text += fmt.Sprintf("\nrequire %s v0.0.0\n\nreplace %[1]s => %q\n", m.path,
				filepath.ToSlash(filepath.Join(kit, m.dir)))
		}
	}
	return text
}
