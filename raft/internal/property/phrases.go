package property

import (
	"6.824/labrpc/labtest/contract"
)

// This file has the phrases that the descriptions of several checks share.

// Entry names a log entry, as in "entry 7 of term 2".
func Entry(index, term int) contract.Message {
	return contract.Say("entry %d of term %d", index, term)
}

// ServerCount names a part of a cluster, as in "2 of 5 servers".
func ServerCount(count, total int) contract.Message {
	return contract.Say("%d of %d servers", count, total)
}

// AcrossRestart extends a sentence about two steps of one server: the server has restarted between
// the steps.
func AcrossRestart(sentence contract.Message) contract.Message {
	return contract.Say("%s It has restarted in between.", sentence)
}
