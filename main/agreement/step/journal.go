package step

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"6.824/labgob"
	"6.824/labgob/wal"
)

// Disk is where a node keeps its log. The simulator's disk.Volume is one.
type Disk = wal.Disk

// A journal keeps records in a log of package wal.
type journal[R any] struct {
	disk  Disk
	codec *labgob.Codec
	// If the file has a torn tail or an earlier release's framing, the next write replaces it,
	// beginning with the records in whole.
	rewrite bool
	whole   []R
	buf     []byte

	found, kept int // size of the file when it was opened, with and without a torn tail
}

const file = "log"

var errNoDisk = errors.New("it writes records but has no disk")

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
		var r R
		err := j.codec.Decode(body, &r)
		written = append(written, r)
		return err
	})
	if err != nil {
		return nil, nil, fmt.Errorf("corrupt log: %w", err)
	}
	j.found, j.kept = len(log), size
	if size < len(log) || framing != wal.Binary {
		j.rewrite, j.whole = true, slices.Clone(written)
	}
	return j, written, nil
}

// write makes records durable, at the end of the file or instead of it.
func (j *journal[R]) write(records []R, replace bool) error {
	if len(records) == 0 && !replace {
		return nil
	}
	if j.disk == nil {
		return errNoDisk
	}
	if j.rewrite && !replace {
		records, replace = slices.Concat(j.whole, records), true
	}
	j.buf = j.buf[:0]
	for _, r := range records {
		start := len(j.buf)
		var err error
		if j.buf, err = j.codec.Append(wal.Begin(j.buf), &r); err != nil {
			return err
		}
		if j.buf, err = wal.End(j.buf, start); err != nil {
			return err
		}
	}
	if replace {
		j.rewrite, j.whole = false, nil // if this fails, the node stops
		return j.disk.Replace(map[string][]byte{file: j.buf})
	}
	if err := j.disk.Append(file, j.buf); err != nil {
		return err
	}
	return j.disk.Sync()
}
