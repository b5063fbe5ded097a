package handin

import (
	"bufio"
	"compress/bzip2"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// The signatures of the supported archive formats. All but tar's are at the start of the file.
const (
	zipMagic   = "PK"
	bzip2Magic = "BZh"
	gzipMagic  = "\x1f\x8b"

	tarMagic       = "ustar"
	tarMagicOffset = 257
	tarHeaderSize  = 512
)

// addArchive unpacks the archive at archivePath into the copy's directory destDir.
func (c *Copy) addArchive(ctx context.Context, archivePath, destDir string) error {
	c.LayoutChanged = true // Paths in the copy no longer correspond to paths in the original.
	file, err := os.Open(archivePath)
	if err != nil {
		return err
	}
	defer file.Close()

	err = c.extract(ctx, file, destDir)
	return refuseIfBadArchive(ctx, archivePath, err)
}

// extract unpacks file according to its signature. The extension is unreliable, because browsers
// decompress downloads and students rename files.
func (c *Copy) extract(ctx context.Context, file *os.File, destDir string) error {
	reader := bufio.NewReader(file)
	peeked, err := reader.Peek(tarHeaderSize)
	if err != nil && err != io.EOF {
		return err
	}

	head := string(peeked)
	switch {
	case len(head) == tarHeaderSize && strings.HasPrefix(head[tarMagicOffset:], tarMagic):
		return c.addTar(ctx, reader, destDir)
	case strings.HasPrefix(head, zipMagic):
		return c.addZip(ctx, file, destDir)
	case strings.HasPrefix(head, bzip2Magic):
		return c.addTar(ctx, bzip2.NewReader(reader), destDir)
	case strings.HasPrefix(head, gzipMagic):
		decompressed, err := gzip.NewReader(reader)
		if err != nil {
			return err
		}
		return c.addTar(ctx, decompressed, destDir)
	default:
		return errors.New("it is not a .zip, .tar, .tar.gz or .tar.bz2")
	}
}

// refuseIfBadArchive turns an error from unpacking into a [Refusal]. Cancellation and local file
// system errors are not the student's fault, and are returned unchanged.
func refuseIfBadArchive(ctx context.Context, archivePath string, err error) error {
	if err == nil || ctx.Err() != nil {
		return err
	}
	_, isFileSystemError := errors.AsType[*fs.PathError](err)
	_, isRefusal := errors.AsType[*Refusal](err)
	if isFileSystemError || isRefusal {
		return err
	}
	name := printableName(filepath.Base(archivePath))
	return &Refusal{reason: contract.Say("%s can't be unpacked: %v", name, err),
		isBadArchive: true}
}

// admitMember validates the name of an archive member, and counts the member against [maxEntries].
// It returns the member's name in the copy, or "" for a hidden file, which must be skipped.
func (c *Copy) admitMember(ctx context.Context, destDir, rawName string) (string, error) {
	name, nameErr := localName(rawName)
	limitErr := c.reserveEntries(1)
	if err := errors.Join(nameErr, ctx.Err(), limitErr); err != nil {
		return "", err
	}
	if isHiddenPath(name) {
		c.noteIfEscaped(name) // It may only seem hidden: a character may end in a backslash.
		return "", nil
	}
	return path.Join(destDir, name), nil
}
