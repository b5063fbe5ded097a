package rules

import "6.824/labrpc/labtest/contract"

// isUnwritten reports whether p belongs to a part of the lab that is not written yet. That the
// rules can't read it is then not worth a note.
func (m *Monitor) isUnwritten(p part) bool {
	switch p {
	case savedLogs:
		return m.w.Lacks(contract.Log) || m.w.Lacks(contract.Persistence)
	case voteLogs, entries, commits, appendReplies, mappedLogs:
		return m.w.Lacks(contract.Log)
	}
	return false
}
