// Mr runs a whole MapReduce job on this machine: a coordinator, and worker processes.
//
//	mr [-workers N] [-nreduce R] [-o DIR] [-split MB] [-nocombine] [-skip] [-patience DURATION]
//	   [-encoding NAME] [-textonly] APP FILE-OR-DIR...
//	mr -streaming map|reduce APP
//
// APP is words, an application in mr/apps, or the path of a plugin, *.so, that exports Map
// and Reduce. A directory stands for all files below it. The output is in DIR, as mr-out-0 and so
// on, with a line per key. It replaces an earlier job's output once it is whole, so a job that
// reads another one's output needs another DIR.
//
// With -streaming, mr is a mapper or reducer for Hadoop Streaming and compatible engines: it reads
// standard input and writes lines of a key, a tab and a value.
//
// The exit status is 0 if the job has succeeded, 1 if not, 2 if it could not be started, and 130
// after Ctrl-C.
package main

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"time"

	"6.824/main/internal/mrcmd"
	"6.824/main/internal/mrinput"
	"6.824/main/internal/mrtext"
	"6.824/mr"
)

func main() { mrcmd.Main("mr", run) }

func run(args []string) error {
	f := mrcmd.Flags("mr [-workers N] [-nreduce R] [-o DIR] APP FILE-OR-DIR...\n" +
		"       mr -streaming map|reduce APP")
	memory := mr.MemoryLimit()
	workers := f.Int("workers", defaultWorkers(runtime.NumCPU(), memory),
		"`number` of worker processes")
	reduces := f.Int("nreduce", 10, "`number` of reduce tasks, and so of output files")
	out := f.String("o", ".", "the `DIR` for the output")
	encoding := mrcmd.EncodingFlag(f)
	textOnly := f.Bool("textonly", false,
		"leave out, and name, the files that are not text in the encoding")
	nocombine := f.Bool("nocombine", false, mrcmd.NoCombineHelp)
	skip := f.Bool("skip", false, mrcmd.SkipHelp)
	patience := f.Duration("patience", 30*time.Second,
		"give up after `DURATION` if no worker can write, as on a full disk")
	split := f.Int("split", 32, "cut input files larger than this many `MB` if the app allows it "+
		"(0: never); pieces are smaller if memory is short, or a worker would be idle")
	streaming := f.String("streaming", "",
		"be a mapper or reducer of Hadoop Streaming: `map|reduce`")
	worker := f.String("worker", "",
		"be a worker of the coordinator at `ADDRESS`; a job starts its workers with this")
	workerName := f.String("name", "", "with -worker: its `NAME`")
	name, app, rest, err := mrcmd.Parse(f, args)
	if err != nil {
		return err
	}
	if *nocombine {
		app.Combine = nil
	}
	switch {
	case *streaming == "map":
		return mr.StreamMap(app, os.Getenv("mapreduce_map_input_file"), os.Stdin, os.Stdout,
			os.Stderr)
	case *streaming == "reduce":
		return mr.StreamReduce(app, os.Stdin, os.Stdout, os.Stderr)
	case *streaming != "":
		return mrcmd.Usagef("-streaming must be map or reduce, not %q", *streaming)
	case *worker != "":
		return work(*worker, *workerName, app, *out)
	case *workers < 1:
		return mrcmd.Usagef("-workers must be 1 or more, not %d", *workers)
	case *reduces < 1:
		return mrcmd.Usagef("-nreduce must be 1 or more, not %d", *reduces)
	case *split < 0:
		return mrcmd.Usagef("-split must be 0 or more, not %d", *split)
	case *patience <= 0:
		return mrcmd.Usagef("-patience must be more than 0, not %v", *patience)
	case *textOnly && app.Decode == nil:
		return mrcmd.Usagef("-textonly does not go with -encoding raw, a plugin's default")
	case len(rest) == 0:
		return mrcmd.Usagef("no input files")
	}
	names, err := mrinput.Find(context.Background(), rest, *out, os.Stderr)
	if err == nil && *textOnly {
		names, err = mrtext.TextFiles(app, names, os.Stderr)
	}
	if err != nil {
		return mrcmd.Usage(err)
	}
	if len(names) == 0 {
		return mrcmd.Usagef("no files in %v", rest)
	}
	files, err := mr.Stat(names)
	if err != nil {
		return mrcmd.Usage(err)
	}
	for _, f := range files {
		if err := f.CheckFits(); err != nil && !app.Pieces && !app.Lines {
			return fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	perWorker := workerMemory(memory, *workers)
	size := int64(0)
	if app.Pieces {
		size = pieceSize(files, *workers, min(int64(*split)<<20, perWorker/8))
	}
	j := &job{
		app: name, files: files, splits: mr.Splits(files, size), out: *out,
		workers: *workers, memory: perWorker, encoding: *encoding,
		reduces: *reduces, nocombine: *nocombine, skip: *skip, patience: *patience,
	}
	return mrcmd.Interruptible(j.run)
}
