package system

import "6.824/mr/mrtest/internal/memfs"

// A fileHistory records which processes have used a file, so that a failure report can say who
// wrote, named or removed it.
type fileHistory struct {
	name          string // the file's most recent name
	lastLink      Action // the creation, rename or link that gave the file that name
	lastRemove    Action // the most recent removal of one of the file's names
	lastChange    Action // the most recent write or truncation, or else the creation
	truncatedData []byte // the longest contents that the file had just before a truncation

	// The remaining fields cover only the time since lastChange.
	closedByWriter bool
	lastEOF        Action // the most recent read that hit the end of the file
	readers        int    // how many times the file was opened and read
}

// setLastChange records a change of the file's contents.
func (h *fileHistory) setLastChange(change Action) {
	h.lastChange = change
	h.closedByWriter = false
	h.lastEOF = Action{}
	h.readers = 0
}

// historyOf returns the history of a file, creating it if necessary. s.mu must be held.
func (s *System) historyOf(node *memfs.Node) *fileHistory {
	if s.histories[node] == nil {
		s.histories[node] = &fileHistory{}
		s.usedFiles = append(s.usedFiles, node)
	}
	return s.histories[node]
}

// PastAndPresentText returns a file's contents, followed by the longest contents that it had
// before a truncation.
func (s *System) PastAndPresentText(node *memfs.Node) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(node.Data) + "\n" + string(s.historyOf(node).truncatedData)
}

// LastLink returns the action that gave a file its most recent name, or the zero Action.
func (s *System) LastLink(node *memfs.Node) Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.historyOf(node).lastLink
}

// LastRemove returns the most recent removal of a file, or the zero Action.
func (s *System) LastRemove(node *memfs.Node) Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.historyOf(node).lastRemove
}

// LastChange returns the most recent change of a file's contents, or the zero Action.
func (s *System) LastChange(node *memfs.Node) Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.historyOf(node).lastChange
}

// InterruptedChange returns the most recent change of a file if the writer was killed or frozen
// before it closed the file. Otherwise it returns the zero Action.
func (s *System) InterruptedChange(node *memfs.Node) Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	history := s.historyOf(node)
	writer := history.lastChange.By
	if writer == nil || history.closedByWriter || writer.hasExited {
		return Action{}
	}
	if writer.isAlive() && !writer.isFrozen() {
		return Action{}
	}
	return history.lastChange
}

// A WrittenFile describes a file that a process has created or changed. The file may have been
// removed since.
type WrittenFile struct {
	Name         string // the most recent name
	Text         string // the current contents
	LastLink     Action // the creation, rename or link that gave the file its name
	LastChange   Action // the most recent change of the contents
	Readers      int    // how many times the file was opened and read since LastChange
	WasTruncated bool   // whether the file was ever truncated while it held data
}

// WrittenFiles returns the files that processes have written, in order of first use.
func (s *System) WrittenFiles() []WrittenFile {
	s.mu.Lock()
	defer s.mu.Unlock()
	var files []WrittenFile
	for _, node := range s.usedFiles {
		history := s.histories[node]
		if history.lastChange.By == nil || node.IsDir() {
			continue
		}
		files = append(files, WrittenFile{
			Name:         history.name,
			Text:         string(node.Data),
			LastLink:     history.lastLink,
			LastChange:   history.lastChange,
			Readers:      history.readers,
			WasTruncated: len(history.truncatedData) > 0,
		})
	}
	return files
}
