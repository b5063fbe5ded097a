package handout

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/skeleton"
)

const (
	attributesFile = ".gitattributes"

	// libraryAttributes tells Git not to convert the line endings of the library's files, and
	// GitHub to collapse these files in diffs.
	libraryAttributes = "** -text linguist-generated\n"
)

// NewModule creates a self-contained student module for lab in dir, which must satisfy
// [skeleton.RequireFresh]. The go command cannot download our module, because its path is not a
// URL. So the new module gets its own copy of the library (our module without the lab's solution),
// built from the source tree at root.
func NewModule(ctx context.Context, root, lab, dir string, lang words.Language) error {
	if err := skeleton.RequireFresh(dir); err != nil {
		return err
	}
	files, err := libraryForLab(ctx, root, lab)
	if err != nil {
		return err
	}
	solved := syllabus.Of(lab).Handout.Solved
	if err := skeleton.WriteIn(lang, lab, dir, root, solved...); err != nil {
		return err
	}
	return installLibrary(dir, files)
}

// Update replaces the library in an existing student module with the library that [NewModule]
// would install. The module may have been created by any earlier release.
func Update(ctx context.Context, root, lab, moduleDir string) error {
	if currentLibrary, _ := home.ConfiguredLibraryDir(moduleDir); currentLibrary == "" {
		return fmt.Errorf("the go.mod in %s names no folder for the library", moduleDir)
	}
	libraryDir := filepath.Join(moduleDir, home.EmbeddedHandoutDir)
	isEmpty := requireEmpty(libraryDir) == nil
	if !isEmpty && !home.IsEmbeddedHandout(libraryDir) {
		return fmt.Errorf("%s is not a copy of the library: move it away", libraryDir)
	}

	library, err := libraryForLab(ctx, root, lab)
	if err != nil {
		return err
	}
	if err := installLibrary(moduleDir, library); err != nil {
		return err
	}
	return AddRequirements(ctx, moduleDir)
}

// AddRequirements adds any missing requirements to the go.mod file in moduleDir. Unlike "go mod
// tidy", it works on unfinished code.
func AddRequirements(ctx context.Context, moduleDir string) error {
	tool, err := gotool.Find()
	if err != nil {
		return err
	}
	// With -mod=mod, "go list" updates go.mod. With -e, it tolerates broken packages.
	_, err = tool.InIsolatedModule(moduleDir).Output(ctx,
		"list", "-mod=mod", "-e", "-test", "-deps", "./...", "tool")
	return err
}

// installLibrary replaces the module's .lab directory with library, and points go.mod at that
// directory. It also adds or updates the module's GitHub workflow.
func installLibrary(moduleDir string, library bundle.Files) error {
	// Omit the bundled third-party modules. They are large, and the go command can download them.
	library = maps.Clone(library)
	maps.DeleteFunc(library, func(name string, _ []byte) bool {
		return isUnder(name, home.BundledModulesDir)
	})
	library[attributesFile] = []byte(libraryAttributes)

	libraryDir := filepath.Join(moduleDir, home.EmbeddedHandoutDir)
	if err := replaceDir(libraryDir, library); err != nil {
		return err
	}
	goMod, goSum, err := home.Redirect(moduleDir, libraryDir, "./"+home.EmbeddedHandoutDir)
	if err != nil {
		return err
	}
	isGraded := home.HandoutLab(libraryDir) != skeleton.Protocol // only labs are graded
	return errors.Join(
		atomicfile.Save(filepath.Join(moduleDir, "go.sum"), goSum),
		atomicfile.Save(filepath.Join(moduleDir, "go.mod"), goMod),
		updateWorkflow(moduleDir, isGraded),
	)
}
