package handin

import (
	"archive/zip"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"strings"
	"unicode/utf8"

	"6.824/main/internal/charset"
)

const (
	zipEncryptedFlag   = 0x1 // bit in [zip.FileHeader.Flags]
	maxLinkTargetBytes = 4096
)

// addZip unpacks a zip file into the copy's directory destDir.
func (c *Copy) addZip(ctx context.Context, file *os.File, destDir string) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if info.Size() > maxTotalBytes {
		return errTooLarge
	}
	archive, err := zip.NewReader(file, info.Size())
	if err != nil {
		return err
	}
	decodeZipNames(archive.File, c.encoding)
	return c.addZipMembers(ctx, archive.File, destDir)
}

// addZipMembers adds members, whose names are already decoded. If their number or their declared
// sizes exceed the limits on a submission, it fails before it writes anything.
func (c *Copy) addZipMembers(ctx context.Context, members []*zip.File, destDir string) error {
	if len(members) > maxEntries {
		return c.reserveEntries(len(members)) // This fails with the error for too many files.
	}
	if c.totalBytes+unpackedSize(members) > maxTotalBytes {
		return errTooLarge
	}
	for _, member := range members {
		if err := c.addZipMember(ctx, member, destDir); err != nil {
			return err
		}
	}
	return nil
}

// unpackedSize returns the total size of the members that will be copied. Their headers can be
// trusted, because package zip never returns more data than a header declares.
func unpackedSize(members []*zip.File) int64 {
	var total int64
	for _, member := range members {
		name, _ := localName(member.Name) // An invalid name is refused later.
		isOversized := member.UncompressedSize64 > maxFileBytes && !IsArchive(name)
		if !isOversized && !isHiddenPath(name) {
			total += int64(min(member.UncompressedSize64, maxTotalBytes+1)) // Avoid overflow.
		}
	}
	return total
}

// addZipMember adds one file, directory or link, unless it is hidden.
func (c *Copy) addZipMember(ctx context.Context, member *zip.File, destDir string) error {
	if isZipDir(member) {
		member.Name += "/" // Package zip recognizes a directory by this suffix.
	}
	name, err := c.admitMember(ctx, destDir, member.Name)
	switch {
	case err != nil:
		return err
	case name == "":
		return nil
	case member.Flags&zipEncryptedFlag != 0:
		return errors.New("it needs a password")
	case member.Mode()&fs.ModeSymlink != 0:
		return c.addZipLink(name, member)
	default:
		return c.add(name, member.FileInfo(), member.Open)
	}
}

// addZipLink records a symbolic link. A zip file stores the target as the member's content.
func (c *Copy) addZipLink(name string, member *zip.File) error {
	content, err := member.Open()
	if err != nil {
		return err
	}
	defer content.Close()
	target, err := io.ReadAll(io.LimitReader(content, maxLinkTargetBytes))
	c.addSymlink(name, string(target))
	return err
}

// isZipDir reports whether member is a directory. Windows PowerShell marks directories only with a
// trailing backslash.
func isZipDir(member *zip.File) bool {
	return member.Mode().IsDir() || strings.HasSuffix(member.Name, `\`)
}

// decodeZipNames converts the names of members to UTF-8. The encoding applies to every name that
// the zip file does not declare as UTF-8: the GBK bytes of 谢强 are also valid UTF-8, for лǿ.
func decodeZipNames(members []*zip.File, encoding charset.Encoding) {
	for _, member := range members {
		if name := unicodePath(member); name != "" {
			member.Name = name
		} else if member.NonUTF8 {
			member.Name = decodePath(member.Name, encoding)
		}
	}
}

// unicodePath returns the name in the member's extra field "Unicode Path", which is specified in
// section 4.6.9 of PKWARE's APPNOTE.TXT. It returns "" if there is no such field, or if the member
// was renamed after the field was written.
func unicodePath(member *zip.File) string {
	const (
		headerSize     = 4 // Each extra field begins with a 16-bit tag and a 16-bit length.
		unicodePathTag = 0x7075
		version        = 1
		nameOffset     = 5 // The name follows a version byte and the CRC-32 of the legacy name.
	)
	extra := member.Extra
	for len(extra) >= headerSize {
		tag := binary.LittleEndian.Uint16(extra)
		length := int(binary.LittleEndian.Uint16(extra[2:]))
		end := min(len(extra), headerSize+length)
		data := extra[headerSize:end]
		extra = extra[end:]

		if tag != unicodePathTag || len(data) <= nameOffset || data[0] != version {
			continue
		}
		storedCRC := binary.LittleEndian.Uint32(data[1:])
		isCurrent := storedCRC == crc32.ChecksumIEEE([]byte(member.Name))
		if name := data[nameOffset:]; isCurrent && utf8.Valid(name) {
			return string(name)
		}
	}
	return ""
}
