// Package mrinput finds the input files of a MapReduce job on this machine.
package mrinput

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/internal/command"
	"6.824/mr"
	"6.824/mr/store"
)

// Why something in an input directory is not read.
const (
	ownOutput = "output of an earlier job, which this one replaces"
	workFile  = "work files of a job"
	link      = "symbolic links; name them as arguments to read them"
	special   = "not regular files"
)

// commandFile matches the names of the work files that mr, mrbeam and their probes add to those of
// [mr.IsWorkFile].
var commandFile = regexp.MustCompile(
	`^mr-([0-9a-f]{8}-(running|probe|manifest|publishing|out-[0-9]+-[0-9a-f]{8})|probe-[0-9]+)$`)

func isWorkFile(name string) bool { return mr.IsWorkFile(name) || commandFile.MatchString(name) }

// A finder collects the input of a job.
type finder struct {
	out     fs.FileInfo // the output directory; nil if there is none yet
	files   []string
	skipped map[string][]string // by reason
}

// Find returns the files in args and below the directories in args, sorted, and each once however
// its directory is spelled. It prints to notes what it leaves out of those directories: links,
// special files, work files of jobs, and earlier output in the directory out. It returns an
// error if the input is the output of an unfinished job; see [CheckFinished].
func Find(ctx context.Context, args []string, out string, notes io.Writer) ([]string, error) {
	f := finder{skipped: map[string][]string{}}
	f.out, _ = os.Stat(out)
	for _, arg := range args {
		info, err := os.Stat(arg)
		if err == nil && info.IsDir() {
			err = f.walk(ctx, Clean(arg))
		} else if err == nil { // whatever it is: opening it checks that
			dir, name := filepath.Split(arg)
			f.files = append(f.files, filepath.Join(Clean(dir), name))
		}
		if err != nil {
			return nil, fmt.Errorf("input: %w", err)
		}
	}
	files := distinct(f.files)
	f.print(notes, files)
	if err := CheckFinished(files); err != nil {
		return nil, err
	}
	if len(files) == 0 && f.skipped[ownOutput] != nil {
		return nil, fmt.Errorf("no files in %v but the output of an earlier job: "+
			"to read that, give this job another output directory with -o", args)
	}
	return files, nil
}

// Clean returns the shortest spelling of a directory's path. That of [filepath.Clean] names
// another directory if ".." follows a symbolic link.
func Clean(dir string) string {
	cleaned := filepath.Clean(dir)
	if _, err := os.Stat(dir); err != nil || !strings.Contains(dir, "..") ||
		resolve(cleaned) == resolve(dir) {
		return cleaned
	}
	return resolve(dir)
}

// resolve returns an absolute path without symbolic links, if possible.
func resolve(dir string) string {
	path, err := filepath.EvalSymlinks(dir)
	if err == nil && !filepath.IsAbs(path) {
		var here string
		if here, err = os.Getwd(); err == nil {
			here, err = filepath.EvalSymlinks(here)
		}
		path = filepath.Join(here, path)
	}
	if err != nil {
		return dir
	}
	return path
}

// walk adds the files below a directory.
func (f *finder) walk(ctx context.Context, dir string) error {
	entries, err := os.ReadDir(dir)
	info, statErr := os.Stat(dir)
	if err := cmp.Or(err, statErr, ctx.Err()); err != nil {
		return err
	}
	found := len(f.files)
	for _, e := range entries {
		path, why := filepath.Join(dir, e.Name()), ""
		switch {
		case e.IsDir():
			if err := f.walk(ctx, path); err != nil {
				return err
			}
			continue
		case mr.IsOutputFile(e.Name()) && os.SameFile(info, f.out):
			why = ownOutput
		case isWorkFile(e.Name()):
			why = workFile
		case e.Type()&fs.ModeSymlink != 0:
			why = link
		case !e.Type().IsRegular():
			why = special
		default:
			f.files = append(f.files, path)
			continue
		}
		f.skipped[why] = append(f.skipped[why], path)
	}
	if len(f.files) == found && !os.SameFile(info, f.out) { // its output may be yet to come
		return checkNoJob(dir, dir)
	}
	return nil
}

// distinct sorts paths, and keeps the first of those that name one entry of one directory.
func distinct(paths []string) []string {
	slices.Sort(paths)
	resolved, seen := map[string]string{}, map[[2]string]bool{}
	return slices.DeleteFunc(paths, func(path string) bool {
		dir := filepath.Dir(path)
		if resolved[dir] == "" {
			resolved[dir] = resolve(dir)
		}
		entry := [2]string{resolved[dir], filepath.Base(path)}
		duplicate := seen[entry]
		seen[entry] = true
		return duplicate
	})
}

// print names what is not among the sorted files.
func (f *finder) print(w io.Writer, files []string) {
	for _, why := range []string{ownOutput, workFile, link, special} {
		paths := slices.DeleteFunc(distinct(slices.Clone(f.skipped[why])), func(path string) bool {
			_, read := slices.BinarySearch(files, path) // an argument names it
			return read
		})
		if len(paths) > 0 {
			fmt.Fprintf(w, "not read (%s):\n  %s\n", why, strings.Join(paths, "\n  "))
		}
	}
}

// Explain turns a [store.InputError] into a usage error that names the flag -o. Other errors stay
// as they are.
func Explain(err error) error {
	if _, ok := errors.AsType[*store.InputError](err); ok {
		return command.Usage(fmt.Errorf("%w, as with -o next", err))
	}
	return err
}
