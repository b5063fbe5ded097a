package sandbox

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// reclaim removes all but plain files and folders from dir, and makes the folders ours again. We
// read and write what a process has left there with our own rights, so a link would let it reach
// any of our files, and a pipe would block us.
func reclaim(dir string) error {
	// A folder that we can't list could hide a link.
	const folderMode = 0o750
	if err := os.Chmod(dir, folderMode); err != nil {
		return err
	}
	return walk(dir, func(root *os.Root, name string, info fs.FileInfo) error {
		if info.IsDir() {
			return errors.Join(root.Lchown(name, os.Geteuid(), -1), root.Chmod(name, folderMode))
		}
		if info.Mode().IsRegular() && !isHardLink(info) {
			return nil
		}
		return root.Remove(name)
	})
}

// walk calls visit for dir and all below it, and for a folder before it is read. It follows no
// link, and goes on after an error.
func walk(dir string, visit func(root *os.Root, name string, info fs.FileInfo) error) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()

	var errs []error
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		if err == nil {
			name, _ := filepath.Rel(dir, path) // The path begins with dir.
			err = visit(root, name, info)
		}
		errs = append(errs, err)
		return nil
	})
	return errors.Join(errs...)
}
