package handout

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/skeleton"
)

const (
	workflowFile   = ".github/workflows/lab.yml"
	attributesFile = ".gitattributes"
	// attributes make Git leave the library's line ends alone, and GitHub fold its files in diffs.
	attributes = "** -text linguist-generated\n"
)

//go:embed workflow.yml
var workflow string

// workflowIn returns the workflow for GitHub Actions that tests the module in a folder of a
// repository.
func workflowIn(folder string) []byte {
	fill := strings.NewReplacer("MODULE/go.sum", path.Join(folder, "go.sum"), "MODULE", folder,
		"VERSION", strings.TrimPrefix(gotool.Oldest, "go"))
	return []byte(fill.Replace(workflow))
}

// Begin writes the skeleton of a lab as a module that works wherever it is cloned. Our module's
// path is no address from which Go could download it, so the new one carries the copy that the
// lab's handout has. The directory must be fresh: see [skeleton.RequireFresh].
func Begin(ctx context.Context, root, lab, dir string, lang words.Language) error {
	if err := skeleton.RequireFresh(dir); err != nil {
		return err
	}
	files, err := libraryOf(ctx, root, lab)
	if err != nil {
		return err
	}
	if err := skeleton.WriteIn(lang, lab, dir, root, Given(lab)...); err != nil {
		return err
	}
	return carry(dir, files)
}

// Update gives the module of a lab the library that [Begin] would give it, whichever release has
// begun it.
func Update(ctx context.Context, root, lab, module string) error {
	if named, _ := home.Named(module); named == "" {
		return fmt.Errorf("the go.mod in %s names no folder for the library", module)
	}
	library := filepath.Join(module, home.Carried)
	if requireEmpty(library) != nil && !home.IsCarried(library) {
		return fmt.Errorf("%s is not a copy of the library: move it away", library)
	}
	files, err := libraryOf(ctx, root, lab)
	if err != nil {
		return err
	}
	if err := carry(module, files); err != nil {
		return err
	}
	return Require(ctx, module)
}

// Require adds to a module's go.mod what its code and the library need. Unlike go mod tidy, it
// works on unfinished code.
func Require(ctx context.Context, module string) error {
	tool, err := gotool.Find()
	if err != nil {
		return err
	}
	_, err = tool.InOurs(module).Output(ctx, "list", "-mod=mod", "-e", "-test", "-deps",
		"./...", "tool")
	return err
}

// carry puts a library into a module in place of the one that it has used, and adds the workflow
// unless the module has it.
func carry(module string, library bundle.Files) error {
	library = maps.Clone(library)
	maps.DeleteFunc(library, func(name string, _ []byte) bool {
		return within(name, home.Modules) // large, and Go can download them
	})
	library[attributesFile] = []byte(attributes)
	root := filepath.Join(module, home.Carried)
	if err := replaceFolder(root, library); err != nil {
		return err
	}
	mod, sum, err := home.Redirect(module, root, "./"+home.Carried)
	if err != nil {
		return err
	}
	err = errors.Join(atomicfile.Save(filepath.Join(module, "go.sum"), sum),
		atomicfile.Save(filepath.Join(module, "go.mod"), mod))
	_, missing := os.Stat(filepath.Join(module, workflowFile))
	if errors.Is(missing, fs.ErrNotExist) {
		text := workflowIn(".")
		if home.Handout(root) == skeleton.Protocol {
			text = protocolWorkflow()
		}
		err = errors.Join(err, writeFiles(module, bundle.Files{workflowFile: text}))
	}
	return err
}

// replaceFolder replaces a folder with one that has the files. The earlier one stays until they
// are all written: it may have the only lab that can repeat an update.
func replaceFolder(dir string, files bundle.Files) error {
	temp := dir + "-update.tmp"
	fresh := filepath.Join(temp, "new")
	old := filepath.Join(temp, "old")
	if err := os.RemoveAll(temp); err != nil { // of a killed update
		return err
	}
	defer os.RemoveAll(temp)
	if err := writeFiles(fresh, files); err != nil {
		return err
	}
	if err := os.Rename(dir, old); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Rename(fresh, dir); err != nil {
		return errors.Join(err, os.Rename(old, dir))
	}
	return nil
}
