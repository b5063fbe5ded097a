package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// CheckInputs returns an [InputError] if one of the paths leads to a file of the folder that a job
// will remove or replace. replaced reports whether a file's name is one of those; such names must
// be in lower case. The paths may be spelled in any way, and lead through symbolic links. A hard
// link under another name is safe, since a job never writes into an existing file. It is also an
// error if a directory has one of those names.
func (d *Dir) CheckInputs(paths []string, replaced func(name string) bool) error {
	names, err := d.List("")
	folder, statErr := os.Stat(d.Path("."))
	if err := errors.Join(err, statErr); err != nil {
		return err
	}
	lost := map[string]os.FileInfo{}
	for _, name := range names {
		if !replaced(name) {
			continue
		}
		if info, err := os.Stat(d.Path(name)); err == nil && info.IsDir() {
			return fmt.Errorf("%s is a directory, and the job needs its name", d.Path(name))
		}
		if info, err := os.Lstat(d.Path(name)); err == nil {
			lost[name] = info
		}
	}
	if len(lost) == 0 {
		return nil
	}
	for _, path := range paths {
		for _, step := range followLinks(path) {
			dir, name := filepath.Split(step)
			name = strings.ToLower(name) // the file system may ignore case
			if lost[name] == nil {
				continue
			}
			file, fileErr := os.Lstat(step)
			parent, parentErr := os.Stat(dir + ".")
			if fileErr == nil && parentErr == nil && os.SameFile(file, lost[name]) &&
				os.SameFile(parent, folder) {
				return &InputError{Input: path, File: d.Path(name)}
			}
		}
	}
	return nil
}

// InputError says that a job would remove or replace a file that it reads.
type InputError struct {
	Input string // as the job names it
	File  string // the same file in the job's folder
}

func (e *InputError) Error() string {
	what := e.Input
	if e.File != e.Input {
		what += ", which is " + e.File
	}
	return "the job would replace a file that it reads, " + what +
		": leave that out, or give the job another output directory"
}

// followLinks returns a path, the symbolic links that it leads to, and the file at their end.
func followLinks(path string) []string {
	steps := []string{path}
	for range 255 { // more than any system follows
		target, err := os.Readlink(path)
		if err != nil {
			break
		}
		if dir, _ := filepath.Split(path); !filepath.IsAbs(target) {
			target = dir + target // not cleaned: "link/.." is not "."
		}
		path, steps = target, append(steps, target)
	}
	if runtime.GOOS == "windows" { // where a file may also have a short name
		if end, err := filepath.EvalSymlinks(path); err == nil {
			steps = append(steps, end)
		}
	}
	return steps
}
