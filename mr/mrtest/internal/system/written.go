package system

// A Written is a file that a process has created or changed. It may have been removed since.
type Written struct {
	Name    string // the last name that the file has got
	Text    string // the present contents
	Changed Action // the last change of the contents
	Reads   int    // how often the file has been read from its start since that change
}

// WrittenFiles returns the files that processes have written, in the order of their first use.
func (s *System) WrittenFiles() []Written {
	s.mu.Lock()
	defer s.mu.Unlock()
	var files []Written
	for _, node := range s.usedFiles {
		if h := s.files[node]; h.changed.By != nil && !node.IsDir() {
			file := Written{Name: h.Name, Text: string(node.Data), Changed: h.changed,
				Reads: h.reads}
			files = append(files, file)
		}
	}
	return files
}
