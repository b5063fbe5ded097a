package disk

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
)

// A Volume gives one process access to the files of a [Disk]. When the machine crashes or the disk
// is opened again, the volume is fenced off: its writes return [ErrFenced] and change nothing.
// Reads still work.
type Volume struct {
	disk                *Disk
	epoch               int          // the disk's epoch when the volume was opened
	consecutiveFailures atomic.Int64 // number of failed writes since the last successful write
}

// Append appends a copy of b to the named file, creating the file if necessary. The data is
// durable only after [Volume.Sync]. The cost is O(len(b)), regardless of the size of the file.
func (v *Volume) Append(name string, b []byte) error {
	w := Write{Op: opAppend, File: name, Bytes: len(b), Sum: updateHash(initialHash, b)}
	const flushBytes = 0 // An append is only buffered.
	return v.write(w, flushBytes, func(*Write) {
		f := v.disk.files[name]
		if f == nil {
			f = &file{}
			v.disk.files[name] = f
		}
		f.append(b)
	})
}

// A syncPoint records the size of a file at the start of a Sync.
type syncPoint struct {
	name string
	file *file
	size int
}

// Sync blocks until all data that was appended to any file before the call is durable.
func (v *Volume) Sync() error {
	d := v.disk
	d.mu.Lock()
	points := make([]syncPoint, 0, len(d.files))
	flushBytes := 0
	for name, f := range d.files {
		points = append(points, syncPoint{name: name, file: f, size: f.size})
		flushBytes += f.size - f.durableSize
	}
	d.mu.Unlock()

	return v.write(Write{Op: opSync}, flushBytes, func(w *Write) {
		for _, point := range points {
			// Skip files that were replaced while the sync was waiting.
			if d.files[point.name] == point.file {
				w.Bytes += point.file.sync(point.size)
			}
		}
	})
}

// Replace atomically sets each named file to a copy of the given contents. Nil contents remove the
// file. After a crash, either all the files are replaced or none. The new contents are durable
// when Replace returns. Unsynced appends to other files stay unsynced.
func (v *Volume) Replace(files map[string][]byte) error {
	w, apply := v.prepareReplace(files)
	return v.write(w, w.Bytes, apply)
}

// Rename does two things in one atomic step: it sets the contents of the given files, as
// [Volume.Replace] does, and it renames one file. from is the old name, and to is the new name.
// Unsynced appends to the renamed file become durable.
func (v *Volume) Rename(from, to string, files map[string][]byte) error {
	w, replace := v.prepareReplace(files)
	w.File += " " + from + "→" + to
	d := v.disk
	return v.write(w, w.Bytes+v.unsyncedSize(from), func(w *Write) {
		replace(w)
		if f := d.files[from]; f != nil {
			f.sync(f.size)
			delete(d.files, from)
			d.files[to] = f
		}
	})
}

// prepareReplace copies the new contents of the given files, without changing the disk yet. It
// returns the description of the write, and a function that installs the copies. That function
// must be called with the disk's mutex held.
func (v *Volume) prepareReplace(files map[string][]byte) (Write, func(*Write)) {
	names := slices.Sorted(maps.Keys(files))
	w := Write{Op: opReplace, File: strings.Join(names, " "), Sum: initialHash}
	copies := make([]*file, len(names))
	for i, name := range names {
		data := files[name]
		w.Bytes += len(data)
		w.Sum = updateHash(w.Sum, []byte(name))
		w.Sum = updateHash(w.Sum, binary.LittleEndian.AppendUint32(nil, uint32(len(data))))
		w.Sum = updateHash(w.Sum, data)
		if data != nil {
			copies[i] = newDurableFile(data)
		}
	}

	return w, func(*Write) {
		for i, name := range names {
			if copies[i] == nil {
				delete(v.disk.files, name)
			} else {
				v.disk.files[name] = copies[i]
			}
		}
	}
}

// Read returns a copy of a file's contents, unsynced appends included. ok is false if there is no
// such file.
func (v *Volume) Read(name string) (b []byte, ok bool) {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	f := v.disk.files[name]
	if f == nil {
		return nil, false
	}
	return bytes.Join(f.chunks, nil), true
}

// Size returns a file's size in bytes, 0 if there is no such file.
func (v *Volume) Size(name string) int {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if f := v.disk.files[name]; f != nil {
		return f.size
	}
	return 0
}

// DurableSize returns how many bytes at the start of a file would survive a power failure now.
func (v *Volume) DurableSize(name string) int {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if f := v.disk.files[name]; f != nil {
		return f.durableSize
	}
	return 0
}

// unsyncedSize returns how many bytes at the end of a file a power failure could destroy now.
func (v *Volume) unsyncedSize(name string) int {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if f := v.disk.files[name]; f != nil {
		return f.size - f.durableSize
	}
	return 0
}
