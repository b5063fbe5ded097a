// Package handout writes the files that a teacher gives to students: the skeleton (starter code)
// of one lab, and a reduced copy of this module, called the library, that tests and grades the lab
// but does not contain its solution.
//
// The library contains the lab command, the simulator and the hints. From all other packages it
// takes only the declarations that the test suite and the skeleton need. Copying whole packages or
// files would leak solutions, because suites share types with the reference implementations.
// Tests, test data, mutants, tours and the manual are never copied.
//
// A module that "lab new" creates contains the same library; see [NewModule].
package handout

import (
	"context"
	"embed"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/lang/translation"
	"6.824/main/lab/internal/learn/skeleton"
)

//go:embed README*.md.txt
var readmeTemplates embed.FS

// studentDir is the subdirectory of a handout that holds the student's module.
const studentDir = "work"

// Write writes the handout for one of [Labs] to dir, which must be new or empty. root is the
// source tree to copy from, and lang is the language of the student's module.
//
// The handout consists of the library, the student's module, READMEs and Git configuration files.
func Write(ctx context.Context, root, lab, dir string, lang words.Language) (err error) {
	if err := requireEmpty(dir); err != nil {
		return err
	}
	library, err := libraryForLab(ctx, root, lab)
	if err != nil {
		return err
	}
	dir, err = filepath.Abs(dir)
	if err != nil {
		return err
	}

	libraryDir := filepath.Join(dir, suites.Module)
	moduleDir := filepath.Join(dir, studentDir)
	defer func() {
		if err != nil { // leave no incomplete handout that could be distributed by mistake
			os.RemoveAll(libraryDir)
			os.RemoveAll(moduleDir)
		}
	}()
	if err := writeFiles(libraryDir, library); err != nil {
		return err
	}
	solved := syllabus.Of(lab).Handout.Solved
	if err := skeleton.WriteIn(lang, lab, moduleDir, libraryDir, solved...); err != nil {
		return err
	}
	// The student's module gets its own copy of the library, so that it works outside the handout.
	if err := installLibrary(moduleDir, library); err != nil {
		return err
	}

	// The teacher may publish the whole handout as a Git repository.
	gitFiles := bundle.Files{
		attributesFile: []byte("/" + suites.Module + "/" + libraryAttributes),
		workflowFile:   labWorkflow(studentDir),
	}
	return errors.Join(writeReadmes(dir, lab), writeFiles(dir, gitFiles))
}

// writeReadmes writes the handout's README.md to dir, along with its translation if there is one.
func writeReadmes(dir, lab string) error {
	const templateName = "README.md.txt"
	english, err := readmeTemplates.ReadFile(templateName)
	if err != nil {
		return err
	}
	document, err := translation.Read(readmeTemplates, templateName)
	if err != nil {
		return err
	}

	fillIn := func(text string) []byte { return []byte(strings.ReplaceAll(text, "LAB", lab)) }
	readmes := bundle.Files{"README.md": fillIn(string(english))}
	if document.HasTranslations() {
		notice := "> " + words.ModelMade(words.Chinese) + "\n\n"
		readmes[translation.ChineseName("README.md")] = fillIn(notice + document.Chinese())
	}
	return writeFiles(dir, readmes)
}
