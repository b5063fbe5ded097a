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
// the service in its name. Raft could store the name too, but can't add it to a disk that has
// none, such as that of a service which was first put together from raftfiles and rsm.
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
	if err := checkMark(dir, name); err != nil {
		return nil, err
	}
	return raftfiles.Open(dir)
}

// checkMark returns an error if a folder has another service's mark, or has a mark but no log.
func checkMark(dir, name string) error {
	entries, err := os.ReadDir(filepath.Clean(dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var hasMark, hasLog bool
	for _, e := range entries {
		owner, isMark := strings.CutPrefix(e.Name(), markPrefix)
		if isMark && owner != name {
			return fmt.Errorf("%s belongs to the service %q", dir, owner)
		}
		hasMark, hasLog = hasMark || isMark, hasLog || e.Name() == logFile
	}
	if hasMark && !hasLog {
		return fmt.Errorf("%s has lost its file %s, with the server's votes and writes", dir,
			logFile)
	}
	return nil
}

// markFolder makes sure that a folder has the mark. If a power failure undoes that, the next start
// does it again.
func markFolder(dir, name string) error {
	return os.WriteFile(filepath.Join(dir, markPrefix+name), nil, 0o600)
}
