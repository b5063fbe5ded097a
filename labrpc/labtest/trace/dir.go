package trace

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// keep is how long the traces of a process are kept: a day's runs may have gigabytes of them.
const keep = 7 * 24 * time.Hour

// dirName matches the names that NewDir gives. They sort by time.
var dirName = regexp.MustCompile(`^\d{4}-\d{6}-\d+$`)

// NewDir returns a directory for the traces of this process, which it does not create: it is below
// lab.trace-UID in [os.TempDir], so that no process overwrites another's. It removes old
// ones, unless the process may have an input there.
func NewDir() string {
	all := userDir(os.Getuid())
	dirs, _ := os.ReadDir(all) // there may be none yet
	inputs := possibleInputs()
	for _, dir := range dirs {
		info, err := dir.Info()
		switch path := filepath.Join(all, dir.Name()); {
		case err != nil || !dirName.MatchString(dir.Name()):
		case strings.Contains(inputs, dir.Name()): // child processes must keep it, too
			_ = os.Chtimes(path, time.Time{}, time.Now())
		case time.Since(info.ModTime()) > keep:
			os.RemoveAll(path)
		}
	}
	return filepath.Join(all, fmt.Sprintf("%s-%d", time.Now().Format("0102-150405"), os.Getpid()))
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
		if err != nil || info.IsDir() && ownedBy(info, uid) {
			return dir
		}
	}
}
