package handin

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// addArchive unpacks a file into the directory under. Its content decides the format: browsers
// decompress files, and students rename them.
func (c *Copy) addArchive(ctx context.Context, file, under string) error {
	c.Moved = true
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	r := bufio.NewReader(f)
	start, err := r.Peek(512)
	switch {
	case err != nil && err != io.EOF:
	case len(start) == 512 && bytes.HasPrefix(start[257:], []byte("ustar")):
		err = c.addTar(ctx, r, under)
	case bytes.HasPrefix(start, []byte("PK")):
		err = c.addZip(ctx, f, under)
	case bytes.HasPrefix(start, []byte("BZh")):
		err = c.addTar(ctx, bzip2.NewReader(r), under)
	case bytes.HasPrefix(start, []byte("\x1f\x8b")):
		var plain *gzip.Reader
		if plain, err = gzip.NewReader(r); err == nil {
			err = c.addTar(ctx, plain, under)
		}
	default:
		err = errors.New("it is not a .zip, .tar, .tar.gz or .tar.bz2")
	}
	return blameArchive(ctx, file, err)
}

// blameArchive turns an error of unpacking into a refusal, unless this machine has caused it.
func blameArchive(ctx context.Context, file string, err error) error {
	_, ours := errors.AsType[*fs.PathError](err)
	if _, refused := errors.AsType[*Refusal](err); err == nil || ours || refused ||
		ctx.Err() != nil {
		return err
	}
	return &Refusal{
		why:        contract.Say("%s can't be unpacked: %v", readable(filepath.Base(file)), err),
		unreadable: true}
}

// localName returns the name of an archive's member with slashes, unless it leads outside.
func localName(raw string) (string, error) {
	// Decode first: the second byte of a Chinese character may look like a backslash.
	name := path.Clean(strings.ReplaceAll(readable(raw), `\`, "/"))
	if name == "/" { // some zip files have an entry for their root
		return ".", nil
	}
	if !filepath.IsLocal(name) {
		return "", Refuse("the name %.200q leads out of the submission", name)
	}
	return name, nil
}

// member counts a member of an archive and returns its name in the copy, "" if it is left out.
func (c *Copy) member(ctx context.Context, under, raw string) (string, error) {
	name, err := localName(raw)
	err = errors.Join(err, ctx.Err(), c.count(1, 0))
	if err != nil || isHiddenPath(name) {
		return "", err
	}
	return path.Join(under, name), nil
}

func isHiddenPath(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), hidden)
}

func (c *Copy) addSymlink(name, target string) {
	c.links[name] = target
	if !path.IsAbs(target) {
		c.links[name] = path.Join(path.Dir(name), readable(target))
	}
}

func (c *Copy) addTar(ctx context.Context, r io.Reader, under string) error {
	// Headers and padding, too, could go on for ever, and in any number of archives.
	limited := &io.LimitedReader{R: r, N: 2*maxBytes - c.tarred}
	err := c.addTarMembers(ctx, limited, under)
	c.tarred = 2*maxBytes - limited.N
	if limited.N == 0 {
		return errTooLarge
	}
	return err
}

func (c *Copy) addTarMembers(ctx context.Context, r io.Reader, under string) error {
	members := tar.NewReader(r)
	for {
		h, err := members.Next()
		if err == io.EOF {
			// The checksum comes last. Some programs pad the file behind it.
			if _, err = io.Copy(io.Discard, r); err == gzip.ErrHeader {
				return nil
			}
			return err
		} else if err != nil {
			return err
		}
		before := c.bytes
		name, err := c.member(ctx, under, h.Name)
		switch {
		case name == "" || h.Typeflag == tar.TypeXGlobalHeader:
		case h.Typeflag == tar.TypeSymlink:
			c.addSymlink(name, h.Linkname)
		case h.Typeflag == tar.TypeLink:
			c.links[name] = path.Join(under, readable(h.Linkname))
		default:
			err = c.add(name, h.FileInfo(),
				func() (io.ReadCloser, error) { return io.NopCloser(members), nil })
		}
		if err == nil && c.bytes == before { // skipping a member takes as long as reading it
			err = c.count(0, h.Size)
		}
		if err != nil {
			return err
		}
	}
}

func (c *Copy) addZip(ctx context.Context, f *os.File, under string) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.Size() > maxBytes {
		return c.count(0, info.Size())
	}
	members, err := zip.NewReader(f, info.Size())
	if err != nil {
		return err
	}
	decodeNames(members.File, nil)
	return c.addMembers(ctx, members.File, under)
}

// isZipDir reports whether a member is a directory, also one by Windows PowerShell.
func isZipDir(m *zip.File) bool { return m.Mode().IsDir() || strings.HasSuffix(m.Name, `\`) }

// addMembers adds the members of a zip file, whose names are decoded.
func (c *Copy) addMembers(ctx context.Context, members []*zip.File, under string) error {
	if len(members) > maxEntries {
		return c.count(len(members), 0)
	}
	size := c.bytes // is known beforehand, since package zip reads no more than a header says
	for _, m := range members {
		name, _ := localName(m.Name) // refused below
		if !isHiddenPath(name) && (m.UncompressedSize64 <= maxFile || IsArchive(name)) {
			size += int64(min(m.UncompressedSize64, maxBytes+1))
		}
	}
	if size > maxBytes {
		return errTooLarge
	}
	for _, m := range members {
		if isZipDir(m) {
			m.Name += "/"
		}
		name, err := c.member(ctx, under, m.Name)
		switch {
		case name == "":
		case m.Flags&1 != 0:
			err = errors.New("it needs a password")
		case m.Mode()&fs.ModeSymlink != 0:
			err = c.addZipLink(name, m)
		default:
			err = c.add(name, m.FileInfo(), m.Open)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *Copy) addZipLink(name string, m *zip.File) error {
	r, err := m.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	target, err := io.ReadAll(io.LimitReader(r, 4096))
	c.addSymlink(name, string(target))
	return err
}
