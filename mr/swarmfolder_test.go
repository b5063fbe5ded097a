package mr_test

import (
	"bytes"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/store"
)

// sharedFile is a file in the folder that all machines of the swarm share.
type sharedFile struct {
	contents []byte
	synced   bool
	job      *swarmJob // whose worker has written the file
}

// mount is the folder as a process sees it. Each operation takes time and is an event of its own.
// A change also writes to the machine's disk, so that the faults of that disk affect it.
type mount struct {
	*swarm
	process *sim.Process
	volume  *disk.Volume
	owner   *swarmJob
}

// wait lets the time of an operation pass. It fails if the process has died.
func (m mount) wait(name string) error {
	time.Sleep(m.latency)
	m.process.GateOf(name)
	if !m.process.Alive() {
		return disk.ErrCrashed
	}
	return nil
}

// change applies a change to the named file, unless the process's disk fails.
func (m mount) change(name string, apply func() error) error {
	begun := m.Now()
	err := m.wait(name)
	if err == nil {
		err = m.counted(m.volume.Replace(map[string][]byte{"probe": {}}))
	}
	if strings.Contains(name, ".marker") && (err != nil || m.Now()-begun > m.latency) {
		m.owner.badMarkers.Add(1)
	}
	if err != nil {
		return err
	}
	return apply()
}

// counted counts err as an error of a disk, unless it is nil.
func (m mount) counted(err error) error {
	if err != nil && m.process.Alive() {
		m.owner.diskErrors.Add(1)
	}
	return err
}

func (m mount) Open(name string) (store.Source, error) {
	if m.process.Name() == coordinatorName {
		time.Sleep(m.readTime)
	}
	if err := m.wait(name); err != nil {
		return nil, err
	}
	f := m.folder[name]
	if f == nil {
		return nil, store.ErrNotExist
	}
	return bytesSource{bytes.NewReader(f.contents)}, nil
}

type bytesSource struct{ *bytes.Reader }

func (bytesSource) Close() error { return nil }

func (m mount) Create(name string) (store.Sink, error) {
	f := &sharedFile{job: m.owner}
	return sharedSink{m, name, f}, m.change(name, func() error {
		if m.folder[name] != nil {
			return fs.ErrExist
		}
		m.folder[name] = f
		return nil
	})
}

type sharedSink struct {
	mount
	name string
	file *sharedFile
}

func (s sharedSink) Close() error { return nil }

func (s sharedSink) Write(b []byte) (n int, err error) {
	err = s.change(s.name, func() error {
		s.file.contents = append(s.file.contents, b...)
		n = len(b)
		return nil
	})
	return n, err
}

func (m mount) Rename(from, to string) error {
	if strings.Contains(to, ".earlier-") {
		m.Signal(eventReplace, m.process.Name())
	} else if mr.IsOutputFile(to) {
		m.Signal(eventCommit, m.process.Name())
	}
	return m.change(from, func() error {
		f := m.folder[from]
		if f == nil {
			return store.ErrNotExist
		}
		delete(m.folder, from)
		m.folder[to] = f
		if mr.IsOutputFile(to) {
			m.checkUnmixed()
		} else if mr.IsWorkFile(to) && !strings.Contains(to, ".earlier-") {
			m.rot(to)
		}
		return nil
	})
}

// rot may flip a bit of a work file that has just got its name.
func (m mount) rot(name string) {
	f, r := m.folder[name], m.Rand("rot")
	isSmall := len(f.contents) < 64<<10
	if m.owner.rotsLeft == 0 || len(f.contents) == 0 || isSmall && r.IntN(2) == 0 {
		return
	}
	m.owner.rotsLeft--
	m.Annotate("", "the file %s is damaged", name)
	f.contents = slices.Clone(f.contents)
	f.contents[r.IntN(len(f.contents))] ^= 1
}

func (m mount) Sync(name string) error {
	return m.change(name, func() error {
		if m.folder[name] == nil {
			return store.ErrNotExist
		}
		m.folder[name].synced = true
		return nil
	})
}

func (m mount) Remove(name string) error {
	return m.change(name, func() error {
		delete(m.folder, name)
		return nil
	})
}

func (m mount) List(prefix string) ([]string, error) {
	if err := m.wait(prefix); err != nil {
		return nil, err
	}
	return m.names(prefix), nil
}

// names returns the sorted names in the folder that begin with prefix.
func (s *swarm) names(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.folder)),
		func(name string) bool { return !strings.HasPrefix(name, prefix) })
}

// outputs returns the contents of the output files, by name.
func (s *swarm) outputs() map[string]string {
	files := map[string]string{}
	for _, name := range s.names("mr-out-") {
		files[name] = string(s.folder[name].contents)
	}
	return files
}

// checkUnmixed checks that the output files are those of one job. An empty one fits any job.
func (s *swarm) checkUnmixed() {
	jobs := map[string]bool{}
	for name, f := range s.folder {
		if strings.HasPrefix(name, "mr-out-") && len(f.contents) > 0 {
			jobs[f.job.Name] = true
		}
	}
	assert.LessOrEqual(s, len(jobs), 1, "the output is a mix of the jobs %v", jobs)
}

// diskJournal is a journal on the disk of the mount's machine.
type diskJournal struct{ mount }

func (j diskJournal) Load() ([]byte, error) {
	b, _ := j.volume.Read("journal")
	return b, nil
}

func (j diskJournal) Reset(b []byte) error {
	return j.counted(j.volume.Replace(map[string][]byte{"journal": b}))
}

func (j diskJournal) Append(b []byte) error {
	if err := j.volume.Append("journal", b); err != nil {
		return j.counted(err)
	}
	return j.counted(j.volume.Sync())
}

func (j diskJournal) Remove() error { return j.Reset(nil) }
