// Mrworker executes map and reduce tasks for a coordinator (mrcoordinator) until the job is over.
//
//	mrworker [-o DIR] [-coordinator ADDRESS] [-encoding NAME] APP
//
// APP is words, an application in mr/apps, or the path of a plugin, *.so, that exports Map
// and Reduce. Over TCP mrworker needs the coordinator's secret in MR_TOKEN.
//
// The exit status is 0 if the job has succeeded, 1 if not, 2 after a usage error, and 130 after
// Ctrl-C.
package main

import (
	"context"

	"6.824/main/internal/mrcmd"
	"6.824/mr"
)

func main() { mrcmd.Main("mrworker", run) }

func run(args []string) error {
	f := mrcmd.Flags("mrworker [-o DIR] [-coordinator ADDRESS] [-encoding NAME] APP")
	out := f.String("o", ".", "the coordinator's `DIR` for output and intermediate files")
	address := f.String("coordinator", mr.Socket(),
		"the coordinator's `ADDRESS`: the path of a Unix socket, or host:port")
	mrcmd.EncodingFlag(f)
	nocombine := f.Bool("nocombine", false, mrcmd.NoCombineHelp)
	_, app, rest, err := mrcmd.Parse(f, args)
	switch {
	case err != nil:
		return err
	case len(rest) > 0:
		return mrcmd.Usagef("want one APP and nothing else, not %q", rest)
	case *nocombine:
		app.Combine = nil
	}
	return mrcmd.Interruptible(func(ctx context.Context) error {
		return mrcmd.Work(ctx, *address, "", app, *out)
	})
}
