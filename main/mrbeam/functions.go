package main

import (
	"context"
	"fmt"
	"iter"
	"sync/atomic"
	"unsafe"

	"github.com/apache/beam/sdks/v2/go/pkg/beam"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/register"

	"6.824/main/internal/mrcmd"
	"6.824/mr"
	"6.824/mr/shuffle"
)

// These types adapt the app's functions to Beam. Keys and values are []byte, since Beam's strings
// must be valid UTF-8 and an app's need not be.

func init() {
	register.DoFn3x1[context.Context, string, func(key, value []byte), error](&mapFn{})
	register.DoFn4x1[context.Context, []byte, func(*[]byte) bool, func(int64, Line),
		error](&reduceFn{})
	register.Function1x2(partitionFn)
	register.Emitter2[[]byte, []byte]()
	register.Emitter2[int64, Line]()
	register.Iter1[[]byte]()
}

// namespace is the namespace of the app's counters in Beam.
const namespace = "6.824"

// Line is a line of the output.
type Line struct{ Key, Value []byte }

// mapFn calls Map for files.
type mapFn struct {
	App      []byte
	Base     []byte // Relative names of files are resolved against this directory.
	Encoding string
	Combine  bool
	Out      output

	app      mr.App
	combiner *combiner // of the current bundle, which succeeds or fails as a whole
}

// Setup also checks the output directory, so that a job that can't deliver fails before its work.
func (f *mapFn) Setup(ctx context.Context) error {
	dir, err := f.Out.open(ctx)
	if err != nil {
		return err
	}
	defer dir.close()
	err = dir.checkRunning(ctx)
	if err != nil {
		return err
	}
	f.app, err = mrcmd.Lookup(string(f.App), f.Encoding)
	return err
}

func (f *mapFn) StartBundle(context.Context, func(key, value []byte)) {
	f.combiner = newCombiner(f.app.Combine)
}

func (f *mapFn) ProcessElement(ctx context.Context, name string,
	emit func(key, value []byte)) error {
	contents, err := read(ctx, resolve(string(f.Base), name))
	if err != nil {
		return fmt.Errorf("can't read the input %s: %w", name, err)
	}
	if !f.Combine {
		return f.call(ctx, name, contents,
			func(key, value string) { emit([]byte(key), []byte(value)) })
	}
	return f.call(ctx, name, contents,
		func(key, value string) { f.combiner.add(key, value, emit) })
}

func (f *mapFn) FinishBundle(_ context.Context,
	emit func(key, value []byte)) {
	f.combiner.flush(emit)
}

func (f *mapFn) call(ctx context.Context, name, contents string,
	emit func(key, value string)) error {
	counters, err := f.app.CallMap(name, contents, emit)
	count(ctx, counters)
	return err
}

// reduceFn calls Reduce for a key, and emits the result with its partition.
type reduceFn struct {
	App     []byte
	Reduces int

	app mr.App
}

func (f *reduceFn) Setup() (err error) {
	f.app, err = mrcmd.Lookup(string(f.App), "raw")
	if f.app.Partition == nil {
		f.app.Partition = shuffle.Hash
	}
	return err
}

func (f *reduceFn) ProcessElement(ctx context.Context, key []byte, values func(*[]byte) bool,
	emit func(int64, Line)) error {
	var loops atomic.Int64
	value, counters, err := f.app.CallReduce(string(key), stringsOf(values, &loops))
	if loops.Load() > 1 { // err may be a consequence of that
		return fmt.Errorf("the Reduce of the key %q began a second loop over its values, "+
			"which can be read only once: use one loop, or keep them with slices.Collect", key)
	}
	if err != nil {
		return err
	}
	count(ctx, counters)
	p := f.app.Partition(string(key), f.Reduces)
	if p < 0 || p >= f.Reduces {
		return fmt.Errorf("the partition of the key %q is %d, not from 0 to %d", key, p,
			f.Reduces-1)
	}
	emit(int64(p), Line{key, []byte(value)})
	return nil
}

func partitionFn(p int64) (int64, int64) { return p, p }

// stringsOf returns an iterator that counts the loops over it. Only the first gets any values.
func stringsOf(values func(*[]byte) bool, loops *atomic.Int64) iter.Seq[string] {
	return func(yield func(string) bool) {
		if loops.Add(1) > 1 {
			return
		}
		for v := []byte(nil); values(&v); {
			if !yield(string(v)) {
				return
			}
		}
	}
}

// read reads a file of any file system that Beam supports.
func read(ctx context.Context, name string) (string, error) {
	fs, err := filesystem.New(ctx, name)
	if err != nil {
		return "", err
	}
	defer fs.Close()
	b, err := filesystem.Read(ctx, fs, name)
	return unsafe.String(unsafe.SliceData(b), len(b)), err // b is never written again
}

// count adds to Beam's counters, which only include committed bundles.
func count(ctx context.Context, counters map[string]int64) {
	for name, n := range counters {
		beam.NewCounter(namespace, name).Inc(ctx, n)
	}
}
