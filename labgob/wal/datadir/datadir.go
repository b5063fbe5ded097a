// Package datadir keeps servers out of folders that are not theirs. It is not a stable API.
package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labgob/wal/files"
)

// Kind describes the folders of one command.
type Kind struct {
	Command string // "kv serve"
	// Marks are patterns of [filepath.Match]. A folder with such an entry is of this kind. The
	// first file that the command writes must be among them.
	Marks []string
	// Holds, if not nil, is the kind of folders that may be inside before the first start.
	Holds *Kind
}

// litter is what a failed start, the system or Git leaves in a folder that is otherwise empty.
var litter = []string{"LOCK", "lost+found", ".snapshot", ".zfs", ".gitignore", ".gitkeep", ".keep",
	".DS_Store", ".fseventsd", ".Spotlight-V100", ".Trashes",
	"$RECYCLE.BIN", "desktop.ini", "System Volume Information", "Thumbs.db"}

// Check returns an error unless a folder is of the kind, is as good as empty, or does not exist.
func (k Kind) Check(path string) error {
	// The paths of its files are cleaned, and "none/.." or "link/.." is then another folder.
	if cleaned := filepath.Clean(path); cleaned != path && strings.Contains(path, "..") {
		if err := k.Check(cleaned); err != nil {
			return err
		}
	}
	entries, err := os.ReadDir(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return k.marks(e.Name()) }) {
		return nil
	}
	for _, e := range entries {
		switch name := e.Name(); {
		case slices.Contains(litter, name):
		case k.marks(strings.TrimSuffix(name, ".wal-new")): // a crash in files.Dir.WriteFile
		case k.Holds != nil && e.IsDir() && k.Holds.Check(filepath.Join(path, name)) == nil:
		default:
			return fmt.Errorf("%s is no folder of %s, and is not empty: it has %q", path,
				k.Command, name)
		}
	}
	return nil
}

func (k Kind) marks(name string) bool {
	return slices.ContainsFunc(k.Marks, func(pattern string) bool {
		matches, _ := filepath.Match(pattern, name) // the patterns are constants
		return matches
	})
}

// CheckIdle returns an error if a process holds the folder of a server that kv up or pow up is
// about to start. It leaves other trouble for the server to report.
func CheckIdle(path string) error {
	dir, err := files.Open(path)
	if err == nil {
		return dir.Close()
	} else if !errors.Is(err, files.ErrLocked) {
		return nil
	}
	return fmt.Errorf("%s is %w, probably one that was started by hand: stop it with Ctrl-C in "+
		"its own terminal, or kill it, and try again", path, files.ErrLocked)
}
