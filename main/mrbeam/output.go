package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/register"

	"6.824/mr"
	"6.824/mr/store"
)

func init() {
	register.DoFn5x1[context.Context, int64, func(*int64) bool, func(*Line) bool,
		func(int64, Part), error](&writeFn{})
	register.DoFn3x1[context.Context, int64, func(*Part) bool, error](&commitFn{})
	register.Emitter2[int64, Part]()
	register.Iter1[int64]()
	register.Iter1[Line]()
	register.Iter1[Part]()
}

// output is the directory that a job writes to. Files get temporary names until all of them are
// complete; only then are they renamed, so a job that fails leaves no output. On file systems
// without a rename (gs://, s3://) a file is copied, and appears once the copy is complete.
type output struct {
	Dir string
	Job string // part of the temporary names
}

// path returns the path of a file.
func (o output) path(name string) string {
	if remote(o.Dir) {
		return strings.TrimSuffix(o.Dir, "/") + "/" + name
	}
	return filepath.Join(o.Dir, name)
}

// pattern returns the path of a pattern of names. Special characters in Dir are quoted.
func (o output) pattern(names string) string {
	return output{Dir: plain.Replace(o.Dir)}.path(names)
}

// plain quotes special characters as character classes: not every file system has other quotes.
var plain = strings.NewReplacer("*", "[*]", "?", "[?]", "[", "[[]", `\`, `[\\]`)

// Part is the file of a partition.
type Part struct {
	Partition int64
	Temp      string // its temporary path
}

// writeFn sorts the lines of a partition in memory and writes them to a temporary file.
type writeFn struct{ Out output }

func (f *writeFn) ProcessElement(ctx context.Context, partition int64, _ func(*int64) bool,
	lines func(*Line) bool, emit func(int64, Part)) error {
	var all []Line
	for line := (Line{}); lines(&line); line = (Line{}) {
		all = append(all, line)
	}
	slices.SortFunc(all, func(a, b Line) int { return bytes.Compare(a.Key, b.Key) })
	// The random number makes the name unique to this attempt.
	temp := f.Out.path(fmt.Sprintf("mr-%s-out-%d-%08x", f.Out.Job, partition, rand.Uint32()))
	if err := write(ctx, temp, all); err != nil {
		return fmt.Errorf("can't write the output %s: %w", temp, err)
	}
	emit(0, Part{partition, temp})
	return nil
}

func write(ctx context.Context, name string, lines []Line) error {
	fs, err := filesystem.New(ctx, name)
	if err != nil {
		return err
	}
	defer fs.Close()
	f, err := fs.OpenWrite(ctx, name)
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(f, 1<<16)
	for _, line := range lines {
		w.Write(line.Key)
		w.WriteByte(' ')
		w.Write(line.Value)
		w.WriteByte('\n')
	}
	return errors.Join(w.Flush(), f.Close())
}

// commitFn gives the files of all partitions their final names, and removes the files of other
// attempts and the rest of an earlier job's output.
type commitFn struct{ Out output }

func (f *commitFn) ProcessElement(ctx context.Context, _ int64, parts func(*Part) bool) error {
	fs, err := filesystem.New(ctx, f.Out.Dir)
	if err != nil {
		return err
	}
	defer fs.Close()
	written := map[string]bool{}
	for part := (Part{}); parts(&part); {
		written[mr.OutputFile(int(part.Partition))] = true
		name := f.Out.path(mr.OutputFile(int(part.Partition)))
		if err := rename(ctx, fs, part.Temp, name); err != nil {
			return fmt.Errorf("can't create the output %s: %w", name, err)
		}
	}
	surplus := func(name string) bool { return mr.IsOutputFile(name) && !written[name] }
	return errors.Join(f.Out.remove(ctx, "mr-out-*", surplus), f.Out.clean(ctx))
}

// rename renames a file, unless an earlier attempt has done it.
func rename(ctx context.Context, fs filesystem.Interface, from, to string) error {
	err := filesystem.Rename(ctx, fs, from, to)
	if err == nil {
		return nil
	}
	if there, e := fs.List(ctx, plain.Replace(from)); e != nil || len(there) > 0 {
		return err
	}
	if there, e := fs.List(ctx, plain.Replace(to)); e != nil || len(there) == 0 {
		return err
	}
	return nil
}

// clean removes the job's temporary files.
func (o output) clean(ctx context.Context) error {
	return o.remove(ctx, "mr-"+o.Job+"-*", func(string) bool { return true })
}

// remove removes the chosen files among those whose names match a pattern.
func (o output) remove(ctx context.Context, pattern string, chosen func(name string) bool) error {
	fs, err := filesystem.New(ctx, o.Dir)
	if err != nil {
		return err
	}
	defer fs.Close()
	names, err := fs.List(ctx, o.pattern(pattern))
	if r, ok := fs.(filesystem.Remover); ok {
		for _, name := range names {
			if chosen(filepath.Base(name)) {
				err = errors.Join(err, r.Remove(ctx, name))
			}
		}
	}
	return err
}

// probe returns an error if files can't be created in the directory.
func (o output) probe(ctx context.Context) error {
	if err := write(ctx, o.path("mr-"+o.Job+"-probe"), nil); err != nil {
		return fmt.Errorf("the output directory %s is not writable: %w", o.Dir, err)
	}
	return o.clean(ctx)
}

// claim keeps other jobs out of the directory, if it is a local one. It returns an error if the
// output would replace one of the inputs.
func (o output) claim(inputs []string) (unlock func(), err error) {
	if remote(o.Dir) {
		for _, input := range inputs {
			if name, ok := strings.CutPrefix(input, o.path("")); ok && mr.IsOutputFile(name) {
				return nil, &store.InputError{Input: input, File: input}
			}
		}
		return func() {}, nil
	}
	dir, err := store.NewDir(o.Dir)
	if err == nil {
		err = dir.CheckInputs(inputs, mr.IsOutputFile)
	}
	if err != nil {
		return nil, err
	}
	return dir.Lock()
}
