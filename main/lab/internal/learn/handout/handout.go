// Package handout writes a kit for students: the skeleton of one lab, and a copy of this module
// that tests and grades it but does not contain its solution.
//
// The copy starts empty. It gets the source of lab and of the simulator, the hints, and those
// declarations of the other packages that the suite and the skeleton need. Suites share types with
// the references, so whole packages or files would be too much. Tests, test data, mutants, tours
// and the manual are never copied.
//
// A module from lab new carries such a copy, too: see [Begin].
package handout

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/prune"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/lang/translation"
	"6.824/main/lab/internal/learn/skeleton"
)

//go:embed README*.md.txt
var pages embed.FS

// books are the files with hints.
var books = []string{hints.File, translation.Name(hints.File)}

// Write writes the handout of one of [Labs] from the source tree at root. The directory must be
// new or empty. lang is that of the module for the student's code.
func Write(ctx context.Context, root, lab, dir string, lang words.Language) (err error) {
	if err := requireEmpty(dir); err != nil {
		return err
	}
	files, err := libraryOf(ctx, root, lab)
	if err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	library := filepath.Join(dir, suites.Module)
	work := filepath.Join(dir, "work")
	defer func() {
		if err != nil { // half a handout must not reach a class
			os.RemoveAll(library)
			os.RemoveAll(work)
		}
	}()
	if err := writeFiles(library, files); err != nil {
		return err
	}
	if err := skeleton.WriteIn(lang, lab, work, library, Given(lab)...); err != nil {
		return err
	}
	if err := carry(work, files); err != nil {
		return err
	}
	// A class may get all of the handout as a repository.
	return errors.Join(writePages(dir, lab), writeFiles(dir, bundle.Files{
		attributesFile: []byte("/" + suites.Module + "/" + attributes),
		workflowFile:   workflowIn("work")}))
}

func requireEmpty(dir string) error {
	dir = filepath.Clean(dir) // as for the files in it: "" and "none/.." are the working directory
	old, err := os.ReadDir(dir)
	if len(old) > 0 {
		return fmt.Errorf("%s is not empty: it has %s", dir, old[0].Name())
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func writeFiles(dir string, files bundle.Files) error {
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// libraryOf returns the copy of the tree at root for a lab. The tree may be that lab's handout.
func libraryOf(ctx context.Context, root, lab string) (bundle.Files, error) {
	if err := home.RequireLab(root, lab); err != nil {
		return nil, err
	}
	if home.Handout(root) == lab {
		return bundle.Read(ctx, root)
	}
	if lab == skeleton.Protocol {
		return protocolLibrary(ctx, root)
	}
	s, err := load(ctx, root)
	if err != nil {
		return nil, err
	}
	return s.library(lab)
}

// writePages writes the README.md of a handout, and its translation if there is one.
func writePages(dir, lab string) error {
	english, _ := pages.ReadFile("README.md.txt") // embedded, so it can't fail
	d, err := translation.Read(pages, "README.md.txt")
	if err != nil {
		return err
	}
	write := func(name, text string) error {
		text = strings.ReplaceAll(text, "LAB", lab)
		return os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644)
	}
	if d.Begun() {
		err = write(translation.Name("README.md"),
			"> "+words.ModelMade(words.Chinese)+"\n\n"+d.Chinese())
	}
	return errors.Join(err, write("README.md", string(english)))
}

// A source is the tree from which handouts are made.
type source struct {
	root     string
	files    bundle.Files
	commands []*prune.Package // lab, its installer and the simulator, with what they import
	labs     *prune.Program
}

func load(ctx context.Context, root string) (*source, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	s := &source{root: root}
	if s.files, err = bundle.Read(ctx, root); err != nil {
		return nil, err
	}
	tool = tool.InTree(root)
	s.commands, err = prune.List(ctx, tool, "./main/lab", "./main/lab/install", "./labrpc/...",
		"./labgob/...")
	if err != nil {
		return nil, err
	}
	patterns := []string{"./...", standIns[0] + "/...", assignments["mr"].suite + "/..."}
	for lab, a := range assignments {
		patterns = append(append(patterns, a.suite), importsOf(skeleton.Code(lab))...)
	}
	packages, err := prune.List(ctx, tool.In(filepath.Join(root, suites.NewerDir)), patterns...)
	if err != nil {
		return nil, err
	}
	s.labs, err = prune.Load(packages, prunable)
	return s, err
}

// folderOf returns the folder of one of our packages in the source tree.
func folderOf(pkg string) string {
	if rest, ok := strings.CutPrefix(pkg, suites.Newer+"/"); ok {
		return path.Join(suites.NewerDir, rest)
	}
	return strings.TrimPrefix(pkg, suites.Module+"/")
}

// library returns the copy of this module for a lab.
func (s *source) library(lab string) (bundle.Files, error) {
	a := assignments[lab]
	left, err := s.labs.Prune(a.rules(skeleton.Code(lab)))
	if err != nil {
		return nil, err
	}
	files := s.common()
	for file, text := range left {
		name, err := filepath.Rel(s.root, file)
		if err != nil {
			return nil, err
		}
		name = filepath.ToSlash(name)
		files[name] = text
		for _, book := range books {
			book = path.Join(path.Dir(name), book)
			if s.files[book] != nil {
				files[book] = s.files[book]
			}
		}
	}
	for name, text := range s.files {
		if slices.Contains(a.playground, path.Dir(name)) && !strings.HasSuffix(name, "_test.go") {
			files[name] = text
		}
	}
	// Package suites knows a lab by a test that imports the suite below it, and a suite by its
	// import of the kit, which that of mr loses.
	files[folderOf(a.suite)+"/handout.go"] = fmt.Appendf(nil,
		"package %s\n\nimport _ \"6.824/labrpc/labtest\"\n", path.Base(a.suite))
	reference := path.Dir(a.suite)
	name := strings.TrimSuffix(path.Base(reference), "1")
	files[folderOf(reference)+"/doc.go"] = fmt.Appendf(nil,
		"// Package %s is the lab of this handout.\npackage %[1]s\n", name)
	files[folderOf(reference)+"/handout_test.go"] = fmt.Appendf(nil,
		"package %s_test\n\nimport _ %q\n", name, a.suite)
	files[home.HandoutFile] = []byte(lab + "\n")
	files[bundle.VersionFile] = fmt.Appendf(nil, "%s+handout.%s", s.files[bundle.VersionFile], lab)
	return files, nil
}

// common returns the files that all handouts have.
func (s *source) common() bundle.Files {
	names := []string{"LICENSE", "go.mod", "go.sum", suites.NewerDir + "/go.mod",
		suites.NewerDir + "/go.sum"}
	folders := map[string]bool{}
	for _, pkg := range slices.Concat(s.commands, s.labs.Packages) {
		if folder := folderOf(pkg.ImportPath); within(pkg.ImportPath, tools...) {
			folders[folder] = true
			for _, name := range pkg.EmbedFiles {
				names = append(names, path.Join(folder, name))
			}
		}
	}
	files := bundle.Files{}
	for name, text := range s.files {
		code := path.Ext(name) == ".s" ||
			(path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go"))
		if slices.Contains(names, name) || within(name, home.Modules) ||
			(folders[path.Dir(name)] && (code || slices.Contains(books, path.Base(name)))) {
			files[name] = text
		}
	}
	return files
}
