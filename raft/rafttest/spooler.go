package rafttest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/raft"
)

// NewSpooler is like [NewStorage], but the storage is also a [raft.Spooler], as that of a real
// server is. A spool waits for between half of longest and all of it, as drawn from r, and then
// writes its file in small pieces, between which the log can be written. longest must be at least a
// microsecond: the random wait keeps a spool's writes out of the instants of the log's.
func NewSpooler(v *disk.Volume, longest time.Duration, r *rand.Rand) raft.Storage {
	return &spooler{storage: storage{v}, longest: longest, rand: r}
}

type spooler struct {
	storage
	longest time.Duration

	mu    sync.Mutex
	rand  *rand.Rand
	files int // how many spools have been given a file
}

func (s *spooler) Spool() (raft.Spool, error) { return &spool{on: s}, nil }

// A spool keeps its data in memory until Sync.
type spool struct {
	bytes.Buffer
	on   *spooler
	file string
}

func (s *spool) Sync() error {
	s.on.mu.Lock()
	wait := s.on.longest - time.Duration(s.on.rand.Int64N(int64(s.on.longest/2)))
	s.on.mu.Unlock()
	time.Sleep(wait)
	s.on.mu.Lock()
	s.on.files++
	s.file = fmt.Sprint("spool-", s.on.files)
	s.on.mu.Unlock()

	v := s.on.v
	if err := v.Replace(map[string][]byte{s.file: {}}); err != nil { // a crash may have left one
		return ofTheDead(err)
	}
	const pieceSize = 16 << 10
	for piece := range slices.Chunk(s.Bytes(), pieceSize) {
		if err := v.Append(s.file, piece); err != nil {
			return ofTheDead(err)
		}
		if err := v.Sync(); err != nil {
			return ofTheDead(err)
		}
	}
	return nil
}

func (s *spool) Promote(state []byte) error {
	files := map[string][]byte{stateFile: orEmpty(state)}
	return ofTheDead(s.on.v.Rename(s.file, snapshotFile, files))
}

// Discard leaves the file, since its removal would wait for the disk.
func (s *spool) Discard() {}
