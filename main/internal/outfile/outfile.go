// Package outfile checks before a command's work that its results can be saved, and that saving
// them loses nothing. It compares files, not the spellings of their paths. Package atomicfile then
// writes them.
package outfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"6.824/main/internal/atomicfile"
)

// Input is a file or a folder that a command reads. It need not exist.
type Input struct {
	Path        string
	Description string // for errors: "the trace"
}

// Output is a file that a command writes.
type Output struct {
	Path string
	// Mark is a text near the beginning of each file of this kind. It tells an earlier result,
	// which may be replaced, from the other files of an input folder.
	Mark string
}

// PageMark is the [Output].Mark of web pages.
const PageMark = "<!doctype html>"

// Check is [CheckAgainst] for a command without input.
func Check(names ...string) error {
	var outputs []Output
	for _, name := range names {
		outputs = append(outputs, Output{Path: name})
	}
	return CheckAgainst(nil, outputs...)
}

// CheckAgainst returns an error if an output can't be written, is the same file as another output
// or an input, or would overwrite Go code or a file in an input folder that is no earlier result.
// Empty paths, devices and pipes are skipped. Existing files keep their contents, and no new ones
// are left behind.
func CheckAgainst(inputs []Input, outputs ...Output) error {
	var written []fs.FileInfo
	for _, out := range outputs {
		if out.Path == "" || atomicfile.Stream(out.Path) != nil {
			continue
		}
		// New files exist until the end, so that the file system says which paths are the same.
		info, remove, err := probe(out.Path)
		if err != nil {
			return err
		}
		defer remove()
		if !info.Mode().IsRegular() {
			continue
		}
		for _, other := range written {
			if os.SameFile(info, other) {
				return fmt.Errorf("%s is named twice", out.Path)
			}
		}
		written = append(written, info)
		if err := out.spares(inputs, info); err != nil {
			return err
		}
	}
	return nil
}

// probe opens a file for writing, and creates it if need be. remove undoes that.
func probe(path string) (info fs.FileInfo, remove func(), err error) {
	remove = func() {}
	info, err = os.Stat(path)
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return info, remove, nil // closing a pipe would end its reader
	}
	missing := errors.Is(err, fs.ErrNotExist)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return nil, nil, err
	}
	defer f.Close()
	if created, err := filepath.EvalSymlinks(path); missing && err == nil {
		remove = func() { os.Remove(created) } // and not a link that leads there
	} else if err == nil { // Replacing the file takes a new one beside it.
		beside, err := os.CreateTemp(filepath.Dir(created), "")
		if err != nil {
			return nil, nil, fmt.Errorf("%s can't be replaced: %w", path, err)
		}
		beside.Close()
		os.Remove(beside.Name())
	}
	info, err = f.Stat()
	return info, remove, err
}

// spares returns an error if writing the output, a regular file, would destroy an input or Go
// code.
func (out Output) spares(inputs []Input, file fs.FileInfo) error {
	path, err := filepath.EvalSymlinks(out.Path)
	if err != nil { // such as /dev/fd/3, if that is a file without a name
		path = out.Path
	}
	for _, in := range inputs {
		switch info, err := os.Stat(in.Path); {
		case err != nil: // its reader explains that
		case os.SameFile(file, info):
			return fmt.Errorf("%s is %s itself", out.Path, in.Description)
		case file.Size() > 0 && (isBelow(path, info) || isBelow(out.Path, info)) && !out.hasMark():
			return fmt.Errorf("won't overwrite %s: it is part of %s, and no earlier result",
				out.Path, in.Description)
		}
	}
	name := filepath.Base(path)
	if file.Size() > 0 && (filepath.Ext(name) == ".go" || name == "go.mod" || name == "go.sum") {
		return fmt.Errorf("won't overwrite %s: it is Go code", out.Path)
	}
	return nil
}

// isBelow reports whether a folder is one of those that a path names on its way to a file, or is
// above one of them.
func isBelow(path string, folder fs.FileInfo) bool {
	dir := filepath.Dir(path)
	// The system resolves "..", so this climbs the real tree also from behind a symbolic link.
	var below fs.FileInfo
	for up := dir; ; up += string(filepath.Separator) + ".." {
		info, err := os.Stat(up)
		if err != nil || os.SameFile(info, below) {
			break
		}
		if os.SameFile(info, folder) {
			return true
		}
		below = info
	}
	name := filepath.Base(dir)
	return name != "." && name != ".." && filepath.Dir(dir) != dir && isBelow(dir, folder)
}

// hasMark reports whether the existing file is of the output's kind.
func (out Output) hasMark() bool {
	f, err := os.Open(out.Path)
	if err != nil {
		return false
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, 1<<10)) // what can't be read has no mark
	return out.Mark != "" && bytes.Contains(head, []byte(out.Mark))
}
