// Package skeleton creates the Go module in which a student solves a lab. The module contains the
// skeleton (the types and function signatures that the tests need, without a solution) and the
// assignment (the instructions, as a README). The package also renders assignments for the
// website.
package skeleton

import (
	"embed"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// files has one directory per lab, below labs. The names of a lab's files have the extra suffix
// .txt, so that the go command does not compile them as part of this module.
//
//go:embed labs protocol service failures*.md skeleton.words
var files embed.FS

// Protocol is the name of the skeleton for a protocol of the user's own design. It can be used in
// place of a lab's name. This skeleton has a test but no assignment.
const Protocol = "protocol"

// Service is the name of the skeleton for a replicated service of the user's own design. Its
// module is that of a [Protocol] with other code, so [Detect] does not tell the two apart.
const Service = "service"

// IsOwnDesign reports whether a skeleton is for the user's own design, and so is not a lab.
func IsOwnDesign(name string) bool { return name == Protocol || name == Service }

// Choices returns the names of all skeletons that the command "lab new" offers.
func Choices() []string { return append(Labs(), Protocol, Service) }

// Labs returns the sorted names of the labs that have a skeleton.
func Labs() []string {
	entries, _ := fs.ReadDir(files, "labs") // reading an embedded directory cannot fail
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// TestSource returns the source of the test file in a lab's skeleton.
func TestSource(lab string) ([]byte, error) {
	return fs.ReadFile(files, path.Join("labs", lab, lab+"_test.go.txt"))
}

// File returns the contents of the named file in a lab's skeleton, or nil if there is no such
// file.
func File(lab, name string) []byte {
	text, _ := fs.ReadFile(files, path.Join("labs", lab, name+".txt"))
	return text
}

// Code returns the concatenated Go files of a lab's skeleton, or "" for an unknown lab.
func Code(lab string) string {
	contents, err := readCodeFiles(lab, words.English)
	if err != nil {
		return ""
	}
	var code strings.Builder
	for _, name := range slices.Sorted(maps.Keys(contents)) {
		if path.Ext(name) == ".go" {
			code.Write(contents[name])
		}
	}
	return code.String()
}

// readCodeFiles returns all files of a skeleton except the assignment, keyed by their names in the
// student's module. The comments in Go files are in lang. For a lab, the result includes the
// generated file names_test.go.
func readCodeFiles(lab string, lang words.Language) (map[string][]byte, error) {
	dir := path.Join("labs", lab)
	if IsOwnDesign(lab) {
		dir = lab
	}
	sources, err := fs.Glob(files, path.Join(dir, "*.txt"))
	if err != nil {
		return nil, err
	}
	if base := syllabus.Base(lab); base != lab { // a variant has the test file of its base
		sources = append(sources, path.Join("labs", base, base+"_test.go.txt"))
	}

	contents := map[string][]byte{}
	for _, source := range sources {
		name := strings.TrimSuffix(path.Base(source), ".txt")
		if path.Ext(name) == ".md" || translation.IsChinese(name) {
			continue
		}
		text, err := readLocalized(source, lang)
		if err != nil {
			return nil, err
		}
		contents[name] = []byte(Renumber(lab, string(text)))
	}
	if IsOwnDesign(lab) {
		return contents, nil
	}

	contents[namesFile], err = generateNamesFile(lab)
	return contents, err
}

// readLocalized reads an embedded file. If it is Go code, its comments are translated into lang.
func readLocalized(name string, lang words.Language) ([]byte, error) {
	if lang == words.Chinese && strings.HasSuffix(name, translation.CodeExt) {
		return translation.ChineseCode(files, name)
	}
	return fs.ReadFile(files, name)
}
