// Mrbeam runs an application of mr/apps as an Apache Beam pipeline, and so on any engine
// that runs such pipelines. README.md says what has been tested on which engine.
//
//	mrbeam [-runner prism] [-nreduce N] [-o DIR] [-nocombine] [-v] [BEAM'S FLAGS] APP FILE-OR-DIR...
//
// APP is the name of an application in mr/apps, or the path of a plugin, *.so, that exports Map
// and Reduce. A directory stands for all files below it. Files and DIR may also be URLs of a file
// system that Beam supports (gs://, s3://); URLs of files are patterns. The output is in DIR, as
// mr-out-0 and so on, identical to the output of mr.
//
// The exit status is 0 if the job has succeeded, 1 if it has failed or an input is unreadable, 2
// after a usage error, and 130 after Ctrl-C.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/apache/beam/sdks/v2/go/pkg/beam"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/options/jobopts"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/runners"

	"6.824/main/internal/mrinput"
	"6.824/main/mr/mrcmd"
	"6.824/mr"

	_ "github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem/s3"
	// every runner, gs:// and the local file system
	_ "github.com/apache/beam/sdks/v2/go/pkg/beam/x/beamx"
)

func main() {
	mrcmd.Main("mrbeam", func(args []string) error {
		return mrcmd.Interruptible(func(ctx context.Context) error { return run(ctx, args) })
	})
}

const synopsis = "mrbeam [-runner prism] [-nreduce N] [-o DIR] APP FILE-OR-DIR..."

// engines are the runners in Beam's Go SDK. The first is the default and runs in this process.
var engines = []string{"prism", "flink", "dataflow", "spark", "universal"}

// These flags are added to Beam's, which are global. Workers only get Beam's.
var (
	reduces   = flag.Int("nreduce", 10, "`number` of output files")
	out       = flag.String("o", ".", "the `DIR` for the output")
	nocombine = flag.Bool("nocombine", false,
		mrcmd.NoCombineHelp)
	encoding = mrcmd.EncodingFlag(flag.CommandLine)
	verbose  = flag.Bool("v", false, "show the log of Prism in this process")
)

func run(ctx context.Context, args []string) error {
	name, rest, err := parse(args)
	if err != nil {
		return err
	}
	// In a worker started by an engine this does not return. A worker has no APP argument: the
	// name is in the functions that it receives.
	beam.Init()
	if name == "" {
		return mrcmd.Usagef("missing APP: %s", mrcmd.Apps())
	}
	app, err := mrcmd.Lookup(name, *encoding)
	if err != nil {
		return mrcmd.Usage(err)
	}
	if *runners.Runner == "" {
		*runners.Runner = engines[0]
	}
	switch {
	case !slices.Contains(engines, *runners.Runner):
		return mrcmd.Usagef("-runner must be one of %s, not %q", strings.Join(engines, ", "),
			*runners.Runner)
	case *runners.Runner != "prism" && *runners.Runner != "dataflow" && *jobopts.Endpoint == "":
		return mrcmd.Usagef("-runner %s needs its job service: -endpoint HOST:PORT",
			*runners.Runner)
	case *reduces < 1:
		return mrcmd.Usagef("-nreduce must be 1 or more, not %d", *reduces)
	case len(rest) == 0:
		return mrcmd.Usagef("no input files")
	}
	embedded := *runners.Runner == "prism" && *jobopts.Endpoint == "" // in this process
	if embedded && !*verbose {
		slog.SetDefault(slog.New(slog.DiscardHandler)) // errors are returned
	}
	if !remote(*out) {
		*out = mrinput.Clean(*out)
	}
	files, err := inputs(ctx, rest, *out)
	if err != nil {
		return err
	}
	o := output{Dir: *out, Job: mr.NewID()}
	if err := o.probe(ctx); err != nil {
		return mrcmd.Usage(err)
	}
	unlock, err := o.claim(files)
	if err != nil {
		return mrcmd.Usage(mrinput.Explain(err))
	}
	defer unlock()
	j := job{app: app.Name, path: name, files: files, out: o, reduces: *reduces,
		combine: app.Combine != nil && !*nocombine, embedded: embedded, encoding: *encoding}
	return j.run(ctx)
}

// parse parses the flags, which may precede or follow APP, and APP.
func parse(args []string) (name string, rest []string, err error) {
	f := flag.CommandLine
	f.Init("mrbeam", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.Usage = func() {
		fmt.Fprintf(f.Output(), "usage: %s\n\nAPP is %s. The runner is one of %s.\n\n"+
			"Most of these flags are Beam's:\n\n", synopsis, mrcmd.Apps(),
			strings.Join(engines, ", "))
		f.PrintDefaults()
	}
	if err = mrcmd.ParseFlags(f, args); err == nil && f.NArg() > 0 {
		name = f.Arg(0)
		err = mrcmd.ParseFlags(f, f.Args()[1:])
	}
	return name, f.Args(), err
}
