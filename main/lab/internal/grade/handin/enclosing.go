package handin

import (
	"path/filepath"

	"6.824/main/lab/internal/build/course"
)

// EnclosingRoot returns the folder that must be copied to test the code in dir. A lab depends on
// its sibling packages, so for a package such as repo/src/raft the result is repo/src, or repo if
// the go.mod is there. If dir is already the root of a module, it is returned unchanged.
func EnclosingRoot(dir string) string {
	absDir, err := filepath.Abs(dir)
	if err != nil || isModuleRoot(absDir) {
		return dir
	}
	root := sourceRoot(absDir)
	parent := filepath.Dir(root)
	if filepath.Base(root) == "src" && !isModuleRoot(root) && isModuleRoot(parent) {
		return parent
	}
	return root
}

// sourceRoot returns the source directory of the course repository that contains the package in
// dir. It returns dir itself if there is no such repository, or if dir is a spare copy of a lab,
// such as src/raft-old, which must be tested in place of the original.
func sourceRoot(dir string) string {
	if course.PackageName(dir) == "" {
		return dir
	}
	// A lab is one or two levels deep, as in src/raft and src/kvraft1/rsm.
	parent := filepath.Dir(dir)
	root := parent
	if !course.IsLabsDir(root, dir) {
		root = filepath.Dir(parent)
		if !course.IsLabsDir(root, dir) {
			return dir
		}
	}

	repo, err := course.OpenAt(root, root)
	if err != nil {
		return root // Grading runs into the same error, and reports it.
	}
	if repo.LabAt(dir) != "" {
		return root
	}
	// dir is not part of a lab. It is either a helper package, such as src/labrpc, or a spare
	// copy.
	isSpareCopy := repo.DirTestedInsteadOf(dir) != ""
	if root == parent && !isSpareCopy {
		return root
	}
	return dir
}

func isModuleRoot(dir string) bool { return course.ModulePath(dir) != "" }
