package system

import (
	"path"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/memfs"
)

// An Incident is a use of a file by one process that gets in the way of another. It need not do
// harm, but it is where to look if the output is wrong.
type Incident struct {
	Action
	Fact contract.Fact    // its kind, for hints
	Text contract.Message // what the process did
	File *memfs.Node
	// Opened is the step that opened the file. It is set for [contract.FactFileWrittenByTwo].
	Opened Step
}

// An Action is a step that a particular process has taken at a particular time.
type Action struct {
	By   *Process // nil if there was none
	Step Step
	At   time.Duration // when the step took effect
}

func (p *Process) action(step Step) Action {
	d := Action{By: p, Step: step}
	if w := p.system.world; w != nil {
		d.At = w.Now()
	}
	return d
}

// A history says who has used a file. The notes in this file are taken with system.mu held.
type history struct {
	changed  Action // the last change of its contents
	finished bool   // the process that changed it has closed it
	longest  []byte // the most that it has held before it was cut
	read     Action // the last read at its end, since the last change
	reads    int    // the number of reads at its start, since the last change
	Naming
}

// A Naming says how a file has last got a name and lost one, if it has.
type Naming struct {
	Name           string // the last name that the file has got
	Named, Removed Action
}

// missed is a name that a process has removed, or has failed to open.
type missed struct {
	removed, opened Action
	file            *memfs.Node // that was removed
}

func (s *System) historyOf(node *memfs.Node) *history {
	if s.files[node] == nil {
		s.files[node] = &history{}
		s.usedFiles = append(s.usedFiles, node)
	}
	return s.files[node]
}

func (d Action) note(fact contract.Fact, file *memfs.Node, format string, args ...any) {
	if d.Step.Op != "" { // or it was no step
		d.By.system.OnIncident(
			Incident{Action: d, Fact: fact, Text: contract.Say(format, args...), File: file})
	}
}

// Held returns what a file holds, and what it has held before it was cut.
func (s *System) Held(node *memfs.Node) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(node.Data) + "\n" + string(s.historyOf(node).longest)
}

// Naming returns what has last happened to the names of a file.
func (s *System) Naming(node *memfs.Node) Naming {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.historyOf(node).Naming
}

// Unfinished returns the last change of a file, if a fault has hit its process before that could
// close the file.
func (s *System) Unfinished(node *memfs.Node) Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.historyOf(node)
	if by := h.changed.By; by == nil || h.finished || by.exited ||
		(by.alive() && !by.machine.Paused()) {
		return Action{}
	}
	return h.changed
}

// Writer returns the last change of a file, if there was one.
func (s *System) Writer(node *memfs.Node) Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.historyOf(node).changed
}

// other names a process from the view of p, which may be a later one on the same machine.
func (p *Process) other(q *Process) contract.Message {
	if p.Name == q.Name {
		return contract.Say("an earlier process of %s", q.Name)
	}
	return contract.Verbatim(q.Name)
}

func (p *Process) noteTruncated(node *memfs.Node, name string, size int, step Step) {
	h := p.system.historyOf(node)
	d := p.action(step)
	if by := h.changed.By; by != nil && by != p && size < len(node.Data) && !isLog(name) {
		if size > 0 {
			d.note(contract.FactFinishedFileEmptied, node, "shortens %s, which %s has written",
				name, p.other(by))
		} else {
			d.note(contract.FactFinishedFileEmptied, node, "empties %s, which %s has written",
				name, p.other(by))
		}
	}
	*h = history{changed: d, longest: h.longest, Naming: h.Naming}
	if len(node.Data) > len(h.longest) {
		h.longest = slices.Clone(node.Data)
	}
}

func (f *File) noteWrite(p *Process, step Step) {
	if f.isLog {
		return
	}
	h := f.system.historyOf(f.node)
	d := p.action(step)
	if by := h.changed.By; by != nil && by != p && step.Op != "" {
		f.system.OnIncident(Incident{Action: d, Fact: contract.FactFileWrittenByTwo, File: f.node,
			Opened: f.opened,
			Text: contract.Say("writes into %s, which %s has made or changed", f.name,
				p.other(by))})
	}
	if by := h.read.By; by != nil && by != p {
		h.read.note(contract.FactUnfinishedFileRead, f.node, "reads %s before %s has finished it",
			f.name, by.other(p))
	}
	*h = history{changed: d, longest: h.longest, Naming: h.Naming}
}

func (f *File) noteClosed(p *Process) {
	if h := f.system.files[f.node]; h != nil && h.changed.By == p && f.writes() {
		h.finished = true
	}
}

func (f *File) noteReadToEnd(p *Process, step Step) {
	h := f.system.historyOf(f.node)
	d := p.action(step)
	if by := h.changed.By; by != nil && by != p && !h.finished &&
		len(f.node.Data) < len(h.longest) {
		d.note(contract.FactUnfinishedFileRead, f.node,
			"reads %s, which has been cut, and which %s has not closed",
			f.name, p.other(by))
	} else {
		h.read = d
	}
}

// absolute returns the absolute name of a file.
func (p *Process) absolute(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(p.dir.Path(), name)
}

func (p *Process) noteRemoved(name string, node *memfs.Node, step Step) {
	h := p.system.historyOf(node)
	d := p.action(step)
	h.Removed, p.system.missed[p.absolute(name)] = d, missed{removed: d, file: node}
	// A process that copies its own temporary file and then removes it harms nobody.
	if h.read.By != nil && (h.read.By != p || h.changed.By != p) {
		d.note(contract.FactUsedFileRemoved, node, "removes %s, which has been read", name)
	}
}

func (p *Process) noteMissed(name string, step Step) {
	key := p.absolute(name)
	d := p.action(step)
	if gone := p.system.missed[key]; gone.removed.By != nil && gone.removed.By != p {
		d.note(contract.FactFileReadAfterRemoval, gone.file, "finds no %s, which %s has removed",
			name,
			p.other(gone.removed.By))
		return
	}
	p.system.missed[key] = missed{opened: d}
}

// noteNamed notes that a name has a new file, instead of another one or of nil.
func (p *Process) noteNamed(name string, replaced *memfs.Node, step Step) {
	s := p.system
	d := p.action(step)
	node, _ := p.dir.Lookup(name)
	if node == nil || isLog(name) {
		return
	}
	h := s.historyOf(node)
	h.Name = name
	h.Named = d
	if h.changed.By == nil {
		h.changed = d
	}
	if replaced != nil && len(node.Data) < len(replaced.Data) {
		d.note(contract.FactFileReplacedByShorterOne, replaced, "replaces %s with a shorter file",
			name)
	}
	if len(s.missed) == 0 {
		return
	}
	key := p.absolute(name)
	if early := s.missed[key].opened; early.By != nil && early.By != p {
		early.note(contract.FactFileReadBeforeExists, node, "looks for %s before %s has made it",
			name,
			early.By.other(p))
	}
	delete(s.missed, key)
}
