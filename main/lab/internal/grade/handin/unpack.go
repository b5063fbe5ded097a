package handin

import (
	"context"
	"crypto/sha256"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"6.824/main/internal/charset"
)

const (
	maxNesting     = 3  // limit on the depth of archives within archives
	maxBadArchives = 10 // limit on the number of nested archives that fail to unpack
)

// Unpack copies entry into dir, which must be an absolute path, and skips the paths in outputs. It
// stops unpacking nested archives as soon as the code of one of labs is found. If the submission
// is at fault, the error is a [Refusal]. The encoding is that of names which are not UTF-8.
func Unpack(
	ctx context.Context, entry Entry, dir string, labs, outputs []string,
	encoding charset.Encoding,
) (*Copy, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	c := &Copy{
		Dir:           dir,
		LayoutChanged: entry.Files != nil,
		encoding:      encoding,
		fileHashes:    map[string][sha256.Size]byte{},
		pendingLinks:  map[string]string{},
	}

	files := entry.Files
	if files == nil {
		// The name "." marks a file or folder that is the whole submission.
		files = []File{{Path: entry.Path, Name: "."}}
	}
	excluded := append(slices.Clone(outputs), dir)
	for _, file := range files {
		var err error
		if entry.classZip != nil {
			err = c.addZippedUpload(ctx, entry.classZip, file)
		} else {
			err = c.addUpload(ctx, file, excluded)
		}
		if err != nil {
			return nil, err
		}
	}

	if err := c.unpackUntilLabFound(ctx, labs); err != nil {
		return nil, err
	}
	for _, name := range c.archiveNames() {
		if slices.ContainsFunc(entry.Files, func(file File) bool { return file.Name == name }) {
			c.SkippedArchives = append(c.SkippedArchives, name)
		}
	}
	return c, nil
}

// unpackUntilLabFound unpacks nested archives level by level, until the copy contains one of labs
// or no archive is left. At each level it also resolves links, and moves bare packages to their
// usual paths.
func (c *Copy) unpackUntilLabFound(ctx context.Context, labs []string) error {
	for depth := 0; ; depth++ {
		if err := c.resolveLinks(); err != nil {
			return err
		}
		if c.hasAnyLab(labs) {
			return nil
		}
		if err := c.arrangeLoosePackages(labs); err != nil {
			return err
		}

		archives := c.archiveNames()
		switch {
		case c.hasAnyLab(labs): // Arranging the packages may have revealed a lab.
			return nil
		case len(archives) == 0 && len(c.ArchiveErrors) > 0:
			return Refuse("%s", c.ArchiveErrors[0]) // The code may be in that archive.
		case len(archives) == 0:
			return nil
		case depth == maxNesting:
			return Refuse("it has archives in archives, more than %d deep", maxNesting)
		}
		for _, name := range archives {
			if err := c.unpackNested(ctx, name); err != nil {
				return err
			}
		}
	}
}

// archiveNames returns the names of the archives in the copy that have not been unpacked.
func (c *Copy) archiveNames() []string {
	return slices.DeleteFunc(c.fileNames(), func(name string) bool { return !IsArchive(name) })
}

// unpackNested replaces an archive such as lab.zip by the directory lab.zip.d. An archive that
// cannot be read is recorded and dropped, since the code may be elsewhere.
func (c *Copy) unpackNested(ctx context.Context, name string) error {
	delete(c.fileHashes, name)
	destDir := name + ".d"
	err := c.addArchive(ctx, c.diskPath(name), destDir)
	refusal, isRefusal := errors.AsType[*Refusal](err)
	if !isRefusal || !refusal.isBadArchive || len(c.ArchiveErrors) == maxBadArchives {
		return err
	}

	c.ArchiveErrors = append(c.ArchiveErrors, err.Error())
	c.Omitted = append(c.Omitted, name+" (can't be unpacked)")
	return c.removeDir(destDir)
}

// addUpload copies a file or a folder from disk, without the paths in excluded. An archive that
// makes up the whole submission is unpacked right away.
func (c *Copy) addUpload(ctx context.Context, file File, excluded []string) error {
	info, err := os.Stat(file.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ELOOP):
		return Refuse("it is a link to nothing")
	case err != nil:
		return err
	case info.IsDir():
		return c.addFolder(ctx, file.Path, file.Name, excluded)
	case !info.Mode().IsRegular():
		return Refuse("it is neither a folder nor a regular file")
	case file.Name == "." && IsArchive(file.Path):
		return c.addArchive(ctx, file.Path, ".")
	}

	name, err := localName(c.placeSingleFile(file))
	if err != nil {
		return err
	}
	return c.addFromDisk(name, info, file.Path)
}

// placeSingleFile returns the name within the copy of an uploaded file that is not unpacked. If
// that file is the whole submission, such as a bare raft.go, it also records that other files may
// be missing.
func (c *Copy) placeSingleFile(file File) string {
	if file.Name != "." {
		return file.Name
	}
	c.LayoutChanged = true
	c.Omitted = append(c.Omitted, "its author's other files, if there are any")
	return c.unixName(filepath.Base(file.Path))
}

// addFolder copies the tree at root into destDir, without hidden files and the paths in excluded.
func (c *Copy) addFolder(ctx context.Context, root, destDir string, excluded []string) error {
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	root, err = filepath.EvalSymlinks(root)
	if err != nil {
		return err
	}

	return filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == root {
			return err
		}
		if isHidden(entry.Name()) || isSameFileAsAny(file, excluded) {
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		if err := c.reserveEntries(1); err != nil {
			return err
		}

		// Even names on disk need cleaning, because some programs unzip a\b as a single name.
		relative, _ := filepath.Rel(root, file)
		name, err := localName(destDir + "/" + c.unixName(relative))
		if err != nil {
			return err
		}
		if info.Mode()&fs.ModeSymlink != 0 {
			c.pendingLinks[name] = c.diskLinkTarget(file, root, destDir)
			return nil
		}
		return c.addFromDisk(name, info, file)
	})
}
