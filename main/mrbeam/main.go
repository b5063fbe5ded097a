// Mrbeam runs an application of mr/apps as an Apache Beam pipeline, and so on any engine
// that runs such pipelines. README.md says what has been tested on which engine.
//
//	mrbeam [-runner prism] [-nreduce N] [-o DIR] [-nocombine] [-v] [BEAM'S FLAGS] APP FILE-OR-DIR...
//	mrbeam -serve PORT
//
// APP is words, an application in mr/apps, or the path of a plugin, *.so, that exports Map
// and Reduce. A directory stands for all files below it. Files and DIR may also be URLs of a file
// system that Beam supports (gs://, s3://); URLs of files are patterns. The output is in DIR, as
// mr-out-0 and so on, identical to the output of mr.
//
// The exit status is 0 if the whole output is in DIR (with -async: if the job is submitted), 1 if
// the job has failed or an input is unreadable, 2 after a usage error, and 130 after Ctrl-C.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math"
	"strings"

	"github.com/apache/beam/sdks/v2/go/pkg/beam"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/options/jobopts"

	"6.824/main/internal/mrcmd"
	"6.824/main/internal/mrinput"
	"6.824/main/internal/mrtext"
	"6.824/mr"

	_ "github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem/s3"
	// every runner, gs:// and the local file system
	_ "github.com/apache/beam/sdks/v2/go/pkg/beam/x/beamx"
)

func main() { mrcmd.Main("mrbeam", run) }

const synopsis = "mrbeam [-runner prism] [-nreduce N] [-o DIR] APP FILE-OR-DIR..."

// These flags are added to Beam's, which are global. Workers only get Beam's.
var (
	reduces   = flag.Int("nreduce", 10, "`number` of output files")
	out       = flag.String("o", ".", "the `DIR` for the output")
	nocombine = flag.Bool("nocombine", false,
		mrcmd.NoCombineHelp)
	encoding = mrcmd.EncodingFlag(flag.CommandLine)
	verbose  = flag.Bool("v", false, "show the log of Prism in this process")
	serve    = flag.Int("serve", 0,
		"run no job, but be a Prism for your jobs, on this `PORT` of loopback")
)

func run(args []string) error {
	name, rest, err := parse(args)
	if err != nil {
		return err
	}
	if beamFlag[bool]("worker") && beamFlag[string]("control_endpoint") == "" {
		return mrcmd.Usagef("-worker is for engines, and needs -control_endpoint")
	}
	// In a worker started by an engine this does not return. A worker has no APP argument: the
	// name is in the functions that it receives.
	beam.Init()
	if *serve != 0 {
		if name != "" || *serve < 0 || *serve > math.MaxUint16 {
			return mrcmd.Usagef("-serve takes a port from 1 to 65535, and no APP")
		}
		return mrcmd.Interruptible(func(ctx context.Context) error {
			return servePrism(ctx, *serve)
		})
	}
	var jobErr error
	err = mrcmd.Interruptible(func(ctx context.Context) error {
		j, err := newJob(ctx, name, rest)
		if err != nil {
			return err
		}
		jobErr = j.run(ctx)
		return jobErr
	})
	if errors.Is(jobErr, errMixed) {
		return jobErr // An interrupt must not hide this error.
	}
	return err
}

// newJob checks the command line and finds the input files.
func newJob(ctx context.Context, name string, args []string) (*job, error) {
	if name == "" {
		return nil, mrcmd.Usagef("missing APP: %s", mrcmd.Apps())
	}
	app, err := mrcmd.Lookup(name, *encoding)
	switch {
	case err != nil:
		return nil, mrcmd.Usage(err)
	case *reduces < 1:
		return nil, mrcmd.Usagef("-nreduce must be 1 or more, not %d", *reduces)
	case len(args) == 0:
		return nil, mrcmd.Usagef("no input files")
	}
	e := engineFromFlags()
	err = e.check(ctx, *out)
	if err != nil {
		return nil, mrcmd.Usage(err)
	}
	*jobopts.WorkerBinary, err = e.workerBinary(ownPlatform, name)
	if err != nil {
		return nil, mrcmd.Usage(err)
	}
	if e.embedded && !*verbose {
		slog.SetDefault(slog.New(slog.DiscardHandler)) // Prism also returns the errors it logs.
	}
	if !remote(*out) {
		*out = mrinput.Clean(*out)
	}
	files, err := inputs(ctx, args, *out)
	if err != nil {
		return nil, err
	}
	base, err := e.baseDir(files)
	if err != nil {
		return nil, mrcmd.Usage(err)
	}
	o := output{Dir: []byte(*out), Job: mr.NewID(), Reduces: *reduces,
		Template: e.mode == template}
	return &job{engine: e, app: name, appName: app.Name, files: files, encoding: *encoding,
		combine: app.Combine != nil && !*nocombine, out: o, base: base}, nil
}

// parse parses the flags, which may precede or follow APP, and APP.
func parse(args []string) (name string, rest []string, err error) {
	f := flag.CommandLine
	f.Init("mrbeam", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.Usage = func() {
		fmt.Fprintf(f.Output(), "usage: %s\n\nAPP is %s. The runner is one of %s.\n\n%s\n\n"+
			"Most of these flags are Beam's:\n\n", synopsis, mrcmd.Apps(),
			strings.Join(runnerNames, ", "), mrtext.WordsHelp)
		f.PrintDefaults()
	}
	if err = mrcmd.ParseFlags(f, args); err == nil && f.NArg() > 0 {
		name = f.Arg(0)
		err = mrcmd.ParseFlags(f, f.Args()[1:])
	}
	return name, f.Args(), err
}
