package store

import (
	"errors"
	"os"
)

// Synced returns the same folder, in which closing a new file also syncs it.
//
// Deprecated: Call [Dir.Sync] after closing the file.
func (d *Dir) Synced() *Dir { return &Dir{path: d.path, synced: true} }

type syncedFile struct{ *os.File }

func (f syncedFile) Close() error { return errors.Join(f.Sync(), f.File.Close()) }
