package mrtest

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
)

// folder models what a power failure leaves of the shared files. As on real file systems, syncing
// a file saves its contents and all names so far. Anything else may be lost.
type folder struct {
	names map[string]*inode // as processes see them
	disk  map[string]*inode // as of the last sync
	since []renaming        // the changes since then
}

// inode is a file without its name.
type inode struct {
	contents []byte
	synced   bool
}

// renaming gives a file another name. from is "" for a new file, to is "" for a removed one.
type renaming struct {
	file     *inode
	from, to string
}

func newFolder() *folder { return &folder{names: map[string]*inode{}, disk: map[string]*inode{}} }

func (r renaming) happen(names map[string]*inode) {
	delete(names, r.from)
	if r.to != "" {
		names[r.to] = r.file
	}
}

func (f *folder) rename(from, to string) {
	file := f.names[from]
	if from == "" {
		file = &inode{}
	}
	r := renaming{file, from, to}
	r.happen(f.names)
	f.since = append(f.since, r)
}

func (f *folder) append(name string, b []byte) {
	if file := f.names[name]; file != nil {
		file.contents = append(file.contents, b...)
		file.synced = false
	}
}

func (f *folder) sync(name string) {
	if file := f.names[name]; file != nil {
		file.synced = true
	}
	f.disk = maps.Clone(f.names)
	f.since = nil
}

// fail cuts the power and returns the files that are left. Of the unsynced changes of names, only
// the first ones have reached the disk, and of each unsynced file only the beginning.
func (f *folder) fail(r *rand.Rand) map[string][]byte {
	for _, change := range f.since[:r.IntN(len(f.since)+1)] {
		change.happen(f.disk)
	}
	left := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(f.disk)) {
		file := f.disk[name]
		if !file.synced {
			file.contents = file.contents[:r.IntN(len(file.contents)+1)]
			file.synced = true
		}
		left[name] = file.contents
	}
	f.names = maps.Clone(f.disk)
	f.since = nil
	return left
}

// powerFailure stops all machines at once. Files that have lost something move to the attic, a
// machine that is not part of the cluster.
func (c *cluster) powerFailure(attic *sim.Machine) {
	c.Count(countPowerFailures)
	for _, n := range append(slices.Clone(c.workers), c.main) {
		n.Crash(disk.Lose)
	}
	left := c.share.fail(c.rand)
	for _, name := range c.share.names("") {
		if _, ok := left[name]; !ok {
			c.share.lose(name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(left)) {
		if b, ok := c.share.read(name); !ok || !bytes.Equal(b, left[name]) {
			c.share.spoil(name, left[name], attic)
		}
	}
}
