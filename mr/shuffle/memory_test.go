package shuffle

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"slices"

	"6.824/mr/store"
)

var errDisk = errors.New("input/output error")

// An operation is a method of a store or of a file, and the file's name.
type operation struct{ method, name string }

// memory is a store that logs its operations, and fails one of them.
type memory struct {
	store.Store
	files          map[string][]byte
	log            []operation
	failAt         int // the number of the operation, from 1
	open, mostOpen int
	closedTwice    []string
}

func newMemory(files map[string][]byte) *memory {
	m := &memory{files: map[string][]byte{}}
	maps.Copy(m.files, files)
	return m
}

func (m *memory) names() []string { return slices.Sorted(maps.Keys(m.files)) }

func (m *memory) do(method, name string) error {
	if m.log = append(m.log, operation{method, name}); len(m.log) == m.failAt {
		return errDisk
	}
	return nil
}

func (m *memory) newHandle(name, closing string) *handle {
	m.open++
	m.mostOpen = max(m.mostOpen, m.open)
	return &handle{m: m, name: name, closing: closing}
}

func (m *memory) Open(name string) (store.Source, error) {
	if err := m.do("Open", name); err != nil {
		return nil, err
	} else if _, ok := m.files[name]; !ok {
		return nil, store.ErrNotExist
	}
	return m.newHandle(name, "Source.Close"), nil
}

func (m *memory) Create(name string) (store.Sink, error) {
	if err := m.do("Create", name); err != nil {
		return nil, err
	} else if _, ok := m.files[name]; ok {
		return nil, errors.New("file exists")
	}
	m.files[name] = nil
	return m.newHandle(name, "Sink.Close"), nil
}

func (m *memory) Rename(from, to string) error {
	err := m.do("Rename", from)
	if err == nil {
		m.files[to] = m.files[from]
		delete(m.files, from)
	}
	return err
}

// Remove removes the file even if it fails, so that any file that is left has been forgotten.
func (m *memory) Remove(name string) error {
	delete(m.files, name)
	return m.do("Remove", name)
}

type handle struct {
	m             *memory
	name, closing string
	closed        bool
}

func (h *handle) Size() int64 { return int64(len(h.m.files[h.name])) }

// ReadAt returns io.EOF along with the last byte, as an io.ReaderAt may.
func (h *handle) ReadAt(b []byte, at int64) (int, error) {
	if err := h.m.do("ReadAt", h.name); err != nil {
		return 0, err
	} else if h.closed {
		return 0, io.ErrClosedPipe
	}
	n, err := bytes.NewReader(h.m.files[h.name]).ReadAt(b, at)
	if at+int64(n) == h.Size() {
		err = io.EOF
	}
	return n, err
}

func (h *handle) Write(b []byte) (int, error) {
	if err := h.m.do("Write", h.name); err != nil {
		return 0, err
	}
	h.m.files[h.name] = append(h.m.files[h.name], b...)
	return len(b), nil
}

func (h *handle) Close() error {
	if h.closed {
		h.m.closedTwice = append(h.m.closedTwice, h.name)
		return nil
	}
	h.closed = true
	h.m.open--
	return h.m.do(h.closing, h.name)
}
