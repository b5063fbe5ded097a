package main

import (
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem"
)

// A folder is an open directory of one of Beam's file systems. Its methods take names of files.
type folder struct {
	fs  filesystem.Interface
	dir string
}

// pathIn returns the path or URL of a file in a directory.
func pathIn(dir, name string) string {
	if remote(dir) {
		return strings.TrimSuffix(dir, "/") + "/" + name
	}
	return filepath.Join(dir, name)
}

func (f folder) path(name string) string { return pathIn(f.dir, name) }

func (f folder) close() { f.fs.Close() }

func (f folder) write(ctx context.Context, name string, contents []byte) error {
	return filesystem.Write(ctx, f.fs, f.path(name), contents)
}

func (f folder) size(ctx context.Context, name string) (int64, error) {
	if remote(f.dir) {
		return f.fs.Size(ctx, f.path(name))
	}
	info, err := os.Stat(f.path(name)) // Beam's Size would leave the file open.
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// globQuoter turns special characters into character classes, which every file system supports.
var globQuoter = strings.NewReplacer("*", "[*]", "?", "[?]", "[", "[[]", `\`, `[\\]`)

// list returns names of files, among them all that belong to jobs.
func (f folder) list(ctx context.Context) (names []string, err error) {
	if !remote(f.dir) {
		entries, err := os.ReadDir(f.dir) // Beam's List would hide errors.
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
		return names, err
	}
	urls, err := f.fs.List(ctx, pathIn(globQuoter.Replace(f.dir), "mr-*"))
	for _, url := range urls {
		if name := path.Base(url); url == f.path(name) {
			names = append(names, name)
		}
	}
	return names, err
}

// remove removes a file. A local file need not exist.
func (f folder) remove(ctx context.Context, name string) error {
	remover, ok := f.fs.(filesystem.Remover)
	if !ok {
		return errors.ErrUnsupported
	}
	err := remover.Remove(ctx, f.path(name))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// removeIf removes the files whose names are chosen.
func (f folder) removeIf(ctx context.Context, chosen func(name string) bool) error {
	names, err := f.list(ctx)
	for _, name := range names {
		if chosen(name) {
			err = errors.Join(err, f.remove(ctx, name))
		}
	}
	return err
}
