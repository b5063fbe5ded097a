package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem"

	"6.824/mr"
	"6.824/mr/store"
)

// output describes a job's output to the command and to the workers.
type output struct {
	Dir      []byte
	Job      string // Job is the ID in the names of the job's work files.
	Reduces  int
	Template bool // A template runs without the command, and so without a running marker.
}

// A workFile is the part of a work file's name that follows the job's ID.
type workFile string

const (
	// probeFile tests whether the directory is writable.
	probeFile workFile = "probe"
	// runningMarker permits the job to write. A worker that does not find it is looking at another
	// directory than the command, or belongs to a job that has been given up.
	runningMarker workFile = "running"
	// manifestFile lists the temporary files of all partitions once they are complete.
	manifestFile workFile = "manifest"
	// publishingMarker exists for as long as the output may be a mix of two jobs.
	publishingMarker workFile = "publishing"
)

// workFileName matches those files and the temporary files of partitions, for any job.
var workFileName = regexp.MustCompile(
	`^mr-[0-9a-f]{8}-(probe|running|manifest|publishing|out-[0-9]+-[0-9a-f]{8})$`)

// An outputDir is the open output directory of a job.
type outputDir struct {
	folder
	output
}

func (o output) open(ctx context.Context) (outputDir, error) {
	fs, err := filesystem.New(ctx, string(o.Dir))
	return outputDir{folder{fs, string(o.Dir)}, o}, err
}

func (o output) name(file workFile) string { return "mr-" + o.Job + "-" + string(file) }

// owns reports whether a file is one of this job's work files.
func (o output) owns(name string) bool { return strings.HasPrefix(name, o.name("")) }

// probe returns an error if files can't be created in the directory.
func (d outputDir) probe(ctx context.Context) error {
	err := d.write(ctx, d.name(probeFile), nil)
	if err != nil {
		return fmt.Errorf("the output directory %s is not writable: %w", d.dir, err)
	}
	return d.remove(context.WithoutCancel(ctx), d.name(probeFile))
}

// lock keeps other jobs out of the directory, if it is a local one. It returns an error if the job
// would replace or remove one of the inputs.
func (d outputDir) lock(inputs []string) (unlock func(), err error) {
	doomed := func(name string) bool {
		return mr.IsOutputFile(name) || workFileName.MatchString(name)
	}
	if remote(d.dir) {
		for _, input := range inputs {
			if name, ok := strings.CutPrefix(input, d.path("")); ok && doomed(name) {
				return nil, &store.InputError{Input: input, File: input}
			}
		}
		return func() {}, nil
	}
	dir, err := store.NewDir(d.dir)
	if err == nil {
		err = dir.CheckInputs(inputs, doomed)
	}
	if err != nil {
		return nil, err
	}
	return dir.Lock()
}

// takeOver permits this job to write, and no earlier one that has outlived its command.
func (d outputDir) takeOver(ctx context.Context) error {
	names, err := d.list(ctx)
	if err != nil {
		return err
	}
	for _, name := range names {
		if !workFileName.MatchString(name) || !strings.HasSuffix(name, string(runningMarker)) {
			continue
		}
		fmt.Fprintf(os.Stderr, "warning: this job supersedes the unfinished one that left %s\n",
			d.path(name))
		err = d.remove(ctx, name)
		if err != nil {
			return err
		}
	}
	return d.write(ctx, d.name(runningMarker), nil)
}

// checkRunning returns an error unless the job is permitted to write.
func (d outputDir) checkRunning(ctx context.Context) error {
	if d.Template {
		return nil
	}
	_, err := d.size(ctx, d.name(runningMarker))
	if err != nil {
		return fmt.Errorf("the workers don't share the output directory with the command, "+
			"or the job was given up or superseded: %w", err)
	}
	return nil
}

// creating is read-locked while a worker in this process creates a work file.
var creating sync.RWMutex

// create makes a work file by calling write, unless the job is given up before or meanwhile.
func (d outputDir) create(ctx context.Context, name string, write func() error) error {
	creating.RLock()
	defer creating.RUnlock()
	err := d.checkRunning(ctx)
	if err != nil {
		return err
	}
	err = write()
	if err != nil {
		return fmt.Errorf("can't write the output %s: %w", d.path(name), err)
	}
	err = d.checkRunning(ctx)
	if err != nil {
		return errors.Join(err, d.remove(ctx, name))
	}
	return nil
}

// giveUp withdraws the job's permission to write, and removes its work files but for the marker of
// a mix.
func (d outputDir) giveUp(ctx context.Context) error {
	creating.Lock()
	defer creating.Unlock()
	err := d.removeIf(ctx, func(name string) bool { return name == d.name(runningMarker) })
	if err != nil {
		return err
	}
	return d.removeIf(ctx, func(name string) bool {
		return d.owns(name) && name != d.name(publishingMarker)
	})
}
