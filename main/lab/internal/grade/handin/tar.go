package handin

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"io"
	"path"
)

// maxTarBytes limits the uncompressed size of all tar files in a submission together. Unlike
// [maxTotalBytes] it includes headers and padding, which would otherwise be unbounded.
const maxTarBytes = 2 * maxTotalBytes

// addTar unpacks an uncompressed tar stream into the copy's directory destDir.
func (c *Copy) addTar(ctx context.Context, stream io.Reader, destDir string) error {
	limited := &io.LimitedReader{R: stream, N: maxTarBytes - c.tarBytesRead}
	err := c.addTarMembers(ctx, limited, destDir)
	c.tarBytesRead = maxTarBytes - limited.N
	if limited.N == 0 {
		return errTooLarge
	}
	return err
}

// addTarMembers adds every member of the tar stream, and reads the stream to its end.
func (c *Copy) addTarMembers(ctx context.Context, stream io.Reader, destDir string) error {
	archive := tar.NewReader(stream)
	for {
		header, err := archive.Next()
		if err == io.EOF {
			return drain(stream)
		}
		if err != nil {
			return err
		}

		bytesBefore := c.totalBytes
		if err := c.addTarMember(ctx, header, archive, destDir); err != nil {
			return err
		}
		// A skipped member also counts toward the size limit, because it still has to be
		// decompressed.
		if wasSkipped := c.totalBytes == bytesBefore; wasSkipped {
			if err := c.reserveBytes(header.Size); err != nil {
				return err
			}
		}
	}
}

// addTarMember adds one file, directory or link, unless it is hidden.
func (c *Copy) addTarMember(
	ctx context.Context, header *tar.Header, content io.Reader, destDir string,
) error {
	name, err := c.admitMember(ctx, destDir, c.unixName(header.Name))
	if err != nil {
		return err
	}
	if name == "" || header.Typeflag == tar.TypeXGlobalHeader {
		return nil
	}

	switch header.Typeflag {
	case tar.TypeSymlink:
		c.addSymlink(name, header.Linkname)
		return nil
	case tar.TypeLink: // The target of a hard link is relative to the root of the archive.
		c.pendingLinks[name] = path.Join(destDir, c.unixName(header.Linkname))
		return nil
	default:
		open := func() (io.ReadCloser, error) { return io.NopCloser(content), nil }
		return c.add(name, header.FileInfo(), open)
	}
}

// drain reads stream to EOF, because a decompressor verifies its checksum only then.
func drain(stream io.Reader) error {
	_, err := io.Copy(io.Discard, stream)
	if err == gzip.ErrHeader { // Some programs append padding after the gzip data.
		return nil
	}
	return err
}
