package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/register"

	"6.824/mr"
)

// These steps of the pipeline write to the output directory.

func init() {
	register.DoFn5x1[context.Context, int64, func(*int64) bool, func(*Line) bool,
		func(int64, Part), error](&writeFn{})
	register.DoFn3x1[context.Context, int64, func(*Part) bool, error](&commitFn{})
	register.Emitter2[int64, Part]()
	register.Iter1[int64]()
	register.Iter1[Line]()
	register.Iter1[Part]()
}

// Part is the file of a partition.
type Part struct {
	Partition int64
	Temp      string // Temp is its name until it is published.
	Size      int64
	SHA256    []byte
}

func (p Part) finalName() string { return mr.OutputFile(int(p.Partition)) }

// writeFn sorts the lines of a partition in memory and writes them to a temporary file.
type writeFn struct{ Out output }

func (f *writeFn) ProcessElement(ctx context.Context, partition int64, _ func(*int64) bool,
	next func(*Line) bool, emit func(int64, Part)) error {
	lines := collect(next)
	slices.SortFunc(lines, func(a, b Line) int { return bytes.Compare(a.Key, b.Key) })
	dir, err := f.Out.open(ctx)
	if err != nil {
		return err
	}
	defer dir.close()
	// The random number makes the name unique to this attempt.
	temp := workFile(fmt.Sprintf("out-%d-%08x", partition, rand.Uint32()))
	part := Part{Partition: partition, Temp: dir.name(temp)}
	err = dir.create(ctx, part.Temp, func() error { return writePart(ctx, dir, &part, lines) })
	if err != nil {
		return err
	}
	emit(0, part)
	return nil
}

// writePart writes the temporary file of a part, and fills in its size and hash.
func writePart(ctx context.Context, dir outputDir, part *Part, lines []Line) error {
	file, err := dir.fs.OpenWrite(ctx, dir.path(part.Temp))
	if err != nil {
		return err
	}
	hash := sha256.New()
	w := bufio.NewWriterSize(io.MultiWriter(file, hash), 1<<16)
	for _, line := range lines {
		w.Write(line.Key)
		w.WriteByte(' ')
		w.Write(line.Value)
		w.WriteByte('\n')
		part.Size += int64(len(line.Key) + len(line.Value) + len(" \n"))
	}
	err = w.Flush()
	part.SHA256 = hash.Sum(nil)
	return errors.Join(err, file.Close())
}

// commitFn gets the attempts that the engine has accepted, one per partition. It lists them in the
// manifest for the command, or publishes them itself if no command waits for the job.
type commitFn struct {
	Out        output
	Unattended bool
}

func (f *commitFn) ProcessElement(ctx context.Context, _ int64, next func(*Part) bool) error {
	parts := collect(next)
	dir, err := f.Out.open(ctx)
	if err != nil {
		return err
	}
	defer dir.close()
	if f.Unattended {
		return dir.publishUnattended(ctx, parts)
	}
	manifest, err := json.Marshal(parts)
	if err != nil {
		return err
	}
	name := dir.name(manifestFile)
	return dir.create(ctx, name, func() error { return dir.write(ctx, name, manifest) })
}

// collect returns the values of one of Beam's iterators.
func collect[T any](next func(*T) bool) (all []T) {
	var zero T
	for value := zero; next(&value); value = zero {
		all = append(all, value)
	}
	return all
}
