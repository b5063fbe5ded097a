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

// Limits on the traces that earlier processes have left behind.
const (
	// maxAge is the age at which a process's directory is removed.
	maxAge = 7 * 24 * time.Hour
	// maxTotalBytes is the total size beyond which the oldest traces are removed.
	maxTotalBytes = 256 << 20
	// gracePeriod exempts recent directories from the size limit, because reports that name their
	// files may still be on the user's screen.
	gracePeriod = 15 * time.Minute
	// smallFileBytes exempts small files from the size limit. Removing them gains little, and they
	// may be fault schedules that the user has edited.
	smallFileBytes = 64 << 10
)

// processDirName matches the names that NewDir generates: MMDD-hhmmss-PID.
var processDirName = regexp.MustCompile(`^\d{4}-\d{6}-\d+$`)

// NewDir returns the path of a directory for this process's traces, without creating it. The path
// is unique to the process, and lies below lab.trace-UID in [os.TempDir]. Reports quote the user's
// source, so NewDir creates that parent, and closes it to other users. Files below it may
// therefore have any mode.
//
// NewDir also cleans up after earlier processes. It removes directories that are a week old, and
// the oldest traces beyond a total of 256 MB. It keeps any directory that appears in this
// process's arguments or working directory, because the process may be about to read from there.
func NewDir() string {
	root := userDir(os.Getuid())
	cleanUp(root)
	name := fmt.Sprintf("%s-%d", time.Now().Format("0102-150405"), os.Getpid())
	return filepath.Join(root, name)
}

// userDir returns the directory for all traces of a user, which only that user can enter. The
// temporary directory is shared, so if the name is taken by a link or by another user, userDir
// appends -2, -3 and so on.
func userDir(uid int) string {
	const private = 0o700

	// An error recurs when a trace is written, and is reported then.
	_ = os.MkdirAll(os.TempDir(), private)

	// The user ID is -1 on Windows.
	base := filepath.Join(os.TempDir(), fmt.Sprintf("lab.trace-%d", max(uid, 0)))
	dir := base
	for suffix := 2; ; suffix++ {
		if err := os.Mkdir(dir, private); !errors.Is(err, fs.ErrExist) {
			return dir
		}
		info, err := os.Lstat(dir)
		if err == nil && info.IsDir() && ownedBy(info, uid) {
			_ = os.Chmod(dir, private) // The owner can do this, if the file system has modes.
			return dir
		}
		dir = fmt.Sprintf("%s-%d", base, suffix)
	}
}

// cleanUp applies the age and size limits to the process directories in root. It ignores errors.
func cleanUp(root string) {
	entries, _ := os.ReadDir(root)
	inputs := possibleInputs()
	var inactive []fs.FileInfo
	for _, entry := range entries {
		name := entry.Name()
		info, err := entry.Info()
		if err != nil || !processDirName.MatchString(name) {
			continue
		}

		path := filepath.Join(root, name)
		age := time.Since(info.ModTime())
		holdsInput := slices.ContainsFunc(inputs,
			func(input string) bool { return strings.Contains(input, name) })
		switch {
		case holdsInput:
			// Touch the directory, so that child processes do not remove it either.
			_ = os.Chtimes(path, time.Time{}, time.Now())
		case age > maxAge:
			_ = os.RemoveAll(path)
		case age > gracePeriod && !creatorIsRunning(name):
			inactive = append(inactive, info)
		}
	}
	enforceSizeLimit(root, inactive)
}

// possibleInputs returns the working directory and the arguments of this process as absolute
// paths, both with and without symbolic links resolved.
func possibleInputs() []string {
	var paths []string
	for _, arg := range append([]string{"."}, os.Args...) {
		path, _ := filepath.Abs(arg)
		resolved, _ := filepath.EvalSymlinks(path)
		paths = append(paths, path, resolved)
	}
	return paths
}

// creatorIsRunning reports whether the process whose PID is the suffix of dirName may still be
// running.
func creatorIsRunning(dirName string) bool {
	pid, _ := strconv.Atoi(dirName[strings.LastIndexByte(dirName, '-')+1:])
	process, err := os.FindProcess(pid)
	if err != nil {
		return false
	}
	defer process.Release()
	return !errors.Is(process.Signal(syscall.Signal(0)), os.ErrProcessDone)
}

// enforceSizeLimit removes the oldest traces and HTML pages in the given subdirectories of root,
// until about maxTotalBytes remain. The newest directory is exempt. Other files are kept, because
// they include the failing cases that a later run replays.
func enforceSizeLimit(root string, dirs []fs.FileInfo) {
	if len(dirs) == 0 {
		return
	}
	var totalBytes int64
	removeIfOverLimit := func(path string, info fs.FileInfo, err error) error {
		ext := filepath.Ext(path)
		isRemovable := ext == ".jsonl" || ext == ".html"
		if err != nil || !isRemovable {
			return nil
		}
		totalBytes += info.Size()
		if totalBytes > maxTotalBytes && info.Size() > smallFileBytes {
			_ = os.Remove(path)
		}
		return nil
	}

	newestFirst := func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) }
	slices.SortFunc(dirs, newestFirst)
	for _, dir := range dirs[1:] {
		path := filepath.Join(root, dir.Name())
		_ = filepath.Walk(path, removeIfOverLimit)
		// Restore the directory's modification time, which removing a file updates.
		_ = os.Chtimes(path, time.Time{}, dir.ModTime())
	}
}
