// Package filepath stands in for the standard library's: see package standin. Paths have slashes
// on every platform, so that a seed has the same history on all. This package is not a stable API.
package filepath

import (
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/os"
)

// Separator separates the elements of a path.
const Separator = '/'

// What package path and package io/fs have, too.
var (
	Base  = path.Base
	Clean = path.Clean
	Dir   = path.Dir
	Ext   = path.Ext
	IsAbs = path.IsAbs
	Join  = path.Join
	Match = path.Match
	Split = path.Split

	ErrBadPattern = path.ErrBadPattern
	SkipAll       = fs.SkipAll
	SkipDir       = fs.SkipDir
)

// WalkFunc is the function of [Walk].
type WalkFunc = filepath.WalkFunc

// ToSlash returns its argument.
func ToSlash(name string) string { return name }

// FromSlash returns its argument.
func FromSlash(name string) string { return name }

// Abs returns the absolute form of a path.
func Abs(name string) (string, error) {
	if IsAbs(name) {
		return Clean(name), nil
	}
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	return Join(dir, name), nil
}

// Rel returns the path that leads from base to target.
func Rel(base, target string) (string, error) {
	rel, err := filepath.Rel(base, target)
	return filepath.ToSlash(rel), err
}

// Glob returns the names that match a pattern, sorted.
func Glob(pattern string) (matches []string, err error) {
	const special = `*?[\`
	p := system.Current()
	if _, err := Match(pattern, ""); err != nil {
		return nil, err
	}
	if !strings.ContainsAny(pattern, special) {
		if _, err := p.Stat("filepath.Glob", "lstat", pattern); err != nil {
			return nil, nil
		}
		return []string{pattern}, nil
	}
	above, last := Split(pattern)
	dirs := []string{above}
	if above == "" {
		dirs[0] = "."
	} else if strings.ContainsAny(above, special) {
		if dirs, err = Glob(strings.TrimSuffix(above, "/")); err != nil {
			return nil, err
		}
	}
	for _, dir := range dirs {
		infos, _ := p.List("filepath.Glob", dir) // Glob ignores such errors
		for _, info := range infos {
			if ok, err := Match(last, info.Name()); err != nil {
				return matches, err
			} else if ok {
				matches = append(matches, Join(dir, info.Name()))
			}
		}
	}
	return matches, nil
}

// WalkDir calls visit for root and all below it, in the order of their names.
func WalkDir(root string, visit fs.WalkDirFunc) error { return fs.WalkDir(tree{}, root, visit) }

// Walk is [WalkDir] with another type of entries. It reads a directory before it visits it.
func Walk(root string, visit WalkFunc) error {
	if err := walk(root, visit); err != SkipDir && err != SkipAll {
		return err
	}
	return nil
}

// walk returns SkipDir if the rest of the directory above name is to be skipped.
func walk(name string, visit WalkFunc) error {
	info, err := os.Lstat(name)
	if err == nil && !info.IsDir() {
		return visit(name, info, nil)
	}
	var inside []fs.DirEntry
	if err == nil {
		inside, err = os.ReadDir(name)
	}
	for err = visit(name, info, err); err == nil && len(inside) > 0; inside = inside[1:] {
		err = walk(Join(name, inside[0].Name()), visit)
	}
	if err == SkipDir {
		return nil
	}
	return err
}

// tree is the file system for fs.WalkDir, which passes any path on as it is.
type tree struct{}

func (tree) Open(name string) (fs.File, error)          { return os.Open(name) }
func (tree) Stat(name string) (fs.FileInfo, error)      { return os.Lstat(name) }
func (tree) ReadDir(name string) ([]fs.DirEntry, error) { return os.ReadDir(name) }
