package handin

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
)

// A zipped is a class in a zip file. It is never unpacked as a whole: each submission goes from
// the file to its copy, within the limits of a submission. The file stays open while entries refer
// to it.
type zipped struct {
	*zip.Reader        // whose members have their [localName]
	top         string // the folder in which the entries seem to be
}

// openZipped opens a class, whose entries get paths in the folder top.
func openZipped(ctx context.Context, file, top string, roster Roster) (*zipped, error) {
	r, err := zip.OpenReader(file)
	if err != nil {
		return nil, fmt.Errorf("%s is neither a folder nor a complete .zip: %w", file, err)
	}
	decodeNames(r.File, roster)
	// A damaged download should show before any grade. What expands more than code does is checked
	// only if it is used.
	const expansion = 20
	var unchecked uint64
	if info, err := os.Stat(file); err == nil {
		unchecked = expansion * uint64(info.Size())
	}
	for _, m := range r.File {
		isDir := isZipDir(m)
		name, err := localName(m.Name)
		if err == nil && !isDir && m.UncompressedSize64 <= unchecked {
			unchecked -= m.UncompressedSize64
			if err = copyMember(io.Discard, m); hasWrongSize(err) {
				err = nil // its submission is refused
			}
		}
		if err := errors.Join(ctx.Err(), err); err != nil {
			r.Close()
			return nil, fmt.Errorf("%s: %s: %w; download it again, or unpack it yourself", file,
				readable(m.Name), err)
		}
		m.Name = name
		if isDir {
			m.Name += "/"
		}
	}
	// Package zip can't read a folder that is listed twice, or an entry for the root.
	listed := map[string]bool{"./": true}
	r.File = slices.DeleteFunc(r.File, func(m *zip.File) bool {
		again := listed[m.Name]
		listed[m.Name] = strings.HasSuffix(m.Name, "/")
		return again
	})
	return &zipped{&r.Reader, top}, nil
}

// hasWrongSize reports whether reading a member has failed since its header gives another size.
func hasWrongSize(err error) bool {
	return errors.Is(err, zip.ErrFormat) || errors.Is(err, io.ErrUnexpectedEOF)
}

// copyMember copies no more than the size in the member's header.
func copyMember(w io.Writer, m *zip.File) error {
	r, err := m.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	_, err = io.Copy(w, r)
	return err
}

// name returns the name in the zip file for the path of an entry.
func (z *zipped) name(file string) string {
	rel, _ := filepath.Rel(z.top, file) // it is below top
	return filepath.ToSlash(rel)
}

// readDir is [os.ReadDir] without what is hidden.
func (z *zipped) readDir(dir string) ([]fs.DirEntry, error) {
	files, err := fs.ReadDir(z, z.name(dir))
	return slices.DeleteFunc(files, func(f fs.DirEntry) bool { return hiddenEntry(f.Name()) }), err
}

// below returns the members that are at or below the path of an entry, with names relative to it.
func (z *zipped) below(file string) (members []*zip.File) {
	dir := z.name(file)
	for _, m := range z.File {
		if rest, ok := below(dir, m.Name); ok && rest != "" {
			relative := *m
			relative.Name = rest
			members = append(members, &relative)
		}
	}
	return members
}

// extract writes a member to its path, for code that needs a file. The caller removes it.
func (z *zipped) extract(file string, m *zip.File) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	f, err := os.Create(file)
	if err != nil {
		return err
	}
	return errors.Join(copyMember(f, m), f.Close())
}

// addZipped is [Copy.addFile] for an entry of a zipped class.
func (c *Copy) addZipped(ctx context.Context, z *zipped, f File) (err error) {
	switch members := z.below(f.Path); {
	case len(members) != 1 || members[0].Name != ".":
		err = c.addMembers(ctx, members, f.As)
	case f.As != "." || !IsArchive(f.Path):
		members[0].Name = c.nameOfLoose(f)
		err = c.addMembers(ctx, members, ".")
	case members[0].UncompressedSize64 > maxBytes:
		return errTooLarge
	default:
		defer os.Remove(f.Path)
		if err = blameName(path.Base(z.name(f.Path)), z.extract(f.Path, members[0])); err == nil {
			return c.addArchive(ctx, f.Path, ".")
		}
	}
	return blameArchive(ctx, f.Path, err)
}

// overlap is [course.Overlap] for entries of a class, which is a folder if z is nil.
func (z *zipped) overlap(a, b string) bool {
	if z != nil {
		for _, file := range []string{a, b} {
			defer os.Remove(file)
			if m := z.below(file); len(m) != 1 || m[0].UncompressedSize64 > maxFile ||
				z.extract(file, m[0]) != nil {
				return false // both are kept, and Unpack reports the error
			}
		}
	}
	return course.Overlap(a, b)
}

// unwrapped returns the folder that has the submissions of a class. Zipping a folder, or unzipping
// into one, leaves a single folder around them.
func unwrapped(dir, class string, readDir func(string) ([]fs.DirEntry, error)) string {
	files, _ := readDir(dir) // List reports the error
	files = slices.DeleteFunc(files, func(f fs.DirEntry) bool { return hiddenEntry(f.Name()) })
	if len(files) != 1 || !files[0].IsDir() || isUpload(files[0]) {
		return dir
	}
	inner := filepath.Join(dir, files[0].Name())
	inside, _ := readDir(inner)
	if dir != class && files[0].Name() == Student(class) || slices.ContainsFunc(inside, isUpload) {
		return inner
	}
	return dir
}

func isUpload(f fs.DirEntry) bool {
	_, ok := parseUpload(Single(f.Name()), nil)
	return ok
}
