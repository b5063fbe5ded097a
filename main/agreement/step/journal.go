package step

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"6.824/labgob"
	"6.824/labgob/format"
	"6.824/labgob/wal"
)

// Disk is where a node keeps its log. The simulator's disk.Volume is one.
type Disk wal.Disk

// A journal keeps records in a log of package wal.
type journal[R any] struct {
	disk  Disk
	codec *labgob.Codec
	// If the file has a torn tail or lacks a complete, current header, the next write replaces it,
	// beginning with the records in whole.
	rewrite bool
	whole   []R
	buf     []byte

	found, kept int  // size of the file when it was opened, with and without a torn tail
	unsynced    bool // what was read then may not be durable

	owner   *Identity // nil if the log has no header
	written uint64    // how many records were ever written, replaced ones included
}

// header is the first record of a log since version 2: headerMark, and then JSON.
type header struct {
	Version  int
	Owner    Identity
	Replaced uint64 // how many records were written before those of this file
}

const (
	headerMark = "\xffstep log "
	version    = 3 // the first whose records have the names of their fields
)

const file = "log"

var errNoDisk = errors.New("it writes records but has no disk")

// anyRecord stands for the records of an unknown protocol, which are not decoded.
type anyRecord struct{}

func openJournal[R any](disk Disk) (j *journal[R], written []R, err error) {
	j = &journal[R]{disk: disk}
	if disk == nil {
		return j, nil, nil
	}
	if j.codec, err = labgob.CodecFor(reflect.TypeFor[R]()); err != nil {
		return nil, nil, err
	}
	log, err := wal.Read(disk, file)
	if err != nil {
		return nil, nil, err
	}
	framing := wal.Detect(log, wal.Plain)
	size, err := wal.Scanner{Framing: framing}.Scan(log, func(body []byte) error {
		if text, ok := bytes.CutPrefix(body, []byte(headerMark)); ok && len(written) == 0 {
			return j.readHeader(text)
		}
		var r R
		if _, skip := any(r).(anyRecord); skip {
			return nil
		}
		err := j.codec.Decode(body, &r)
		written = append(written, r)
		return err
	})
	if errors.Is(err, format.ErrNewer) {
		return nil, nil, err
	} else if err != nil {
		return nil, nil, fmt.Errorf("corrupt log: %w", err)
	}
	j.found, j.kept = len(log), size
	j.unsynced = !wal.Durable(disk, file, size)
	j.written += uint64(len(written))
	unlabelled := j.owner == nil || len(written) == 0 // Format does not know the protocol
	if size < len(log) || unlabelled || j.rewrite {
		j.rewrite, j.whole = true, slices.Clone(written)
	}
	return j, written, nil
}

func (j *journal[R]) readHeader(text []byte) error {
	var h header
	err := json.Unmarshal(text, &h)
	if h.Version > version {
		return fmt.Errorf("%w: version %d, not %d", format.ErrNewer, h.Version, version)
	}
	j.owner, j.written, j.rewrite = &h.Owner, h.Replaced, h.Version < version
	return err
}

// label sets the owner for the headers that the journal writes from now on.
func (j *journal[R]) label(owner Identity) { j.owner = &owner }

// syncRecovered makes the records that openJournal has returned durable, if they may not be.
func (j *journal[R]) syncRecovered() error {
	if !j.unsynced {
		return nil
	}
	j.unsynced = false // if this fails, the node stops
	return wal.SyncFile(j.disk, file)
}

// write makes records durable, at the end of the file or instead of it.
func (j *journal[R]) write(records []R, replace bool) error {
	if len(records) == 0 && !replace {
		return nil
	}
	if j.disk == nil {
		return errNoDisk
	}
	j.written += uint64(len(records))
	if j.rewrite && !replace {
		records, replace = slices.Concat(j.whole, records), true
	}
	j.buf = j.buf[:0]
	if replace && j.owner != nil {
		text, err := json.Marshal(header{version, *j.owner, j.written - uint64(len(records))})
		if err != nil {
			return err
		}
		j.buf = append(append(wal.Begin(j.buf), headerMark...), text...)
		if j.buf, err = wal.End(j.buf, 0); err != nil {
			return err
		}
	}
	for _, r := range records {
		start := len(j.buf)
		var err error
		if j.buf, err = j.codec.AppendNamed(wal.Begin(j.buf), &r); err != nil {
			return err
		}
		if j.buf, err = wal.End(j.buf, start); err != nil {
			return err
		}
	}
	j.rewrite, j.whole = false, nil // if this fails, the node stops
	return wal.Await(len(j.buf), func() error { return j.store(replace) })
}

// store writes the buffer to the disk, and may hang.
func (j *journal[R]) store(replace bool) error {
	if replace {
		return j.disk.Replace(map[string][]byte{file: j.buf})
	}
	if err := j.disk.Append(file, j.buf); err != nil {
		return err
	}
	return j.disk.Sync()
}
