package verify

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"time"

	"6.824/labgob/wal"
	"6.824/mr/store"
)

// Checksum is the size and checksum of an output file.
type Checksum struct {
	Bytes int64  `json:"bytes"`
	Sum   uint32 `json:"sum"` // CRC-32C
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Write adds b to the checksum.
func (c *Checksum) Write(b []byte) (int, error) {
	c.Bytes += int64(len(b))
	c.Sum = crc32.Update(c.Sum, castagnoli, b)
	return len(b), nil
}

// ChecksumOf returns the checksum of a file.
func ChecksumOf(s store.Store, name string) (c Checksum, err error) {
	f, err := s.Open(name)
	if err != nil {
		return c, err
	}
	defer f.Close()
	_, err = io.Copy(&c, io.NewSectionReader(f, 0, f.Size()))
	return c, err
}

// compareFile returns nil if a file has the wanted checksum. It gives up if ctx ends or the disk
// hangs, but not if the disk is only slow.
func compareFile(ctx context.Context, s store.Store, name string, want Checksum) error {
	var sum Checksum
	for sum.Bytes < want.Bytes {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		stage, cancel := context.WithTimeout(ctx, 5*time.Second) // far less than Await allows
		err := wal.Await(Chunk, func() error {
			return extendChecksum(stage, &sum, s, name, want.Bytes)
		})
		cancel()
		if err != nil {
			return err
		}
	}
	if sum != want {
		return fmt.Errorf("%s %w", name, ErrCorrupt)
	}
	return nil
}

// extendChecksum adds the next chunks of a file to sum, until the file or ctx ends. A file that has
// another size than the given one is corrupt.
func extendChecksum(ctx context.Context, sum *Checksum, s store.Store, name string,
	size int64) error {
	f, err := s.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if f.Size() != size {
		return fmt.Errorf("%s %w: it has %d bytes instead of %d", name, ErrCorrupt, f.Size(), size)
	}
	rest := io.NewSectionReader(f, sum.Bytes, size-sum.Bytes)
	buf := make([]byte, min(size, Chunk))
	for sum.Bytes < size {
		chunk := buf[:min(size-sum.Bytes, Chunk)]
		if _, err := io.ReadFull(rest, chunk); err != nil {
			return err
		}
		sum.Write(chunk)
		if ctx.Err() != nil {
			break
		}
	}
	return nil
}
