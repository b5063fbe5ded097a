package replicated

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"6.824/labgob/wal/datadir"
	"6.824/raft/raftfiles"
)

// A server's folder is that of package raftfiles, with one more file. That mark is empty, and has
// the service in its name. Raft stores the name too, in the log. The mark shows that a folder
// without a log has lost it, and names the owner of a disk that was begun without a name.
const (
	markPrefix = "SERVICE-"
	logFile    = "state.wal" // raftfiles.Open makes it, and so it is older than the mark
)

var serverFolder = datadir.Kind{Command: "a server", Marks: []string{logFile, markPrefix + "*"},
	Holds: &datadir.Kind{}} // a first start may crash with only an empty folder for snapshots

// openFolder makes or opens the folder of a server of the named service, and locks it.
func openFolder(dir, name string) (*raftfiles.Storage, error) {
	if err := serverFolder.Check(dir); err != nil {
		return nil, err
	}
	owner, err := readMark(dir)
	if err != nil {
		return nil, err
	}
	disk, err := raftfiles.Open(dir)
	if err != nil || owner == "" || owner == name {
		return disk, err
	}
	// A first start under a misspelt name leaves its mark, but no data.
	if disk.StateSize() > 0 {
		err = fmt.Errorf("%s belongs to the service %q", dir, owner)
	} else {
		err = os.Remove(filepath.Join(dir, markPrefix+owner))
	}
	if err != nil {
		disk.Close()
		return nil, err
	}
	return disk, nil
}

// readMark returns the service whose mark a folder has, or "". A mark without a log is an error.
func readMark(dir string) (owner string, err error) {
	entries, err := os.ReadDir(filepath.Clean(dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	hasLog := false
	for _, e := range entries {
		if name, isMark := strings.CutPrefix(e.Name(), markPrefix); isMark {
			owner = name
		}
		hasLog = hasLog || e.Name() == logFile
	}
	if owner != "" && !hasLog {
		return "", fmt.Errorf("%s has lost its file %s, with the server's votes and writes", dir,
			logFile)
	}
	return owner, nil
}

// markFolder makes sure that a folder has the mark. If a power failure undoes that, the next start
// does it again.
func markFolder(dir, name string) error {
	return os.WriteFile(filepath.Join(dir, markPrefix+name), nil, 0o600)
}
