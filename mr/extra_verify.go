package mr

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"6.824/labgob/wal"
	"6.824/mr/store"
)

// An output is compared with its checksum twice. The check before its rename keeps a damaged file
// from being published. The check after the rename finds damage that was done in between, before
// the job can end. Each check reads its file on a goroutine of its own, so that neither workers nor
// other outputs wait for it. Those goroutines only read: the loop acts on their results.

var (
	errCorrupt    = errors.New("is corrupt")
	errUnverified = errors.New("the output is not verified yet")
)

const (
	maxReaders  = 64        // checks that run at once, each with an open file and a buffer
	verifyChunk = 256 << 10 // bytes per read

	// The loop waits a moment for each check, so that a small output is in place when its report is
	// answered. After verifyBudget of such waits in all, each takes minVerifyWait at most.
	verifyBudget  = 50 * time.Millisecond
	minVerifyWait = time.Millisecond
)

// check is the comparison of an output's file, under one of its names, with its checksum.
type check struct {
	output output
	name   string
	err    error // the result; errUnverified until the loop has it
}

// checkEnded is the event that brings the loop the result of a check.
type checkEnded struct {
	check *check
	err   error
}

// verify returns nil if the named file has the checksum of an output. It returns errUnverified
// while the check is queued or running. The caller deletes c.checks[o] once it has used the result.
//
// A zero checksum matches any file: it may come from a worker that computes none.
func (c *Coordinator) verify(o output, name string) error {
	if c.checksums[o.id.N] == (Checksum{}) {
		return nil
	}
	if c.isChecking(o, name) {
		return c.checks[o].err
	}
	k := &check{output: o, name: name, err: errUnverified}
	c.checks[o] = k
	if c.readers < maxReaders {
		c.startCheck(k)
	} else {
		c.queued = append(c.queued, k)
	}
	return k.err
}

// isChecking reports whether an output has a check under the given name, ended or not.
func (c *Coordinator) isChecking(o output, name string) bool {
	return c.checks[o] != nil && c.checks[o].name == name
}

// startCheck starts a check and waits a moment for its result. A later result comes as an event.
func (c *Coordinator) startCheck(k *check) {
	began, wait := time.Now(), max(minVerifyWait, verifyBudget-c.verifyWaited)
	waiting, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	want, result := c.checksums[k.output.id.N], make(chan error)
	c.reading.Go(func() {
		err := compareFile(c.running, c.cfg.Store, k.name, want)
		if time.Since(began) < wait { // in a simulation, the scheduler must not decide a tie
			select {
			case result <- err:
				return
			case <-waiting.Done():
			}
		}
		c.loop.Post(checkEnded{k, err})
	})
	select {
	case k.err = <-result:
	case <-waiting.Done():
		c.readers++
		c.cfg.Machine.Gate() // if the check is slow because of a pause, start no more during it
	}
	c.verifyWaited += time.Since(began)
}

// endChecks continues the commits whose checks have ended in a batch, and starts queued checks.
func (c *Coordinator) endChecks(batch []event) {
	var ended []output
	for _, e := range batch {
		if e, ok := e.(checkEnded); ok {
			c.readers--
			e.check.err = e.err
			ended = append(ended, e.check.output)
		}
	}
	// Checks that end at the same time are posted in any order.
	slices.SortFunc(ended, func(a, b output) int { return cmp.Compare(a.id.N, b.id.N) })
	for _, o := range ended {
		c.retryCommit(o)
	}
	for len(c.queued) > 0 && c.readers < maxReaders {
		k := c.queued[0]
		c.queued = c.queued[1:]
		c.startCheck(k)
		c.retryCommit(k.output)
	}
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
		err := wal.Await(verifyChunk, func() error {
			return extendChecksum(stage, &sum, s, name, want.Bytes)
		})
		cancel()
		if err != nil {
			return err
		}
	}
	if sum != want {
		return fmt.Errorf("%s %w", name, errCorrupt)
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
		if ctx.Err() != nil {
			break
		}
	}
	return nil
}
