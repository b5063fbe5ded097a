package mr

import (
	"errors"
	"fmt"
	"io"
	"time"

	"6.824/labgob/wal"
	"6.824/mr/store"
)

// An output is compared with its checksum twice. The check before its rename keeps a damaged file
// from being published. The check after the rename finds damage that was done in between, before
// the job can end. Both run in the coordinator's loop, so a large file takes several turns.

var (
	errCorrupt    = errors.New("is corrupt")
	errUnverified = errors.New("the output is not verified yet")
)

const (
	verifyChunk   = 1 << 20                // bytes per read
	maxVerifyTime = 200 * time.Millisecond // per turn of the loop
)

// verifyTimeLeft returns how much longer this turn may read outputs, while workers wait for it.
func (c *Coordinator) verifyTimeLeft() time.Duration {
	return min(maxVerifyTime, c.cfg.Tasks.Lease/8) - c.verifyTime
}

// verify returns nil if the named file has the checksum of an output. It returns errUnverified if
// the turn's time is used up; the next call then continues. The caller deletes c.verified[name]
// once the result is out of date.
//
// A zero checksum matches any file: it may come from a worker that computes none.
func (c *Coordinator) verify(o output, name string) error {
	want, sum := c.checksums[o.id.N], c.verified[name]
	if sum == want {
		return nil
	}
	left := c.verifyTimeLeft()
	if left <= 0 {
		return errUnverified
	}
	began := time.Now()
	err := wal.Await(verifyChunk, func() error {
		return extendChecksum(&sum, c.cfg.Store, name, want.Bytes, began.Add(left))
	})
	c.verifyTime += time.Since(began)
	if err == nil && sum.Bytes == want.Bytes && sum != want {
		err = fmt.Errorf("%s %w", name, errCorrupt)
	}
	if err != nil {
		delete(c.verified, name)
		return err
	}
	c.verified[name] = sum
	if sum != want {
		return errUnverified
	}
	return nil
}

// extendChecksum adds the next chunks of a file to sum, until the file ends or the deadline has
// passed. A file that has another size than the given one is corrupt.
func extendChecksum(sum *Checksum, s store.Store, name string, size int64,
	deadline time.Time) error {
	f, err := s.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if f.Size() != size {
		return fmt.Errorf("%s %w: it has %d bytes instead of %d", name, errCorrupt, f.Size(), size)
	}
	rest := io.NewSectionReader(f, sum.Bytes, size-sum.Bytes)
	buf := make([]byte, min(size, verifyChunk))
	for sum.Bytes < size {
		chunk := buf[:min(size-sum.Bytes, verifyChunk)]
		if _, err := io.ReadFull(rest, chunk); err != nil {
			return err
		}
		sum.Write(chunk)
		if !time.Now().Before(deadline) {
			break
		}
	}
	return nil
}
