package handin

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/internal/charset"
	"6.824/main/lab/internal/build/course"
)

// A zippedClass is a zip file that holds the submissions of a class. It is never unpacked as a
// whole. Each submission is extracted on its own, so that the size limits apply to each. The file
// stays open as long as entries refer to it.
type zippedClass struct {
	archive *zip.Reader // The names of its members have been cleaned by [localName].
	// root is a temporary directory. Entries have paths as if the archive were unpacked there.
	root string
}

// verifiedSizeFactor bounds the data that is verified when a class is opened, as a multiple of the
// zip file's size. Source code does not compress by more than this factor. Members that exceed the
// bound are verified only when they are extracted.
const verifiedSizeFactor = 20

// openZippedClass opens the zip file at zipPath and verifies its checksums, so that a damaged
// download is noticed before anything is graded.
func openZippedClass(
	ctx context.Context, zipPath, root string, encoding charset.Encoding,
) (*zippedClass, error) {
	archive, err := zip.OpenReader(zipPath)
	if err != nil {
		return nil, fmt.Errorf("%s is neither a folder nor a complete .zip: %w", zipPath, err)
	}
	decodeZipNames(archive.File, encoding)

	var bytesToVerify uint64
	if info, err := os.Stat(zipPath); err == nil {
		bytesToVerify = verifiedSizeFactor * uint64(info.Size())
	}
	for _, member := range archive.File {
		isDir := isZipDir(member)
		name, err := localName(member.Name)
		if err == nil && !isDir && member.UncompressedSize64 <= bytesToVerify {
			bytesToVerify -= member.UncompressedSize64
			err = verifyMember(member)
		}
		if err := errors.Join(ctx.Err(), err); err != nil {
			archive.Close()
			return nil, fmt.Errorf("%s: %s: %w; download it again, or unpack it yourself",
				zipPath, printableName(member.Name), err)
		}
		member.Name = name
		if isDir {
			member.Name += "/"
		}
	}
	archive.File = withoutRedundantDirs(archive.File)
	return &zippedClass{archive: &archive.Reader, root: root}, nil
}

// verifyMember reads member to check its checksum. It tolerates a wrong size in the header, which
// later leads to the refusal of that one submission.
func verifyMember(member *zip.File) error {
	err := copyMember(io.Discard, member)
	if errors.Is(err, zip.ErrFormat) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil
	}
	return err
}

// withoutRedundantDirs drops the root directory and duplicate directory entries, because package
// zip cannot list an archive that has them.
func withoutRedundantDirs(members []*zip.File) []*zip.File {
	var kept []*zip.File
	seenDirs := map[string]bool{"./": true}
	for _, member := range members {
		if seenDirs[member.Name] {
			continue
		}
		if strings.HasSuffix(member.Name, "/") {
			seenDirs[member.Name] = true
		}
		kept = append(kept, member)
	}
	return kept
}

// copyMember writes the content of member to w, but never more than its header declares.
func copyMember(w io.Writer, member *zip.File) error {
	content, err := member.Open()
	if err != nil {
		return err
	}
	defer content.Close()
	_, err = io.Copy(w, content)
	return err
}

// extractMember writes the content of member to the file dest.
func extractMember(member *zip.File, dest string) error {
	if err := os.MkdirAll(filepath.Dir(dest), 0o755); err != nil {
		return err
	}
	file, err := os.Create(dest)
	if err != nil {
		return err
	}
	err = copyMember(file, member)
	return errors.Join(err, file.Close())
}

// memberName converts the path of an entry to its name in the archive.
func (z *zippedClass) memberName(entryPath string) string {
	relative, _ := filepath.Rel(z.root, entryPath) // Every entry is below the root.
	return filepath.ToSlash(relative)
}

// readDir is like [os.ReadDir] for a directory at or below z.root, but omits hidden entries.
func (z *zippedClass) readDir(dir string) ([]fs.DirEntry, error) {
	files, err := fs.ReadDir(z.archive, z.memberName(dir))
	return withoutHiddenEntries(files), err
}

// membersAt returns copies of the members at or below entryPath, with names relative to that path.
// For a regular file, the result is a single member named ".".
func (z *zippedClass) membersAt(entryPath string) []*zip.File {
	var members []*zip.File
	dir := z.memberName(entryPath)
	for _, member := range z.archive.File {
		if relative, ok := relativeTo(dir, member.Name); ok && relative != "" {
			renamed := *member
			renamed.Name = relative
			members = append(members, &renamed)
		}
	}
	return members
}

// addZippedUpload is like [Copy.addUpload] for a file or folder inside a zipped class.
func (c *Copy) addZippedUpload(ctx context.Context, class *zippedClass, file File) error {
	members := class.membersAt(file.Path)
	if isFolder := len(members) != 1 || members[0].Name != "."; isFolder {
		err := c.addZipMembers(ctx, members, file.Name)
		return refuseIfBadArchive(ctx, file.Path, err)
	}

	member := members[0]
	if file.Name != "." || !IsArchive(file.Path) {
		member.Name = c.placeSingleFile(file)
		err := c.addZipMembers(ctx, members, ".")
		return refuseIfBadArchive(ctx, file.Path, err)
	}

	// The whole submission is an archive, which can only be unpacked from a file on disk.
	if member.UncompressedSize64 > maxTotalBytes {
		return errTooLarge
	}
	defer os.Remove(file.Path)
	if err := extractMember(member, file.Path); err != nil {
		err = refuseIfBadName(filepath.Base(file.Path), err)
		return refuseIfBadArchive(ctx, file.Path, err)
	}
	return c.addArchive(ctx, file.Path, ".")
}

// shareDeclaration reports whether two Go files of the class both declare some identifier. It
// returns false if one cannot be extracted. Both files are then kept, and [Unpack] reports the
// error.
func (z *zippedClass) shareDeclaration(pathA, pathB string) bool {
	defer os.Remove(pathA)
	defer os.Remove(pathB)
	for _, entryPath := range []string{pathA, pathB} {
		members := z.membersAt(entryPath)
		if len(members) != 1 || members[0].UncompressedSize64 > maxFileBytes {
			return false
		}
		if err := extractMember(members[0], entryPath); err != nil {
			return false
		}
	}
	return course.DeclareCommonName(pathA, pathB)
}
