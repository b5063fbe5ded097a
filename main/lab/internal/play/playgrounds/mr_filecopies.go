//go:build !part || part_mr

package playgrounds

import (
	"bytes"
	"io"
	"slices"
	"sync"

	"6.824/mr/shuffle"
	"6.824/mr/store"
)

// fileCopies keeps an in-memory copy of the last file created by each MapReduce worker. The page
// shows the intermediate data from these copies, because reading the simulated disk would add
// events to the history of the run.
type fileCopies struct {
	byWorker sync.Map // maps a worker's name to a *bytes.Buffer
}

// countWords counts the occurrences of each word in one partition of worker's latest intermediate
// file. The file must be complete, so call it only after the coordinator accepts the map task.
func (c *fileCopies) countWords(worker string, partition int) []wordCount {
	contents, _ := c.byWorker.Load(worker)
	source := singleFileStore{contents: contents.(*bytes.Buffer).Bytes()}
	const anyName = "" // the store ignores names
	merger, err := shuffle.Merge(source, anyName, []string{anyName}, partition)
	if err != nil {
		panic(err) // unreachable, because the file is complete and no fault can damage the copy
	}

	var counts []wordCount
	for merger.Next() {
		count := len(slices.Collect(merger.Values()))
		counts = append(counts, wordCount{word: merger.Key(), count: count})
	}
	return counts
}

// A teeStore wraps a worker's store, and also saves each file that the worker writes in a
// [fileCopies].
type teeStore struct {
	store.Store
	copies *fileCopies
	worker string
}

// Create implements [store.Store].
func (s teeStore) Create(name string) (store.Sink, error) {
	file, err := s.Store.Create(name)
	if err != nil {
		return nil, err
	}
	contents := new(bytes.Buffer)
	s.copies.byWorker.Store(s.worker, contents)
	return teeFile{Writer: io.MultiWriter(file, contents), Closer: file}, nil
}

// A teeFile writes to both a file and its copy, and closes the file.
type teeFile struct {
	io.Writer
	io.Closer
}

// A singleFileStore lets package shuffle read a byte slice. It supports only Open.
type singleFileStore struct {
	store.Store // nil; embedded only to satisfy the interface
	contents    []byte
}

// Open returns the same contents for every name.
func (s singleFileStore) Open(string) (store.Source, error) {
	return memoryFile{Reader: bytes.NewReader(s.contents)}, nil
}

// A memoryFile adds a Close method to a bytes.Reader.
type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }
