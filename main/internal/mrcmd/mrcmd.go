// Package mrcmd, for tools, has what the MapReduce commands share: exit statuses, signals and the
// APP argument.
package mrcmd

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"6.824/main/internal/command"
	"6.824/main/internal/mrtext"
	"6.824/main/internal/program"
	"6.824/mr"
	"6.824/mr/apps"
)

// Help for flags that several commands have.
const (
	NoCombineHelp = "do not combine the values of a key before they leave a map task"
	SkipHelp      = "skip records at which Map or Reduce has panicked twice, or two workers died"
)

// Usage marks an error as a mistake in the command line. Nil and [flag.ErrHelp] stay as they are.
func Usage(err error) error { return command.Usage(err) }

// Usagef formats a mistake in the command line.
func Usagef(format string, args ...any) error { return command.Usagef(format, args...) }

// ErrInterrupted is the error of a command that a signal has ended.
var ErrInterrupted = command.WithStatus(command.Interrupted, errors.New("interrupted"))

// Main runs a command and exits with its status: 0 if it has succeeded or printed help, 2 after an
// error of the command line, 130 after [ErrInterrupted], and 1 after any other error.
func Main(name string, run func(args []string) error) {
	if program.AnswerVersion(os.Stdout, name, os.Args[1:]) {
		os.Exit(command.Success)
	}
	args := os.Args[1:]
	if runtime.GOOS == "windows" {
		args = expandPatterns(args)
	}
	os.Exit(command.Report(os.Stderr, name, run(args)))
}

// expandPatterns replaces arguments such as pg-*.txt with the files that they match, which cmd and
// PowerShell leave to the program. No name on Windows contains * or ?, but it may contain [.
func expandPatterns(args []string) (all []string) {
	for _, arg := range args {
		matches, _ := filepath.Glob(strings.ReplaceAll(arg, "[", "[[]")) // which is well-formed
		if len(matches) == 0 || !strings.ContainsAny(arg, "*?") {
			matches = []string{arg}
		}
		all = append(all, matches...)
	}
	return all
}

// Interruptible calls f with a context that ends at the first SIGINT or SIGTERM, so that f can
// clean up. A second signal ends the process.
func Interruptible(f func(context.Context) error) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop)
	err := f(ctx)
	if err != nil && ctx.Err() != nil {
		return ErrInterrupted
	}
	return err
}

// Grace is how long a worker may take to stop.
const Grace = 3 * time.Second

// Work is [mr.WorkAt] for a process that has nothing else to do. Map and Reduce can't be
// interrupted: if they run for longer than Grace after the end of ctx, the process exits.
func Work(ctx context.Context, address, name string, app mr.App, dir string) error {
	defer context.AfterFunc(ctx, func() {
		time.Sleep(Grace)
		os.Exit(command.Interrupted)
	})()
	return mr.WorkAt(ctx, address, name, app, dir)
}

// Apps lists the possible values of APP.
func Apps() string {
	return strings.Join(append(apps.Names(), mrtext.WordsName), ", ") +
		", or the path of a plugin, *.so"
}

// EncodingFlag adds -encoding to a flag set. [Parse] applies it to the app.
func EncodingFlag(f *flag.FlagSet) *string { return f.String("encoding", "", encodingHelp) }

const encodingHelp = "`NAME` of the input's encoding, such as gbk, shift_jis or windows-1252;\n" +
	"gzip and byte order marks are recognized anyway. auto: the rest is UTF-8;\n" +
	"raw: pass any bytes as they are (default auto; for a plugin raw)"

// Lookup returns the app for a value of APP and a value of -encoding.
func Lookup(name, encoding string) (app mr.App, err error) {
	plugin := filepath.Ext(name) == ".so"
	switch {
	case name == mrtext.WordsName:
		app, err = mrtext.Words()
	case plugin || slices.Contains(apps.Names(), name):
		app, err = apps.Lookup(name)
	default:
		err = fmt.Errorf("unknown app %q; known are %s", name, Apps())
	}
	if err != nil {
		return app, err
	}
	return mrtext.Decoding(app, encoding, plugin)
}

// Flags returns a flag set for ParseFlags. Its help begins with the command's synopsis.
func Flags(synopsis string) *flag.FlagSet {
	f := flag.NewFlagSet("", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.Usage = func() {
		fmt.Fprintf(f.Output(), "usage: %s\n\nAPP is %s.\n\n%s\n\n", synopsis, Apps(),
			mrtext.WordsHelp)
		f.PrintDefaults()
	}
	return f
}

// ParseFlags parses flags, and prints the help if asked to. The flag set must otherwise be silent.
func ParseFlags(f *flag.FlagSet, args []string) error {
	err := f.Parse(args)
	if errors.Is(err, flag.ErrHelp) {
		f.SetOutput(os.Stdout)
		f.Usage()
	}
	return Usage(err)
}

// Parse parses a command line of flags, APP and further arguments. Flags may also follow APP.
func Parse(f *flag.FlagSet, args []string) (name string, app mr.App, rest []string, err error) {
	if err := ParseFlags(f, args); err != nil {
		return "", app, nil, err
	}
	if name = f.Arg(0); name == "" {
		return "", app, nil, Usagef("missing APP: %s", Apps())
	}
	if err := ParseFlags(f, f.Args()[1:]); err != nil {
		return "", app, nil, err
	}
	encoding := "raw"
	if e := f.Lookup("encoding"); e != nil && e.Usage == encodingHelp {
		encoding = e.Value.String()
	}
	app, err = Lookup(name, encoding)
	return name, app, f.Args(), Usage(err)
}
