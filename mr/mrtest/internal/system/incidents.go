package system

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/memfs"
)

// The record methods in this file add a file operation to the [fileHistory], and report the
// incidents that the operation reveals. They are called with system.mu held.

// An Incident is a file operation of one process that interferes with another process, such as
// emptying a file that the other has written. An incident may be harmless, but it is a likely
// cause if the job's output is wrong.
type Incident struct {
	Action
	Fact contract.Fact    // the kind of incident, which selects a hint for the user
	Text contract.Message // what the process did, as in "removes mr-1-2, which has been read"
	File *memfs.Node
	// OpenStep is the step that opened the file. It is set for [contract.FactFileWrittenByTwo].
	OpenStep Step
}

// A missingFile describes a path at which no file exists. Either removal or failedOpen is set.
type missingFile struct {
	failedOpen  Action
	removal     Action
	removedFile *memfs.Node
}

// reportIncident reports an action as an incident. It ignores logging, whose actions have no step.
func reportIncident(a Action, fact contract.Fact, file *memfs.Node, format string, args ...any) {
	if a.Step.Op == "" {
		return
	}
	text := contract.Say(format, args...)
	a.By.system.OnIncident(Incident{Action: a, Fact: fact, Text: text, File: file})
}

// describePeer names another process in a sentence about p. If both ran on the same machine, the
// machine's name alone would be ambiguous.
func (p *Process) describePeer(peer *Process) contract.Message {
	if p.Name == peer.Name {
		return contract.Say("an earlier process of %s", peer.Name)
	}
	return contract.Verbatim(peer.Name)
}

// recordTruncate records that p is about to resize a file. Discarding another process's data is an
// incident.
func (p *Process) recordTruncate(node *memfs.Node, name string, size int, step Step) {
	history := p.system.historyOf(node)
	truncation := p.newAction(step)
	if history.lastChange.isByOtherThan(p) && size < len(node.Data) && !isLogName(name) {
		writer := p.describePeer(history.lastChange.By)
		if size > 0 {
			reportIncident(truncation, contract.FactFinishedFileEmptied, node,
				"shortens %s, which %s has written", name, writer)
		} else {
			reportIncident(truncation, contract.FactFinishedFileEmptied, node,
				"empties %s, which %s has written", name, writer)
		}
	}

	history.setLastChange(truncation)
	if len(node.Data) > len(history.truncatedData) {
		history.truncatedData = slices.Clone(node.Data)
	}
}

// recordWrite records that p writes to the file. There is an incident if another process made the
// previous change, or has already read the file to its end.
func (f *File) recordWrite(p *Process, step Step) {
	if f.isLog {
		return
	}
	history := f.system.historyOf(f.node)
	write := p.newAction(step)
	if history.lastChange.isByOtherThan(p) && step.Op != "" {
		writer := p.describePeer(history.lastChange.By)
		f.system.OnIncident(Incident{
			Action:   write,
			Fact:     contract.FactFileWrittenByTwo,
			Text:     contract.Say("writes into %s, which %s has made or changed", f.name, writer),
			File:     f.node,
			OpenStep: f.openStep,
		})
	}
	if read := history.lastEOF; read.isByOtherThan(p) {
		reportIncident(read, contract.FactUnfinishedFileRead, f.node,
			"reads %s before %s has finished it", f.name, read.By.describePeer(p))
	}
	history.setLastChange(write)
}

// recordClose records that p closes the file.
func (f *File) recordClose(p *Process) {
	history := f.system.histories[f.node]
	if history != nil && history.lastChange.By == p && f.isWritable() {
		history.closedByWriter = true
	}
}

// recordEOF records that p has read the file to its end. There is an incident if the file was
// truncated, and another process is still rewriting it.
func (f *File) recordEOF(p *Process, step Step) {
	history := f.system.historyOf(f.node)
	read := p.newAction(step)
	isBeingWritten := history.lastChange.isByOtherThan(p) && !history.closedByWriter
	if isBeingWritten && len(f.node.Data) < len(history.truncatedData) {
		reportIncident(read, contract.FactUnfinishedFileRead, f.node,
			"reads %s, which has been cut, and which %s has not closed",
			f.name, p.describePeer(history.lastChange.By))
		return
	}
	history.lastEOF = read
}

// recordRemove records that p has removed a file. Removing a file that has been read is an
// incident, because a second attempt at the reader's task would need the file again.
func (p *Process) recordRemove(name string, node *memfs.Node, step Step) {
	history := p.system.historyOf(node)
	removal := p.newAction(step)
	history.lastRemove = removal
	p.system.missingFiles[p.absolutePath(name)] = missingFile{removal: removal, removedFile: node}

	reader := history.lastEOF.By
	isOwnTempFile := reader == p && history.lastChange.By == p
	if reader != nil && !isOwnTempFile {
		reportIncident(removal, contract.FactUsedFileRemoved, node,
			"removes %s, which has been read", name)
	}
}

// recordFailedOpen records that p has tried to open a file that does not exist. There is an
// incident if another process has removed the file.
func (p *Process) recordFailedOpen(name string, step Step) {
	path := p.absolutePath(name)
	open := p.newAction(step)
	if missing := p.system.missingFiles[path]; missing.removal.isByOtherThan(p) {
		reportIncident(open, contract.FactFileReadAfterRemoval, missing.removedFile,
			"finds no %s, which %s has removed", name, p.describePeer(missing.removal.By))
		return
	}
	p.system.missingFiles[path] = missingFile{failedOpen: open}
}

// recordLink records that p has given a file a name, by creating, renaming or linking it. replaced
// is the file that had the name before, or nil. There is an incident if the replaced file was
// longer, or if another process has already tried to open the name.
func (p *Process) recordLink(name string, replaced *memfs.Node, step Step) {
	link := p.newAction(step)
	node, _ := p.dir.Lookup(name)
	if node == nil || isLogName(name) {
		return
	}
	history := p.system.historyOf(node)
	history.name = name
	history.lastLink = link
	if history.lastChange.By == nil {
		history.lastChange = link
	}

	if replaced != nil && len(node.Data) < len(replaced.Data) {
		reportIncident(link, contract.FactFileReplacedByShorterOne, replaced,
			"replaces %s with a shorter file", name)
	}

	if len(p.system.missingFiles) == 0 {
		return // skip the cost of absolutePath
	}
	path := p.absolutePath(name)
	if open := p.system.missingFiles[path].failedOpen; open.isByOtherThan(p) {
		reportIncident(open, contract.FactFileReadBeforeExists, node,
			"looks for %s before %s has made it", name, open.By.describePeer(p))
	}
	delete(p.system.missingFiles, path)
}
