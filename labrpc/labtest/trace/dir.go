package trace

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Bounds on what earlier processes have left.
const (
	keep      = 7 * 24 * time.Hour
	fresh     = 15 * time.Minute // their reports may still be on the screen
	keepBytes = 256 << 20
	smallFile = 64 << 10 // not worth removing, and perhaps a schedule that the user has edited
)

// dirName matches the names that NewDir gives. They sort by time.
var dirName = regexp.MustCompile(`^\d{4}-\d{6}-\d+$`)

// NewDir returns a directory for the traces of this process, which it does not create: it is below
// lab.trace-UID in [os.TempDir], so that no process overwrites another's. It removes those that
// are a week old, and the oldest traces beyond 256 MB, unless the process may have an input there.
func NewDir() string {
	all := userDir(os.Getuid())
	dirs, _ := os.ReadDir(all) // there may be none yet
	inputs := possibleInputs()
	var ended []fs.FileInfo
	for _, dir := range dirs {
		info, err := dir.Info()
		switch path := filepath.Join(all, dir.Name()); {
		case err != nil || !dirName.MatchString(dir.Name()):
		case strings.Contains(inputs, dir.Name()): // child processes must keep it, too
			_ = os.Chtimes(path, time.Time{}, time.Now())
		case time.Since(info.ModTime()) > keep:
			os.RemoveAll(path)
		case time.Since(info.ModTime()) > fresh && !isRunning(dir.Name()):
			ended = append(ended, info)
		}
	}
	trim(all, ended)
	return filepath.Join(all, fmt.Sprintf("%s-%d", time.Now().Format("0102-150405"), os.Getpid()))
}

// isRunning reports whether the process that a directory is named after may still need it.
func isRunning(dir string) bool {
	pid, _ := strconv.Atoi(dir[strings.LastIndexByte(dir, '-')+1:])
	p, err := os.FindProcess(pid)
	if err != nil {
		return false
	}
	defer p.Release()
	return !errors.Is(p.Signal(syscall.Signal(0)), os.ErrProcessDone)
}

// trim removes the oldest traces and pages of some directories in all, so that keepBytes are left
// beside the newest directory. Cases stay: a later run replays them.
func trim(all string, dirs []fs.FileInfo) {
	slices.SortFunc(dirs, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	var sum int64
	visit := func(path string, info fs.FileInfo, err error) error {
		if ext := filepath.Ext(path); err == nil && (ext == ".jsonl" || ext == ".html") {
			sum += info.Size()
			if sum > keepBytes && info.Size() > smallFile {
				os.Remove(path)
			}
		}
		return nil
	}
	for _, dir := range dirs[min(1, len(dirs)):] {
		path := filepath.Join(all, dir.Name())
		_ = filepath.Walk(path, visit)
		_ = os.Chtimes(path, time.Time{}, dir.ModTime()) // or a removal would make it the newest
	}
}

// possibleInputs returns the working directory and the arguments of the process as absolute paths,
// one on each line, with links both kept and resolved.
func possibleInputs() string {
	var paths []string
	for _, arg := range append([]string{"."}, os.Args...) {
		path, _ := filepath.Abs(arg)
		real, _ := filepath.EvalSymlinks(path)
		paths = append(paths, path, real)
	}
	return strings.Join(paths, "\n")
}

// userDir returns the directory for all traces of a user. It avoids a name that somebody else has
// taken, since all users share the temporary directory.
func userDir(uid int) string {
	first := filepath.Join(os.TempDir(), fmt.Sprint("lab.trace-", max(uid, 0))) // -1 on Windows
	for dir, n := first, 2; ; dir, n = fmt.Sprint(first, "-", n), n+1 {
		info, err := os.Lstat(dir)
		if err != nil || (info.IsDir() && ownedBy(info, uid)) {
			return dir
		}
	}
}
