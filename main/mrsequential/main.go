// Mrsequential runs a MapReduce job in one process, without tasks or workers, and writes its
// output to mr-out-0, in place of all earlier output. That defines the correct output of any other
// way to run the job.
//
//	mrsequential [-encoding NAME] APP FILE...
//
// The exit status is 0 if the job has succeeded, 1 if not, 2 after a usage error, and 130 after
// Ctrl-C.
package main

import (
	"errors"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"6.824/labgob/wal/inuse"
	"6.824/main/internal/command"
	"6.824/main/internal/mrcmd"
	"6.824/main/internal/mrinput"
	"6.824/mr"
	"6.824/mr/store"
)

func main() { mrcmd.Main("mrsequential", run) }

func run(args []string) error {
	flags := mrcmd.Flags("mrsequential [-encoding NAME] APP FILE...")
	mrcmd.EncodingFlag(flags)
	_, app, files, err := mrcmd.Parse(flags, args)
	if err != nil {
		return err
	}
	if len(files) == 0 {
		return mrcmd.Usagef("no input files")
	}
	dir, err := store.NewDir(".")
	if err != nil {
		return err
	}
	unlock, err := dir.Lock() // a coordinator's output has the same name
	if err != nil {
		return err
	}
	defer unlock()
	out := mr.OutputFile(0)
	// If this process is killed, the next job in the folder removes a file of this name.
	temp := mr.ReduceFile("sequential", 0, 0) + ".tmp"
	replaced := func(name string) bool { return mr.IsOutputFile(name) || name == temp }
	if err := dir.CheckInputs(files, replaced); err != nil {
		return mrcmd.Usagef("%w; mrsequential writes to the working directory", err)
	}
	if err := mrinput.CheckFinished(files); err != nil {
		return mrcmd.Usage(err)
	}
	stamps := mr.Stamp(files)
	if err := dir.Remove(temp); err != nil {
		return err
	}
	f, err := dir.Create(temp)
	if err != nil {
		return err
	}
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	go func() {
		<-interrupted
		if runtime.GOOS == "windows" { // which removes no open file
			f.Close()
		}
		os.Remove(temp)
		os.Exit(command.Interrupted)
	}()
	_, err = mr.Sequential(app, files, store.OpenFile, f)
	if err = errors.Join(err, f.Close(), stamps.Check()); err == nil {
		err = store.SyncFile(temp) // or a power failure could lose the earlier output too
	}
	if err == nil {
		err = inuse.Retry(func() error { return os.Rename(temp, out) })
	}
	if err != nil {
		return errors.Join(err, os.Remove(temp))
	}
	return errors.Join(store.SyncFile(out), removeOtherOutputs(dir))
}

// removeOtherOutputs removes the rest of an earlier job's output, which mr-out-* would match too.
func removeOtherOutputs(dir *store.Dir) error {
	names, err := dir.List("mr-out-")
	for _, name := range names {
		if mr.IsOutputFile(name) && name != mr.OutputFile(0) {
			err = errors.Join(err, dir.Remove(name))
		}
	}
	return err
}
