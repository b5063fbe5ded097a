package disk

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
)

// Volume is a process's hold on its disk. When the machine crashes, or the disk is opened again,
// it is fenced off: its writes return ErrFenced and change nothing. It can still be read.
type Volume struct {
	disk     *Disk
	epoch    int
	failures atomic.Int64 // in a row
}

// Append appends a copy of b to a file, which need not exist. It is durable only after Sync. It
// costs O(len(b)), however large the file is.
func (v *Volume) Append(name string, b []byte) error {
	return v.write(Write{Op: "append", File: name, Bytes: len(b), Sum: sum(b)}, -1,
		func(*Write) {
			f := v.disk.files[name]
			if f == nil {
				f = &file{}
				v.disk.files[name] = f
			}
			f.append(b)
		})
}

// Sync makes everything durable that was appended to any file before the call, and then returns.
func (v *Volume) Sync() error {
	d := v.disk
	d.mu.Lock()
	marks := make([]mark, 0, len(d.files))
	unsynced := 0
	for name, f := range d.files {
		marks = append(marks, mark{name, f, f.size})
		unsynced += f.size - f.durable
	}
	d.mu.Unlock()
	return v.write(Write{Op: "sync"}, unsynced, func(w *Write) {
		for _, m := range marks {
			if d.files[m.name] == m.file { // not replaced meanwhile
				w.Bytes += m.file.sync(m.size)
			}
		}
	})
}

// mark is the size of a file when a Sync began.
type mark struct {
	name string
	file *file
	size int
}

// Replace sets the contents of files to copies of the given ones; nil removes the file. A crash
// leaves either all of them replaced or none, and once Replace returns they are durable. Unsynced
// appends to other files stay unsynced.
func (v *Volume) Replace(files map[string][]byte) error {
	w, do := v.replacing(files)
	return v.write(w, w.Bytes, do)
}

// Rename is Replace, and in the same step gives another file a new name. What was appended to that
// file becomes durable, too.
func (v *Volume) Rename(from, to string, files map[string][]byte) error {
	w, replace := v.replacing(files)
	w.File += " " + from + "→" + to
	d := v.disk
	return v.write(w, w.Bytes+v.unsynced(from), func(w *Write) {
		replace(w)
		if f := d.files[from]; f != nil {
			f.sync(f.size)
			d.files[to] = f
			delete(d.files, from)
		}
	})
}

func (v *Volume) unsynced(name string) int {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if f := v.disk.files[name]; f != nil {
		return f.size - f.durable
	}
	return 0
}

// replacing returns the write that replaces files, and what it does.
func (v *Volume) replacing(files map[string][]byte) (w Write, do func(*Write)) {
	names := slices.Sorted(maps.Keys(files))
	w = Write{Op: "replace", File: strings.Join(names, " ")}
	contents := make([]*file, len(names))
	w.Sum = sum(nil)
	for i, name := range names {
		b := files[name]
		w.Bytes += len(b)
		w.Sum = hash(w.Sum, []byte(name))
		w.Sum = hash(w.Sum, binary.LittleEndian.AppendUint32(nil, uint32(len(b))))
		w.Sum = hash(w.Sum, b)
		if b != nil {
			f := &file{created: true}
			f.append(b)
			f.durable = f.size
			contents[i] = f
		}
	}
	return w, func(*Write) {
		for i, name := range names {
			if contents[i] == nil {
				delete(v.disk.files, name)
			} else {
				v.disk.files[name] = contents[i]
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

// sum returns the FNV-1a hash of b, which is the same in every process.
func sum(b []byte) uint64 { return hash(14695981039346656037, b) }

// hash continues a hash. It is FNV-1a, but takes eight bytes at a time: much code writes its whole
// state each time, and the hash of that took a twentieth of a run.
func hash(h uint64, b []byte) uint64 {
	const prime = 1099511628211
	for ; len(b) >= 8; b = b[8:] {
		h = (h ^ binary.LittleEndian.Uint64(b)) * prime
		h ^= h >> 32 // or the high bytes would never reach the low ones
	}
	for _, c := range b {
		h = (h ^ uint64(c)) * prime
	}
	return h
}

// An Attachment is an object in which code keeps its state instead of in files.
type Attachment interface {
	// Crash is called when the machine crashes, before its process is stopped: what that process
	// saves from then on must be lost. It must not call the disk.
	Crash()
}

// Attach leaves a with the disk, where it outlives crashes as files do. The disk's faults don't
// touch it.
func (v *Volume) Attach(a Attachment) {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if v.epoch == v.disk.epoch {
		v.disk.attached = a
	}
}

// Attached returns what [Volume.Attach] has left with the disk, nil if nothing.
func (v *Volume) Attached() Attachment {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	return v.disk.attached
}
