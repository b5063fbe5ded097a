package mrtest

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/store"
)

// share is the file system that all machines share. A file's contents are on the disk of the
// machine that wrote it, so disk faults affect them.
type share struct {
	world *sim.World // whose story tells of the share's faults
	local bool       // a file is available only while its machine is up

	// before is called before each operation of a process, on the process's goroutine. It may
	// pause or crash that process, or others. It may be nil.
	before func(p *sim.Process, op operation, name string)
	// refuse returns the error with which an operation (create, write or rename) fails now. It may
	// be nil.
	refuse func(op operation, name string) error
	// changed is called when a file has appeared or changed, on the goroutine that did it.
	changed func(name string, contents []byte)

	mu     sync.Mutex
	places map[string]place
	last   map[string]string // by machine, the latest name that it gave a file
	folder *folder
}

// operation is an operation on a shared file.
type operation string

const (
	opOpen   operation = "open"
	opCreate operation = "create"
	opWrite  operation = "write"
	opClose  operation = "close"
	opRename operation = "rename" // its file is the one with the new name
	opSync   operation = "sync"
	opRemove operation = "remove"
	opList   operation = "list"
)

// place is where a file's contents are.
type place struct {
	vol     *disk.Volume
	machine *sim.Machine
}

func newShare(w *sim.World, local bool) *share {
	return &share{world: w, local: local, places: map[string]place{}, last: map[string]string{},
		folder: newFolder(), changed: func(string, []byte) {}}
}

// available returns a file's place if its machine is available.
func (s *share) available(name string) (place, bool) {
	s.mu.Lock()
	p, ok := s.places[name]
	s.mu.Unlock()
	return p, ok && (!s.local || p.machine.Up())
}

// read returns a file's contents.
func (s *share) read(name string) ([]byte, bool) {
	p, ok := s.available(name)
	if !ok {
		return nil, false
	}
	return p.vol.Read(name)
}

// names lists the available files that begin with prefix, sorted.
func (s *share) names(prefix string) []string {
	return slices.DeleteFunc(s.allNames(prefix), func(name string) bool {
		_, ok := s.read(name)
		return !ok
	})
}

// allNames is like names, but includes the files on machines that are down.
func (s *share) allNames(prefix string) (names []string) {
	s.mu.Lock()
	for name := range s.places {
		if strings.HasPrefix(name, prefix) {
			names = append(names, name)
		}
	}
	s.mu.Unlock()
	slices.Sort(names)
	return names
}

// outputs lists the output files, sorted.
func (s *share) outputs() []string {
	return slices.DeleteFunc(s.names("mr-out-"), func(name string) bool { return !isOutput(name) })
}

// lose deletes a file, as a fault.
func (s *share) lose(name string) {
	s.world.Annotate("", "the file %s disappears", name)
	s.remove(name)
}

// remove deletes a file.
func (s *share) remove(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.places, name)
}

// fail cuts the power and returns what remains on the disks.
func (s *share) fail(r *rand.Rand) map[string][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.folder.fail(r)
}

// refusal returns the error with which an operation fails, if it does.
func (s *share) refusal(op operation, name string) error {
	if s.refuse == nil {
		return nil
	}
	err := s.refuse(op, name)
	if err != nil {
		s.world.Annotate("", "the file %s can't be written: %v", name, err)
	}
	return err
}

// latest returns the latest name that a machine gave a file, or "" if that file is gone.
func (s *share) latest(machine string) string {
	s.mu.Lock()
	name := s.last[machine]
	s.mu.Unlock()
	if _, ok := s.read(name); !ok {
		return ""
	}
	return name
}

// spoil replaces a file's contents. The new ones are on the given machine.
func (s *share) spoil(name string, contents []byte, on *sim.Machine) {
	s.world.Annotate("", "the file %s is damaged", name)
	v := on.Disk().Open()
	if err := v.Replace(map[string][]byte{name: contents}); err != nil {
		panic(err) // the disk is healthy, and nobody else uses it
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.places[name] = place{v, on}
}

// mount is the share as a process sees it. Each operation is an event of its own.
type mount struct {
	s       *share
	process *sim.Process
	machine *sim.Machine
	vol     *disk.Volume
}

var _ store.Store = mount{}

// begin begins an operation.
func (m mount) begin(op operation, name string) {
	m.process.GateOf("disk")
	if m.s.before != nil {
		m.s.before(m.process, op, name)
	}
}

func notExist(name string) error { return fmt.Errorf("%s: %w", name, store.ErrNotExist) }

func (m mount) Open(name string) (store.Source, error) {
	m.begin(opOpen, name)
	b, ok := m.s.read(name)
	if !ok {
		return nil, notExist(name)
	}
	return source{bytes.NewReader(b)}, nil
}

type source struct{ *bytes.Reader }

func (source) Close() error { return nil }

func (m mount) Create(name string) (store.Sink, error) {
	m.begin(opCreate, name)
	if _, ok := m.s.read(name); ok {
		return nil, fmt.Errorf("%s: %w", name, fs.ErrExist)
	}
	if err := m.s.refusal(opCreate, name); err != nil {
		return nil, err
	}
	m.s.mu.Lock()
	m.s.places[name] = place{m.vol, m.machine}
	m.s.folder.rename("", name)
	m.s.mu.Unlock()
	if err := m.vol.Append(name, nil); err != nil { // a file may stay empty
		return nil, err
	}
	m.hasChanged(name)
	return &sink{m, name}, nil
}

type sink struct {
	mount
	name string
}

func (f *sink) Write(b []byte) (int, error) {
	f.begin(opWrite, f.name)
	if err := f.s.refusal(opWrite, f.name); err != nil {
		return 0, err
	}
	if err := f.vol.Append(f.name, b); err != nil {
		return 0, err
	}
	f.s.mu.Lock()
	f.s.folder.append(f.name, b)
	f.s.mu.Unlock()
	f.hasChanged(f.name)
	return len(b), nil
}

func (f *sink) Close() error {
	f.begin(opClose, f.name)
	return f.vol.Sync()
}

// hasChanged tells the scenario about a file that has appeared or changed.
func (m mount) hasChanged(name string) {
	if !isOutput(name) {
		return
	}
	if b, ok := m.s.read(name); ok {
		m.s.changed(name, b)
	}
}

func (m mount) Rename(from, to string) error {
	m.begin(opRename, to)
	b, ok := m.s.read(from)
	if !ok {
		return notExist(from)
	}
	if err := m.s.refusal(opRename, to); err != nil {
		return err
	}
	m.s.mu.Lock()
	p := m.s.places[from]
	m.s.mu.Unlock()
	change := map[string][]byte{to: b}
	if p.vol == m.vol {
		change[from] = nil
	}
	err := m.vol.Replace(change)
	if err != nil && !m.replaced(to, b, err) {
		return err
	}
	m.s.mu.Lock()
	m.s.places[to] = place{m.vol, m.machine}
	delete(m.s.places, from)
	m.s.folder.rename(from, to)
	m.s.last[m.process.Name()] = to
	m.s.mu.Unlock()
	m.hasChanged(to)
	return err
}

// replaced reports whether a replacement during which the machine crashed took effect.
func (m mount) replaced(to string, b []byte, err error) bool {
	now, ok := m.vol.Read(to)
	return errors.Is(err, disk.ErrCrashed) && ok && bytes.Equal(now, b)
}

func (m mount) Sync(name string) error {
	m.begin(opSync, name)
	if _, ok := m.s.read(name); !ok {
		return notExist(name)
	}
	if err := m.vol.Sync(); err != nil {
		return err
	}
	m.s.mu.Lock()
	defer m.s.mu.Unlock()
	m.s.folder.sync(name)
	return nil
}

func (m mount) Remove(name string) error {
	m.begin(opRemove, name)
	m.s.mu.Lock()
	p, ok := m.s.places[name]
	m.s.mu.Unlock()
	if !ok {
		return nil
	}
	var change map[string][]byte
	if p.vol == m.vol {
		change = map[string][]byte{name: nil}
	}
	if err := m.vol.Replace(change); err != nil { // a dead machine can't remove anything
		return err
	}
	m.s.remove(name)
	m.s.mu.Lock()
	defer m.s.mu.Unlock()
	m.s.folder.rename(name, "")
	return nil
}

func (m mount) List(prefix string) ([]string, error) {
	m.begin(opList, prefix)
	return m.s.names(prefix), nil
}

// journal is a journal on a machine's disk.
type journal struct{ vol *disk.Volume }

const journalFile = "journal"

func (j journal) Load() ([]byte, error) {
	b, _ := j.vol.Read(journalFile)
	return b, nil
}

func (j journal) Reset(b []byte) error { return j.vol.Replace(map[string][]byte{journalFile: b}) }

func (j journal) Append(b []byte) error {
	if err := j.vol.Append(journalFile, b); err != nil {
		return err
	}
	return j.vol.Sync()
}

func (j journal) Remove() error { return j.vol.Replace(map[string][]byte{journalFile: nil}) }
